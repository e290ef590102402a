/* SPDX-License-Identifier: MIT */
/* summary - counts messages by the values of some fields, for --count-by; lack of memory ends the program */
#ifndef SUMMARY_H
#define SUMMARY_H

#include "output/output.h"
#include "tool/opt.h"

opt_set	summary_set_fields;
bool	summary_wanted(void);
void	summary_add(struct rmq *mq, const struct rmq_delivery *delivery);
void	summary_reset(void);
/* Prints one record for each combination of values, the most frequent first, and resets the counts. */
void	summary_print(struct output *out);
void	summary_report(void);	/* at the end: warns of fields that no message had */

#endif
