/* SPDX-License-Identifier: MIT */
/* token - until when a JSON Web Token says that it is good; nothing is verified, that is for the broker */
#ifndef TOKEN_H
#define TOKEN_H

#include <stdint.h>

/* In the time of rmq_now(); -1: it does not say, or it is a password like any other. */
int64_t	token_end(const char *password);

#endif
