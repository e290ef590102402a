/* SPDX-License-Identifier: MIT */
/*
 * TLS with OpenSSL, 1.1.1 and newer: the only file that knows it.
 */
#include <sys/stat.h>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "wire/tls.h"

#define NEEDS_PEM(what, command) "it is " what ", but PEM is needed; convert it with '" command "'"

enum { WOULD_BLOCK = -1, FAILED = -2 };
enum { EXAMINED_MAX = 1 << 20 };	/* bytes; a larger file that OpenSSL refuses is not examined */

struct tls {
	SSL_CTX		*context;
	SSL		*ssl;
	char		 name[256];	/* that the certificate must have */
	short		 read_waits, write_waits;	/* for POLLIN or POLLOUT */
};

struct passphrase {
	const char	*text;
	bool		 wanted;
};

/* The first error is the cause; OpenSSL may have put others on top. */
static const char *
reason(void)
{
	unsigned long code = ERR_peek_error();
	const char *text = ERR_reason_error_string(code);

	if (ERR_GET_LIB(code) == ERR_LIB_SYS)
		return strerror(ERR_GET_REASON(code));
	return text == NULL ? "unknown error" : text;
}

/* Returns the message for a certificate or key in a binary format, or NULL for other data. */
static const char *
binary_format_problem(const unsigned char *data, long len)
{
	const unsigned char *at[] = { data, data, data, data };	/* each parser advances its own */
	PKCS12 *bundle = d2i_PKCS12(NULL, &at[0], len);
	X509 *certificate = d2i_X509(NULL, &at[1], len);
	EVP_PKEY *key = d2i_AutoPrivateKey(NULL, &at[2], len);
	X509_SIG *encrypted_key = d2i_X509_SIG(NULL, &at[3], len);
	const char *problem = NULL;

	if (bundle != NULL)
		problem = NEEDS_PEM("in PKCS#12 format", "openssl pkcs12 -nodes");
	else if (certificate != NULL)
		problem = NEEDS_PEM("a certificate in DER format", "openssl x509 -inform DER");
	else if (key != NULL || encrypted_key != NULL)
		problem = NEEDS_PEM("a key in DER format", "openssl pkey -inform DER");
	PKCS12_free(bundle);
	X509_free(certificate);
	EVP_PKEY_free(key);
	X509_SIG_free(encrypted_key);
	return problem;
}

/* Whether the text has a well-formed PEM block whose label ends with these words. */
static bool
has_pem_block(const unsigned char *text, int len, const char *label)
{
	BIO *bio = BIO_new_mem_buf(text, len);
	unsigned char *content;
	char *name, *header;
	bool found = false;
	long size;

	while (!found && bio != NULL && PEM_read_bio(bio, &name, &header, &content, &size) == 1) {
		found = strlen(name) >= strlen(label) && strcmp(name + strlen(name) - strlen(label), label) == 0;
		OPENSSL_free(name);
		OPENSSL_free(header);
		OPENSSL_clear_free(content, (size_t)size);
	}
	BIO_free(bio);
	return found;
}

/* Returns NULL if the file has such a block, so that the fault lies elsewhere. */
static const char *
content_problem(const unsigned char *data, int len, const char *label, const char *if_absent)
{
	const char *problem;
	char marker[32];

	if (has_pem_block(data, len, label))
		return NULL;
	if ((problem = binary_format_problem(data, len)) != NULL)
		return problem;
	snprintf(marker, sizeof marker, "%s-----", label);
	if (memmem(data, (size_t)len, marker, strlen(marker)) != NULL)
		return "its PEM text is incomplete or damaged, or has lost its line breaks";
	return if_absent;
}

/*
 * Explains why OpenSSL has refused a file that should have a PEM block with this label.  Only a regular file is read
 * again, because another kind could block, or give other bytes this time.
 */
static const char *
file_reason(const char *file, const char *label, const char *if_absent)
{
	const char *raw = reason(), *problem = NULL;
	unsigned char *data;
	struct stat st;
	int fd, len;

	if (stat(file, &st) == -1)
		return raw;
	if (S_ISDIR(st.st_mode))
		return "it is a directory, but a file in PEM format is needed";
	if (!S_ISREG(st.st_mode) || st.st_size > EXAMINED_MAX || (fd = open(file, O_RDONLY | O_CLOEXEC)) == -1)
		return raw;
	len = (int)st.st_size;
	if ((data = OPENSSL_malloc((size_t)len + 1)) != NULL && pread(fd, data, (size_t)len, 0) == len)
		problem = content_problem(data, len, label, if_absent);
	OPENSSL_clear_free(data, (size_t)len);
	close(fd);
	return problem != NULL ? problem : raw;
}

