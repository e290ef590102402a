/* SPDX-License-Identifier: MIT */
/* See http.h. */

#include "loop/loop.h"
#include "management/http.h"
#include "tool/tool.h"

#define NEEDS_LIBCURL "cannot use the management API without libcurl: %s"

#if defined(LIBCURL_FILE) || defined(LIBCURL_LINKED)
#include <curl/curl.h>
#include <dlfcn.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_BODY = 64 * 1024 * 1024 };	/* decoded bytes */
enum { ALERT_MS = 1000 };	/* how long a new connection waits for the server's refusal */

static struct curl_api {
	CURL		*(*init)(void);
	CURLcode	 (*setopt)(CURL *easy, CURLoption option, ...);
	CURLcode	 (*perform)(CURL *easy);
	CURLcode	 (*getinfo)(CURL *easy, CURLINFO info, ...);
	void		 (*reset)(CURL *easy);
	const char	*(*strerror)(CURLcode code);
	CURL		*(*duphandle)(CURL *easy);
	CURLcode	 (*recv)(CURL *easy, void *buffer, size_t size, size_t *len);
	void		 (*cleanup)(CURL *easy);
} curl;

static CURL		*handle;	/* keeps the connection open between requests */
static struct rmq_buffer body;
static char		 proxy_variable[16];	/* name of the proxy variable that libcurl used, or "" */
static char		 alert[64];	/* the server's fatal TLS alert during this request, or "" */
static bool		 bad_encoding;	/* a reply could not be decoded, so compression is no longer offered */

#ifdef LIBCURL_LINKED
bool
http_available(void)
{
	return true;
}

static void
find_functions(void)
{
	curl = (struct curl_api){ curl_easy_init, curl_easy_setopt, curl_easy_perform, curl_easy_getinfo,
	    curl_easy_reset, curl_easy_strerror, curl_easy_duphandle, curl_easy_recv, curl_easy_cleanup };
}
#else
/* Looks up a function.  Its address is copied with memcpy(), as ISO C cannot convert void * to a function pointer. */
static void
resolve(void *library, const char *name, void *function_pointer)
{
	void *address = library != NULL ? dlsym(library, name) : NULL;

	if (address == NULL)
		tool_fail(EX_UNAVAILABLE, NEEDS_LIBCURL "; install it", dlerror());
	memcpy(function_pointer, &address, sizeof address);
}

static void *
open_library(void)
{
	return dlopen(LIBCURL_FILE, RTLD_LAZY | RTLD_LOCAL);
}

bool
http_available(void)
{
	return handle != NULL || open_library() != NULL;
}

static void
find_functions(void)
{
	void *library = open_library();

	resolve(library, "curl_easy_init", &curl.init);
	resolve(library, "curl_easy_setopt", &curl.setopt);
	resolve(library, "curl_easy_perform", &curl.perform);
	resolve(library, "curl_easy_getinfo", &curl.getinfo);
	resolve(library, "curl_easy_reset", &curl.reset);
	resolve(library, "curl_easy_strerror", &curl.strerror);
	resolve(library, "curl_easy_duphandle", &curl.duphandle);
	resolve(library, "curl_easy_recv", &curl.recv);
	resolve(library, "curl_easy_cleanup", &curl.cleanup);
}
#endif

static void
load(void)
{
	find_functions();
	handle = tool_allocated(curl.init());
}

static size_t
receive(char *data, size_t size, size_t count, void *error)
{
	size_t len = size * count;

	if (len > MAX_BODY - body.len)
		rmq_fail(error, RMQ_PROTOCOL, 0, "the reply is larger than 64 MiB");
	else if (!rmq_buffer_add(&body, data, len))
		rmq_fail(error, RMQ_SYSTEM, 0, "out of memory");
	else
		return len;
	return 0;
}

/*
 * OpenSSL's error ends like "SSL routines::tlsv13 alert certificate required"; that of GnuTLS names no alert.  libcurl
 * reports one alert of the handshake, that for an expired certificate, as a failed verification without a reason.
 */
