/* SPDX-License-Identifier: MIT */
/* sha256(3) of libmd, from the system's CommonCrypto. */
#ifndef COMPAT_MACOS_SHA256_H
#define COMPAT_MACOS_SHA256_H

#include <CommonCrypto/CommonDigest.h>

#define SHA256_DIGEST_LENGTH CC_SHA256_DIGEST_LENGTH
#define SHA256_CTX CC_SHA256_CTX
#define SHA256_Init CC_SHA256_Init
#define SHA256_Update(context, data, len) CC_SHA256_Update(context, data, (CC_LONG)(len))
#define SHA256_Final CC_SHA256_Final

#endif