static const char *
certificate_reason(const char *file)
{
	return file_reason(file, "CERTIFICATE", "it contains no certificate in PEM format");
}

static const char *
key_reason(const char *file, bool is_certfile)
{
	return file_reason(file, "PRIVATE KEY", is_certfile ?
	    "it contains no private key in PEM format, and no key file was given" :
	    "it contains no private key in PEM format");
}

static bool
fail_to_start(struct rmq_error *e)
{
	return rmq_fail(e, RMQ_SYSTEM, 0, "cannot start TLS: %s", reason());
}

static bool
new_context(struct tls *t, struct rmq_error *e)
{
	if ((t->context = SSL_CTX_new(TLS_client_method())) == NULL)
		return fail_to_start(e);
	if (SSL_CTX_get_min_proto_version(t->context) < TLS1_2_VERSION)
		SSL_CTX_set_min_proto_version(t->context, TLS1_2_VERSION);
	SSL_CTX_set_options(t->context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION);
	SSL_CTX_set_mode(t->context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
#ifdef SSL_OP_IGNORE_UNEXPECTED_EOF	/* AMQP says goodbye by itself */
	SSL_CTX_set_options(t->context, SSL_OP_IGNORE_UNEXPECTED_EOF);
#endif
	return true;
}

/* The errors below repeat a file's name, which must not be a private key. */
static bool
check_file_names(const struct tls_options *o, struct rmq_error *e)
{
	return rmq_tls_file_check(o->cacertfile, e) && rmq_tls_file_check(o->certfile, e) &&
	    rmq_tls_file_check(o->keyfile, e);
}

static bool
load_trust(struct tls *t, const struct tls_options *o, struct rmq_error *e)
{
	if (o->cacertfile != NULL) {
		if (SSL_CTX_load_verify_locations(t->context, o->cacertfile, NULL) != 1)
			return rmq_fail(e, RMQ_CONFIG, 0, "cannot read certificates from %s: %s", o->cacertfile,
			    certificate_reason(o->cacertfile));
		/* As in curl, a certificate in this file is trusted even if it is not a root. */
		X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(t->context), X509_V_FLAG_PARTIAL_CHAIN);
	} else if (o->verify && SSL_CTX_set_default_verify_paths(t->context) != 1)
		return fail_to_start(e);
	SSL_CTX_set_verify(t->context, o->verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, NULL);
	if (o->depth >= 0)
		SSL_CTX_set_verify_depth(t->context, o->depth);
	return true;
}

/* In place of OpenSSL's own, which would ask on the terminal. */
static int
give_passphrase(char *to, int size, int writing, void *data)
{
	struct passphrase *p = data;
	size_t len;

	(void)writing;
	if (p == NULL)
		return -1;
	p->wanted = true;
	if (p->text == NULL || (len = strlen(p->text)) > (size_t)size)
		return -1;
	memcpy(to, p->text, len);
	return (int)len;
}

static bool
load_key(struct tls *t, const struct tls_options *o, struct passphrase *p, struct rmq_error *e)
{
	const char *file = o->keyfile != NULL ? o->keyfile : o->certfile;

	if (SSL_CTX_use_PrivateKey_file(t->context, file, SSL_FILETYPE_PEM) == 1)
		return true;
	if (!p->wanted || ERR_GET_LIB(ERR_peek_error()) == ERR_LIB_X509)	/* the key of another certificate */
		return rmq_fail(e, RMQ_CONFIG, 0, "cannot use the key in %s: %s", file,
		    key_reason(file, o->keyfile == NULL));
	return rmq_fail(e, RMQ_CONFIG, 0, "cannot read the key in %s: %s", file,
	    p->text == NULL ? "it is encrypted, and there is no password for it" : "the password is wrong");
}

static bool
load_identity(struct tls *t, const struct tls_options *o, struct rmq_error *e)
{
	struct passphrase passphrase = { .text = o->key_password };
	bool ok;

	SSL_CTX_set_default_passwd_cb(t->context, give_passphrase);
	if (o->certfile == NULL)
		return o->keyfile == NULL ||
		    rmq_fail(e, RMQ_CONFIG, 0, "cannot use the key in %s: no client certificate was given", o->keyfile);
	if (SSL_CTX_use_certificate_chain_file(t->context, o->certfile) != 1)
		return rmq_fail(e, RMQ_CONFIG, 0, "cannot read a certificate from %s: %s", o->certfile,
		    certificate_reason(o->certfile));
	SSL_CTX_set_default_passwd_cb_userdata(t->context, &passphrase);
	ok = load_key(t, o, &passphrase, e);
	SSL_CTX_set_default_passwd_cb_userdata(t->context, NULL);
	/* A key of another kind was taken, and then no certificate would be shown. */
	return ok && (SSL_CTX_check_private_key(t->context) == 1 || rmq_fail(e, RMQ_CONFIG, 0,
	    "cannot use the key in %s: %s", o->keyfile != NULL ? o->keyfile : o->certfile, reason()));
}