static void
note_alert(const char *line)
{
	const char *reason = strstr(line, ":SSL routines:");

	if (reason != NULL && (reason = strstr(reason, " alert ")) != NULL)
		sscanf(reason, " alert %63[^,\n]", alert);
	else if ((reason = strstr(line, "A TLS fatal alert")) != NULL)
		sscanf(reason, "%63[^.\n]", alert);
	else if (strcmp(line, "SSL certificate verification failed\n") == 0)
		strlcpy(alert, "certificate expired", sizeof alert);
}

/*
 * A debug callback that notes what only libcurl's trace is sure to have: the proxy variable in use (before 8.7), and a
 * TLS alert, as the error buffer keeps only the first of several errors.
 */
static int
read_trace(CURL *unused, curl_infotype type, char *text, size_t len, void *context)
{
	char line[CURL_ERROR_SIZE];

	(void)unused;
	(void)context;
	if (type != CURLINFO_TEXT)
		return 0;
	snprintf(line, sizeof line, "%.*s", (int)len, text);
	if (strstr(line, "Uses proxy env variable") == line && strcasestr(line, "no_proxy ==") == NULL)
		sscanf(line, "%*s %*s %*s %*s %15s", proxy_variable);
	note_alert(line);
	return 0;
}

static void
set_route(struct curl_slist *connect_to, bool proxied)
{
	if (connect_to->data != NULL) {
		curl.setopt(handle, CURLOPT_CONNECT_TO, connect_to);
		curl.setopt(handle, proxied ? CURLOPT_NOPROXY : CURLOPT_PROXY, "");
	}
}

static void
start_trace(void)
{
	*proxy_variable = *alert = '\0';
	curl.setopt(handle, CURLOPT_DEBUGFUNCTION, read_trace);
	curl.setopt(handle, CURLOPT_VERBOSE, 1L);
}

static void
set_request(const struct http_request *r)
{
	static char header[] = "Content-Type: application/json";
	static struct curl_slist json_type = { header, NULL };

	curl.setopt(handle, CURLOPT_URL, r->url);
	curl.setopt(handle, CURLOPT_CUSTOMREQUEST, r->method);
	curl.setopt(handle, CURLOPT_USERAGENT, "rmq-tools");
	if (strcmp(r->method, "GET") == 0 && !bad_encoding)
		curl.setopt(handle, CURLOPT_ACCEPT_ENCODING, "");	/* all that this libcurl can decode */
	if (r->body == NULL)
		return;
	curl.setopt(handle, CURLOPT_POSTFIELDS, r->body);
	curl.setopt(handle, CURLOPT_HTTPHEADER, &json_type);
}

