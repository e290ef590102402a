/* SPDX-License-Identifier: MIT */
#include "tool/screen.h"
