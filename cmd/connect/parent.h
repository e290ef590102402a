/* SPDX-License-Identifier: MIT */
/*
 * parent - notices a job that uses another broker than its worker by mistake
 *
 * A job gets no URL unless --pass-url says so.  Instead ENVIRON_WORKER_BROKER names the worker's broker, without a
 * login, and a program that falls back to its default compares the two.
 */
#ifndef CONNECT_PARENT_H
#define CONNECT_PARENT_H

#include <rmq.h>

enum { PARENT_TEXT = 600 };

void	parent_describe(const struct rmq_uri *uri, char text[PARENT_TEXT]);	/* HOST:PORT/VHOST */
void	parent_warn_if_other(const struct rmq_uri *fallback);

#endif