static void
set_login(const struct http_request *r)
{
	if (strchr(r->url, '@') != NULL)
		return;
	if (r->bearer) {
		curl.setopt(handle, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
		curl.setopt(handle, CURLOPT_XOAUTH2_BEARER, r->broker->password);
	} else {
		curl.setopt(handle, CURLOPT_USERNAME, r->broker->user);
		curl.setopt(handle, CURLOPT_PASSWORD, r->broker->password);
	}
}

/* Passes SSL_CERT_FILE or SSL_CERT_DIR to libcurl.  OpenSSL reads them for AMQP, but libcurl has its own defaults. */
static void
set_from_variable(CURLoption option, const char *name)
{
	const char *value = getenv(name);

	if (value != NULL && *value != '\0')
		curl.setopt(handle, option, value);
}

static void
set_tls(const struct rmq_uri *u)
{
	if (u->cacertfile != NULL) {
		curl.setopt(handle, CURLOPT_CAINFO, u->cacertfile);
		curl.setopt(handle, CURLOPT_CAPATH, (char *)NULL);
	} else {
		set_from_variable(CURLOPT_CAINFO, "SSL_CERT_FILE");
		set_from_variable(CURLOPT_CAPATH, "SSL_CERT_DIR");
	}
	curl.setopt(handle, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
	curl.setopt(handle, CURLOPT_SSLCERT, u->certfile);
	curl.setopt(handle, CURLOPT_SSLKEY, u->keyfile);
	/* With an empty key password instead of none, the TLS library does not prompt for one. */
	curl.setopt(handle, CURLOPT_KEYPASSWD, u->key_password != NULL ? u->key_password : "");
	curl.setopt(handle, CURLOPT_SSL_VERIFYPEER, u->verify != 0 ? 1L : 0L);
	curl.setopt(handle, CURLOPT_SSL_VERIFYHOST, u->verify != 0 ? 2L : 0L);
}

static enum rmq_status
classify(CURLcode code)
{
	switch (code) {
	case CURLE_COULDNT_RESOLVE_HOST:
	case CURLE_COULDNT_RESOLVE_PROXY:
		return RMQ_NO_HOST;
	case CURLE_COULDNT_CONNECT:
	case CURLE_OPERATION_TIMEDOUT:
	case CURLE_GOT_NOTHING:
	case CURLE_PARTIAL_FILE:
	case CURLE_SEND_ERROR:
	case CURLE_RECV_ERROR:
	case CURLE_HTTP2:
	case CURLE_HTTP2_STREAM:
		return RMQ_UNAVAILABLE;
	case CURLE_URL_MALFORMAT:
	case CURLE_SSL_CACERT_BADFILE:
	case CURLE_SSL_CERTPROBLEM:
	case CURLE_BAD_FUNCTION_ARGUMENT:	/* newer versions give this for a private key that they cannot load */
		return RMQ_CONFIG;
	case CURLE_OUT_OF_MEMORY:
		return RMQ_SYSTEM;
	default:
		return RMQ_PROTOCOL;
	}
}

/* libcurl has one error code for both a refused and an interrupted TLS handshake, so the error text must decide. */
static bool
is_cut_handshake(CURLcode code, const char *details)
{
	return code == CURLE_SSL_CONNECT_ERROR && (strstr(details, "SSL_ERROR_SYSCALL") != NULL ||
	    strstr(details, "unexpected eof") != NULL || strstr(details, "error:00000000") != NULL ||
	    strstr(details, "reset by peer") != NULL || strstr(details, "Broken pipe") != NULL ||
	    strstr(details, "non-properly terminated") != NULL || strstr(details, "pull function") != NULL);
}

static const char *
describe(CURLcode code, const char *details)
{
	if (code == CURLE_COULDNT_CONNECT && *proxy_variable == '\0')
		return "nothing listens there (enable the plugin rabbitmq_management, or use --management-url)";
	if (code == CURLE_UNSUPPORTED_PROTOCOL && *proxy_variable == '\0')
		return "the reply is not HTTP (is that the AMQP port, or one for https?)";
	return *details != '\0' ? details : curl.strerror(code);
}

/*
 * Whether the server's certificate lacks a trusted CA.  Its other faults give the same error code, so the TLS library's
 * result decides: an X509_V_ERR number of OpenSSL, or flags of GnuTLS, with which libcurl's text names the "CAfile".
 */
static bool
is_untrusted(CURLcode code, const char *details)
{
	enum { NO_ISSUER = 2, SELF_SIGNED = 18, SELF_SIGNED_IN_CHAIN = 19, NO_LOCAL_ISSUER = 20, LEAF_UNVERIFIED = 21 };
	enum { GNUTLS_SIGNER_NOT_FOUND = 1 << 6 };
	long result = 0;

	if (code != CURLE_PEER_FAILED_VERIFICATION)
		return false;
	curl.getinfo(handle, CURLINFO_SSL_VERIFYRESULT, &result);
	if (strstr(details, "CAfile: ") != NULL)
		return (result & GNUTLS_SIGNER_NOT_FOUND) != 0;
	return result == NO_ISSUER || result == SELF_SIGNED || result == SELF_SIGNED_IN_CHAIN ||
	    result == NO_LOCAL_ISSUER || result == LEAF_UNVERIFIED;
}

/* Newer versions of libcurl also report a proxy's refusal of CONNECT as a failure to connect. */
static bool
is_proxy_unreachable(CURLcode code)
{
	long reply = 0;

	curl.getinfo(handle, CURLINFO_HTTP_CONNECTCODE, &reply);
	return code == CURLE_COULDNT_RESOLVE_PROXY || (code == CURLE_COULDNT_CONNECT && reply == 0);
}

/* libcurl's text repeats what it took for a file name, or its beginning.  Fails if that may be a private key. */
static bool
check_quoted_names(const struct rmq_uri *u, const char *details, struct rmq_error *error)
{
	const char *names[] = { u->cacertfile, u->certfile, u->keyfile, getenv("SSL_CERT_FILE"),
	    getenv("SSL_CERT_DIR") };

	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		bool is_quoted = names[i] != NULL &&
		    memmem(details, strlen(details), names[i], strnlen(names[i], RMQ_BASE64_SHOWN)) != NULL;

		if (is_quoted && !rmq_tls_file_check(names[i], error))
			return false;
	}
	return true;
}

static bool
explain(CURLcode code, const char *details, struct rmq_error *error)
{
	enum rmq_status status = classify(code);
	const char *text = describe(code, details);

	if (*alert != '\0')
		return rmq_fail(error, RMQ_PROTOCOL, 0, "the server refuses TLS: %s", alert);
	if (is_cut_handshake(code, details))
		return rmq_fail(error, RMQ_UNAVAILABLE, 0, "the server closed the connection during the TLS handshake");
	if (code == CURLE_PEER_FAILED_VERIFICATION && strstr(details, "not yet valid") != NULL)
		return rmq_fail(error, status, 0, "certificate is not yet valid" RMQ_WRONG_CLOCK);
	if (is_untrusted(code, details))
		return rmq_fail(error, status, 0, "%s; pass the server's CA with --tls-ca, in one file with the "
		    "broker's if they differ", text);
	if (*proxy_variable == '\0')
		return rmq_fail(error, status, 0, "%s", text);
	if (is_proxy_unreachable(code))
		return rmq_fail(error, status, 0, "the proxy in $%s is unreachable (%s); set no_proxy to go without it",
		    proxy_variable, text);
	return rmq_fail(error, status, 0, "%s (through the proxy in $%s)", text, proxy_variable);
}

/* Whether an IPv6 address accepted the connection and closed it, as a port forward to an IPv4 container does. */
static bool
was_closed_over_ipv6(CURLcode code, const char *details)
{
	const char *address = NULL;
	long status = 0;

	curl.getinfo(handle, CURLINFO_PRIMARY_IP, &address);
	curl.getinfo(handle, CURLINFO_RESPONSE_CODE, &status);
	return status == 0 && address != NULL && strchr(address, ':') != NULL && (code == CURLE_GOT_NOTHING ||
	    code == CURLE_SEND_ERROR || code == CURLE_RECV_ERROR || is_cut_handshake(code, details));
}

/* libcurl tries a name's other addresses only while none accepts.  If IPv4 is unreachable, the first error stays. */
static CURLcode
perform(char details[CURL_ERROR_SIZE])
{
	char first_details[CURL_ERROR_SIZE];
	CURLcode first = curl.perform(handle), code;

	if (!was_closed_over_ipv6(first, details))
		return first;
	memcpy(first_details, details, CURL_ERROR_SIZE);
	curl.setopt(handle, CURLOPT_IPRESOLVE, (long)CURL_IPRESOLVE_V4);
	if ((code = curl.perform(handle)) != CURLE_COULDNT_CONNECT && code != CURLE_COULDNT_RESOLVE_HOST)
		return code;
	memcpy(details, first_details, CURL_ERROR_SIZE);
	return first;
}

/*
 * Under TLS 1.3, a server refuses a client's certificate, or the lack of one, after the handshake.  If its reset makes
 * a write fail, libcurl never reads the alert.  This gets the alert into the trace on a connection that only reads.
 */
static void
await_alert(int64_t end)
{
	CURL *probe = curl.duphandle(handle);
	curl_socket_t fd = CURL_SOCKET_BAD;
	int64_t left = end - rmq_now();
	size_t len;
	char byte;

	if (probe == NULL)
		return;
	curl.setopt(probe, CURLOPT_ERRORBUFFER, (char *)NULL);
	curl.setopt(probe, CURLOPT_CONNECT_ONLY, 1L);
	curl.setopt(probe, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);	/* HTTP/2 begins with a write */
	curl.setopt(probe, CURLOPT_TIMEOUT_MS, (long)left);
	if (left > 0 && curl.perform(probe) == CURLE_OK) {
		end = loop_earlier(end, rmq_now() + ALERT_MS);
		curl.getinfo(probe, CURLINFO_ACTIVESOCKET, &fd);
		while (curl.recv(probe, &byte, 1, &len) == CURLE_AGAIN && (left = end - rmq_now()) > 0)
			if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, (int)left) != 1)
				break;
	}
	curl.cleanup(probe);
}

