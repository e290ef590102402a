/* SPDX-License-Identifier: MIT */
/* See trend.h. */

#include <stdio.h>
#include <string.h>

#include "queue/trend.h"

enum { LEVELS = 8, MINUTE = 60, HOUR = 60 * MINUTE, DAY = 24 * HOUR, MAX_DAYS = 99 };

void
trend_add(struct trend *t, int64_t time_ms, double depth)
{
	if (depth < 0) {
		t->count = 0;
		return;
	}
	if (t->count == TREND_SAMPLES)
		memmove(t->samples, t->samples + 1, --t->count * sizeof *t->samples);
	t->samples[t->count++] = (struct trend_sample){ time_ms, depth };
}

/* Returns the sample with the greatest depth; of equal ones, the latest. */
static const struct trend_sample *
find_peak(const struct trend *t)
{
	const struct trend_sample *peak = t->samples;

	for (size_t i = 1; i < t->count; i++)
		if (t->samples[i].depth >= peak->depth)
			peak = &t->samples[i];
	return peak;
}

/* The scale is from zero to the peak, and only an empty queue gets the lowest bar. */
void
trend_sparkline(const struct trend *t, bool utf8, char text[TREND_TEXT_SIZE])
{
	static const char *const bars[][LEVELS] = {
		{ "_", ".", ":", "-", "=", "+", "*", "#" },
		{ "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█" },
	};
	double peak = find_peak(t)->depth;

	*text = '\0';
	for (size_t i = 0; i < t->count; i++) {
		double depth = t->samples[i].depth;

		strlcat(text, bars[utf8][depth > 0 ? 1 + (int)(depth / peak * (LEVELS - 2)) : 0], TREND_TEXT_SIZE);
	}
}

static void
trend_duration(double seconds, char text[TREND_TEXT_SIZE])
{
	int s = seconds < 1 ? 1 : seconds < MAX_DAYS * DAY ? (int)seconds : MAX_DAYS * DAY;

	if (s >= DAY)
		snprintf(text, TREND_TEXT_SIZE, ">%dd", s / DAY);
	else if (s >= HOUR)
		snprintf(text, TREND_TEXT_SIZE, "%dh%02dm", s / HOUR, s % HOUR / MINUTE);
	else if (s >= MINUTE)
		snprintf(text, TREND_TEXT_SIZE, "%dm%02ds", s / MINUTE, s % MINUTE);
	else
		snprintf(text, TREND_TEXT_SIZE, "%ds", s);
}

/*
 * Returns a word for the trend, or NULL if the queue is shrinking.  Compares the last depth with the one half a window
 * earlier, or with the peak if that lies in between.
 */
static const char *
state(const struct trend *t)
{
	const struct trend_sample *last, *earlier, *peak = find_peak(t);

	if (t->count == 0)
		return "?";
	last = &t->samples[t->count - 1];
	if (last->depth == 0)
		return "empty";
	if (t->count == 1)
		return "?";
	earlier = t->count > TREND_SAMPLES / 2 ? last - TREND_SAMPLES / 2 : t->samples;
	if (peak > earlier && peak < last)
		earlier = peak;
	return last->depth > earlier->depth ? "growing" : last->depth == earlier->depth ? "steady" : NULL;
}

void
trend_forecast(const struct trend *t, char text[TREND_TEXT_SIZE])
{
	const struct trend_sample *last, *peak = find_peak(t);
	const char *word = state(t);

	if (word != NULL) {
		strlcpy(text, word, TREND_TEXT_SIZE);
		return;
	}
	last = &t->samples[t->count - 1];
	trend_duration(last->depth * (double)(last->time_ms - peak->time_ms) / 1000 / (peak->depth - last->depth),
	    text);
}
