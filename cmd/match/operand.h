/* SPDX-License-Identifier: MIT */
/* operand - the right-hand side of a condition, and how it is to be compared */
#ifndef MATCH_OPERAND_H
#define MATCH_OPERAND_H

#include <rmq.h>

enum operand_kind { OPERAND_TEXT, OPERAND_NUMBER, OPERAND_DATE, OPERAND_JSON };

struct operand {
	enum operand_kind kind;
	bool		 typed;		/* the user chose the kind, with NAME:TYPE or quotes */
	bool		 date;		/* it is quoted text that spells a date */
	struct rmq_buffer text;		/* without surrounding blanks and quotes; ends with NUL */
	char		*verbatim;	/* with them, since a value may really have them; or NULL */
};

/* These fill an all-zero operand and return NULL, or what is wrong.  With json, double quotes allow escapes. */
const char *operand_parse(struct operand *operand, const char *text, bool json);
const char *operand_parse_typed(struct operand *operand, const char *text, enum rmq_type type);
void	operand_set_literal(struct operand *operand, const char *text);	/* blanks and quotes are part of it */
struct rmq_bytes operand_text(const struct operand *operand);
void	operand_free(struct operand *operand);

#endif
