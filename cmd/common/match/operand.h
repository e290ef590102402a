/* SPDX-License-Identifier: MIT */
/* operand - the right-hand side of a condition, and how it is to be compared */
#ifndef MATCH_OPERAND_H
#define MATCH_OPERAND_H

#include <rmq.h>

enum operand_kind { OPERAND_TEXT, OPERAND_NUMBER, OPERAND_DATE, OPERAND_JSON };

struct operand {
	enum operand_kind kind;
	bool		 typed;		/* the user chose the kind, with NAME:TYPE or quotes */
	bool		 date;		/* the operand is quoted text that spells a date */
	struct rmq_buffer text;		/* the operand without surrounding blanks and quotes; NUL-terminated */
	/* The operand with its blanks and quotes, which a field's value may really have; or NULL. */
	char		*verbatim;
};

/* Parses text into a zeroed operand; returns NULL, or what is wrong.  With json, valid JSON is decoded first. */
const char *operand_parse(struct operand *operand, const char *text, bool json);
const char *operand_parse_typed(struct operand *operand, const char *text, enum rmq_type type);
/* Sets a date from what follows "now", such as "-1d".  All calls count from the time of the first. */
const char *operand_parse_now(struct operand *operand, const char *offset);
void	operand_set_literal(struct operand *operand, const char *text);	/* keeps the text's blanks and quotes */
struct rmq_bytes operand_text(const struct operand *operand);
void	operand_free(struct operand *operand);

#endif
