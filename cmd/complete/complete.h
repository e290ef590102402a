/* SPDX-License-Identifier: MIT */
/*
 * complete - queue, exchange and context names for the scripts in completions/
 *
 * They run `rmq __complete WORD PROGRAM [ARGUMENT ...]': the word at the cursor, then the words before it, all without
 * quotes.  If a name belongs there, the output is the line "names" and a line for each word that fits.  The process
 * ends after a second and never prompts; the scripts discard its errors.
 */
#ifndef COMPLETE_H
#define COMPLETE_H

/*
 * Prepares to complete `word'. The caller then runs the program's main(), which prints the candidates and exits in
 * tool_start(), before it has parsed an option.
 */
void	complete_prepare(const char *word, const char *previous);

#endif