/* As certificates have it: without the zone of an IPv6 address and without the DNS's last dot. */
static bool
set_name(struct tls *t, const char *name, struct rmq_error *e)
{
	int len = (int)strcspn(name, "%");

	if (len > 1 && name[len] == '\0' && name[len - 1] == '.')
		len--;
	if (len == 0 || (size_t)len >= sizeof t->name)
		return rmq_fail(e, RMQ_USAGE, 0,
		    "cannot verify the certificate: the server name is empty or longer than 255 bytes");
	snprintf(t->name, sizeof t->name, "%.*s", len, name);
	return true;
}

static bool
expect_name(struct tls *t, bool ask)
{
	X509_VERIFY_PARAM *p = SSL_get0_param(t->ssl);

	X509_VERIFY_PARAM_set_hostflags(p, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
	if (X509_VERIFY_PARAM_set1_ip_asc(p, t->name) == 1)	/* SNI knows no addresses: RFC 6066 */
		return true;
	if (ask && SSL_set_tlsext_host_name(t->ssl, t->name) != 1)
		return false;
	return X509_VERIFY_PARAM_set1_host(p, t->name, 0) == 1;
}

static bool
new_session(struct tls *t, const struct tls_options *o, int fd, const char *host, struct rmq_error *e)
{
	bool ask = o->server_name == NULL || *o->server_name != '\0';

	if (!set_name(t, o->server_name != NULL && ask ? o->server_name : host, e))
		return false;
	if ((t->ssl = SSL_new(t->context)) == NULL || !expect_name(t, ask) || SSL_set_fd(t->ssl, fd) != 1)
		return fail_to_start(e);
	SSL_set_connect_state(t->ssl);
	return true;
}

static void
tls_free(struct tls *t)
{
	if (t == NULL)
		return;
	if (t->ssl != NULL && SSL_is_init_finished(t->ssl) && SSL_get_shutdown(t->ssl) == 0)
		SSL_shutdown(t->ssl);
	SSL_free(t->ssl);
	SSL_CTX_free(t->context);
	ERR_clear_error();
	free(t);
}

static struct tls *
tls_new(const struct tls_options *o, int fd, const char *host, struct rmq_error *e)
{
	struct tls *t;

	if ((t = calloc(1, sizeof *t)) == NULL) {
		rmq_no_memory(e);
		return NULL;
	}
	ERR_clear_error();
	if (check_file_names(o, e) && new_context(t, e) && load_trust(t, o, e) && load_identity(t, o, e) &&
	    new_session(t, o, fd, host, e))
		return t;
	tls_free(t);
	return NULL;
}

static bool
is_untrusted(long verdict)
{
	return verdict == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN || verdict == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT ||
	    verdict == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY ||
	    verdict == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT || verdict == X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE;
}

/* OpenSSL 3.6 adds "or the system clock is incorrect", which likely_cause() would repeat. */
static const char *
verdict_text(long verdict)
{
	if (verdict == X509_V_ERR_CERT_NOT_YET_VALID)
		return "certificate is not yet valid";
	return X509_verify_cert_error_string(verdict);
}

static const char *
likely_cause(long verdict)
{
	if (verdict == X509_V_ERR_CERT_NOT_YET_VALID)
		return RMQ_WRONG_CLOCK;
	return is_untrusted(verdict) ? TLS_UNTRUSTED_CA : "";
}

/* What the peer complains of is called "tlsv13 alert certificate required" and the like. */
static void
fail_in_tls(struct tls *t, struct rmq_error *e)
{
	long verdict = SSL_get_verify_result(t->ssl);
	const char *why = reason(), *alert = strstr(why, "alert ");

	if (SSL_get_verify_mode(t->ssl) != SSL_VERIFY_NONE && verdict != X509_V_OK)
		rmq_fail(e, RMQ_PROTOCOL, 0, "cannot verify %s: %s%s", t->name, verdict_text(verdict),
		    likely_cause(verdict));
	else if (ERR_GET_REASON(ERR_peek_error()) == SSL_R_WRONG_VERSION_NUMBER && !SSL_is_init_finished(t->ssl))
		rmq_fail(e, RMQ_PROTOCOL, 0, "the server does not speak TLS; check the port, or use an amqp:// URL");
	else if (alert != NULL)
		rmq_fail(e, RMQ_PROTOCOL, 0, "the server refuses TLS: %s", alert + strlen("alert "));
	else
		rmq_fail(e, RMQ_PROTOCOL, 0, "TLS failed: %s", why);
}

/* After an I/O error, OpenSSL 4 fails each call with SSL_ERROR_SSL and an empty error queue. */
static bool
is_end(int error)		/* without a goodbye too */
{
	return error == SSL_ERROR_ZERO_RETURN || (error == SSL_ERROR_SYSCALL && errno == 0) ||
	    (error == SSL_ERROR_SSL && ERR_peek_error() == 0);
}

static int
fail(struct tls *t, int error, struct rmq_error *e)
{
	SSL_set_quiet_shutdown(t->ssl, 1);	/* no goodbye */
	if (is_end(error))
		rmq_fail(e, RMQ_UNAVAILABLE, 0, "the server closed the connection%s",
		    SSL_is_init_finished(t->ssl) ? "" : " in the TLS handshake");
	else if (error == SSL_ERROR_SYSCALL)
		rmq_fail(e, RMQ_UNAVAILABLE, 0, "%s", strerror(errno));
	else
		fail_in_tls(t, e);
	return FAILED;
}

static void
forget_errors(void)
{
	ERR_clear_error();
	errno = 0;
}

static short
waits_for(int error)
{
	return error == SSL_ERROR_WANT_READ ? POLLIN : error == SSL_ERROR_WANT_WRITE ? POLLOUT : 0;
}

static int
tls_handshake(struct tls *t, struct rmq_error *e)
{
	int result, error;

	forget_errors();
	result = SSL_do_handshake(t->ssl);
	error = SSL_get_error(t->ssl, result);
	t->read_waits = waits_for(error);
	if (result == 1 || t->read_waits != 0)
		return result == 1;
	fail(t, error, e);
	return -1;
}

static ssize_t
tls_read(struct tls *t, void *to, size_t size, struct rmq_error *e)
{
	size_t len;
	int error;

	forget_errors();
	t->read_waits = 0;
	if (SSL_read_ex(t->ssl, to, size, &len))
		return (ssize_t)len;
	error = SSL_get_error(t->ssl, 0);
	t->read_waits = waits_for(error) & POLLOUT;	/* who does not want to read is not woken to do so */
	if (waits_for(error) != 0)
		return WOULD_BLOCK;
	return is_end(error) ? 0 : fail(t, error, e);
}

/*
 * Under TLS 1.3 a peer that refuses our certificate says so after the
 * handshake: its alert may lie unread when a write finds the socket closed.
 */
static bool
has_alert(struct tls *t)
{
	int saved = errno;
	size_t len;
	bool has;
	char c;

	ERR_clear_error();
	has = SSL_peek_ex(t->ssl, &c, 1, &len) == 0 && SSL_get_error(t->ssl, 0) == SSL_ERROR_SSL &&
	    ERR_peek_error() != 0;
	errno = saved;
	return has;
}

/* OpenSSL 4 would read no alert after a failed write, so this BIO callback reports each failure as temporary. */
static long
retry_failed_write(BIO *bio, int operation, const char *data, size_t len, int argi, long argl, int result, size_t *done)
{
	(void)data, (void)len, (void)argi, (void)argl, (void)done;
	if (operation == BIO_CB_return(BIO_CB_WRITE) && result <= 0)
		BIO_set_retry_write(bio);
	return result;
}

static ssize_t
tls_write(struct tls *t, const void *from, size_t size, struct rmq_error *e)
{
	size_t len;
	int result, error;

	forget_errors();
	t->write_waits = 0;
	BIO_set_callback_ex(SSL_get_wbio(t->ssl), retry_failed_write);
	result = SSL_write_ex(t->ssl, from, size, &len);
	BIO_set_callback_ex(SSL_get_wbio(t->ssl), NULL);
	if (result == 1)
		return (ssize_t)len;
	error = SSL_get_error(t->ssl, 0);
	if (error == SSL_ERROR_WANT_WRITE && !BIO_sock_non_fatal_error(errno))
		error = SSL_ERROR_SYSCALL;
	t->write_waits = waits_for(error);
	if (t->write_waits != 0)
		return WOULD_BLOCK;
	return fail(t, error == SSL_ERROR_SYSCALL && has_alert(t) ? SSL_ERROR_SSL : error, e);
}

static short
tls_events(const struct tls *t)
{
	return t->read_waits | t->write_waits;
}

static bool
tls_pending(const struct tls *t)
{
	return SSL_pending(t->ssl) > 0;
}

__attribute__((visibility("default")))
const struct tls_api rmq_tls_api = {
	tls_new, tls_free, tls_handshake, tls_read, tls_write, tls_events, tls_pending,
};
