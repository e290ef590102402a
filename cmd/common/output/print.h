/* SPDX-License-Identifier: MIT */
/*
 * print - messages on standard output, as opt_output asks
 *
 * There is one standard output, so there is one way of printing: it is chosen
 * once, from what the user said, what the program prints by itself, and
 * whether somebody is watching.
 */
#ifndef PRINT_H
#define PRINT_H

#include <stdint.h>

#include <rmq.h>

#include "output/output.h"

/* The formats that are used where -F is not: for programs and for people. */
void	print_choose(const char *line, const char *chat);
/* A body that ends with a newline is a line already; other forms and other delimiters stay as they are. */
void	print_no_second_newline(void);
/* Standard output, the file of -o, or the folder of --output-dir; exits 73 if that cannot be used. */
void	print_open(struct output *, struct folder *, bool sync, unsigned group);
/* If a crash has cut the last record of the output's file, adds the delimiter, so that the next one stands alone. */
void	print_end_cut_record(struct output *out, const char *path);
void	print_close(struct output *, struct folder *);
/* Says what the error of the output was: the exit status, or an end by SIGPIPE. */
int	print_failed(const struct output *);

/* Something for people, if they are there. */
void	print_chat(struct output *, const char *text);
void	print_chat_body(struct output *, const char *text, struct rmq_bytes body);
/* The block of --long, as a part of the present record. */
void	print_detail(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue);
/* One record with this cookie; queue: where it came from. */
void	print_message(struct output *, struct rmq *, const struct rmq_delivery *, const char *queue, uint64_t cookie);
/* The same, but a terminal shows the body's lines as lines, and each begins with the tag unless that is NULL. */
void	print_lines(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue,
	    uint64_t cookie, const char *tag);
bool	print_is_plain(void);		/* after print_no_second_newline(): whether bodies are printed as bare lines */
int64_t	print_receipt_time(void);	/* for received_at of a delivery that is printed later */

#endif
