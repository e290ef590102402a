/* SPDX-License-Identifier: MIT */
/*
 * Calls that the linker redirects in the static rmq (--wrap in cmake/dispatcher.cmake), whether they come from this
 * project, libcurl or OpenSSL.  The file runs on systems other than the one that built it: their modules would bring
 * in a second C library, and their CA certificates are elsewhere.
 */

#include <netdb.h>
#include <pthread.h>
#include <stddef.h>
#include <unistd.h>
#ifdef __GLIBC__
#include <nss.h>

#define BUILTIN_SERVICES "files dns"
#endif

typedef int lookup(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **answer);

lookup		 real_getaddrinfo __asm__("__real_getaddrinfo");
lookup		 wrapper_getaddrinfo __asm__("__wrap_getaddrinfo");
void		*wrapper_dlopen(const char *path, int flags) __asm__("__wrap_dlopen");
const char	*wrapper_default_cert_file(void) __asm__("__wrap_X509_get_default_cert_file");

/* Overrides nsswitch.conf with the two services that glibc has built in. */
static void
use_builtin_services(void)
{
#ifdef __GLIBC__
	__nss_configure_lookup("hosts", BUILTIN_SERVICES);
#endif
}

int
wrapper_getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **answer)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, use_builtin_services);
	return real_getaddrinfo(host, service, hints, answer);
}

/* Refuses to load shared objects, such as the providers and engines that the system's openssl.cnf may name. */
void *
wrapper_dlopen(const char *path, int flags)
{
	(void)path;
	(void)flags;
	return NULL;
}

/* Finds the system's CA certificates.  OpenSSL calls this unless SSL_CERT_FILE is set. */
const char *
wrapper_default_cert_file(void)
{
	static const char *const files[] = {
		"/etc/ssl/certs/ca-certificates.crt",			/* Debian, Alpine, Arch */
		"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",	/* Fedora */
		"/etc/pki/tls/certs/ca-bundle.crt",			/* older Fedora and RHEL */
		"/etc/ssl/ca-bundle.pem",				/* openSUSE */
		"/etc/ssl/cert.pem",
	};
	size_t i = 0;

	while (i + 1 < sizeof files / sizeof *files && access(files[i], R_OK) == -1)
		i++;
	return files[i];
}