bool
http_send(const struct http_request *request, struct http_response *response, struct rmq_error *error)
{
	struct curl_slist connect_to = { (char *)request->connect_to, NULL };
	char details[CURL_ERROR_SIZE] = "";
	int64_t end = rmq_now() + request->timeout_ms, left;
	CURLcode code;
	bool ok;

	if (handle == NULL)
		load();
	body.len = 0;
	curl.setopt(handle, CURLOPT_CONNECTTIMEOUT_MS, (long)request->connect_timeout_ms);
	curl.setopt(handle, CURLOPT_TIMEOUT_MS, (long)request->timeout_ms);
	curl.setopt(handle, CURLOPT_WRITEFUNCTION, receive);
	curl.setopt(handle, CURLOPT_WRITEDATA, error);
	curl.setopt(handle, CURLOPT_ERRORBUFFER, details);
	start_trace();
	set_route(&connect_to, request->proxied);
	set_request(request);
	set_login(request);
	set_tls(request->broker);
	code = perform(details);
	if (code == CURLE_BAD_CONTENT_ENCODING && (left = end - rmq_now()) > 0) {
		bad_encoding = true;	/* some front ends put a character set into Content-Encoding */
		body.len = 0;
		curl.setopt(handle, CURLOPT_ACCEPT_ENCODING, (char *)NULL);
		curl.setopt(handle, CURLOPT_TIMEOUT_MS, (long)left);
		code = perform(details);
	}
	if (code == CURLE_SEND_ERROR && *alert == '\0' && strncasecmp(request->url, "https:", strlen("https:")) == 0)
		await_alert(end);
	*response = (struct http_response){ .body = { body.len, body.data }, .proxied = *proxy_variable != '\0',
	    .timed_out = code == CURLE_OPERATION_TIMEDOUT,
	    .tls_failed = code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CONNECT_ERROR };
	curl.getinfo(handle, CURLINFO_RESPONSE_CODE, &response->status);
	ok = code == CURLE_OK || (check_quoted_names(request->broker, details, error) && explain(code, details, error));
	curl.reset(handle);
	return ok;
}
#else
#define NOT_BUILT "this build was made without it; use a package, or build with its headers"

bool
http_available(void)
{
	return false;
}

bool
http_send(const struct http_request *request, struct http_response *response, struct rmq_error *error)
{
	(void)request;
	(void)response;
	(void)error;
	tool_fail(EX_UNAVAILABLE, NEEDS_LIBCURL, NOT_BUILT);
}
#endif
