/* SPDX-License-Identifier: MIT */
/* A scan in the middle of an editor's save, or before a compressor's last write. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "follow/rewrite.h"
#include "follow/tracker.h"

static void
append_lines(int first, int last)
{
	FILE *log = fopen("app.log", "a");

	assert_non_null(log);
	for (int i = first; i <= last; i++)
		assert_true(fprintf(log, "%d\n", i) > 0);
	assert_int_equal(fclose(log), 0);
}

static struct generation *
read_2000_lines(struct tracker *t)
{
	struct generation *g;
	char buffer[4096];

	append_lines(1, 2000);
	tracker_init(t, "app.log");
	assert_true(tracker_scan(t, NULL));
	g = generation_newest(&t->generations);
	while (generation_has_unread(g))
		assert_true(generation_read(g, buffer, sizeof buffer) > 0);
	return g;
}

/* The log is closed, as between two runs.  Then the editor has written half of the new file. */
static struct generation *
begin_save(struct tracker *t)
{
	struct generation *g = read_2000_lines(t);

	logfile_close(&g->file);
	assert_int_equal(unlink("app.log"), 0);
	append_lines(1, 1000);
	t->stale = true;
	assert_true(tracker_scan(t, NULL));
	assert_true(t->stale);
	return g;
}

static void
continues_once_the_file_is_complete(void **state)
{
	struct tracker t;
	struct generation *g = begin_save(&t);

	(void)state;
	append_lines(1001, 2000);
	assert_true(tracker_scan(&t, NULL));
	assert_false(t.stale);
	assert_ptr_equal(generation_newest(&t.generations), g);
	assert_true(g->live);
	assert_false(generation_has_unread(g));
	tracker_free(&t);
	assert_int_equal(unlink("app.log"), 0);
}

static void
starts_over_if_the_file_stays_shorter(void **state)
{
	struct tracker t;

	(void)state;
	begin_save(&t);
	t.deferred_at -= 60 * INT64_C(1000);
	assert_true(tracker_scan(&t, NULL));
	assert_false(t.stale);
	assert_int_equal(generation_newest(&t.generations)->read_offset, 0);
	tracker_free(&t);
	assert_int_equal(unlink("app.log"), 0);
}

static void
skips_the_old_file_if_the_new_one_grows_during_the_scan(void **state)
{
	struct tracker t;
	struct generation *g = read_2000_lines(&t);
	struct listing listing;
	struct dirscan scan;

	(void)state;
	assert_int_equal(rename("app.log", "app.log~"), 0);
	append_lines(1, 1000);
	assert_true(fileset_list(&t.set, &listing, 0));
	assert_true(dirscan_open(&scan, &listing));
	append_lines(1001, 2001);
	dirscan_match(&scan, &t.generations);
	assert_true(rewrite_detect(&scan, &t.generations, 0));
	assert_ptr_equal(scan.live->generation, g);
	assert_int_equal(TAILQ_FIRST(&t.generations)->read_offset, g->read_offset);
	dirscan_close(&scan);
	listing_free(&listing);
	tracker_free(&t);
	assert_int_equal(unlink("app.log") | unlink("app.log~"), 0);
}

static void
shell(const char *command)
{
	/* NOLINTNEXTLINE(cert-env33-c,bugprone-command-processor): the commands are constants */
	assert_int_equal(system(command), 0);
}

/* The time in the future keeps the archive recent on a slow machine. */
static void
continues_in_an_archive_that_is_completed_after_its_input_is_removed(void **state)
{
	struct tracker t;
	struct generation *g = read_2000_lines(&t);

	(void)state;
	shell("gzip <app.log >whole && head -c 2000 whole >app.log.1.gz && "
	    "touch -t 203701010000 app.log.1.gz && rm app.log && echo new >app.log");
	t.stale = true;
	assert_true(tracker_scan(&t, NULL));
	assert_true(t.stale);
	shell("tail -c +2001 whole >>app.log.1.gz");
	assert_true(tracker_scan(&t, NULL));
	assert_false(t.stale);
	assert_string_equal(g->path, "app.log.1.gz");
	assert_ptr_equal(TAILQ_NEXT(g, link), generation_newest(&t.generations));
	tracker_free(&t);
	assert_int_equal(unlink("app.log") | unlink("app.log.1.gz") | unlink("whole"), 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(continues_once_the_file_is_complete),
		cmocka_unit_test(starts_over_if_the_file_stays_shorter),
		cmocka_unit_test(skips_the_old_file_if_the_new_one_grows_during_the_scan),
		cmocka_unit_test(continues_in_an_archive_that_is_completed_after_its_input_is_removed),
	};
	char folder[] = "/tmp/test_rewrite.XXXXXX";
	int failed;

	if (mkdtemp(folder) == NULL || chdir(folder) == -1)
		return 1;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	rmdir(folder);
	return failed;
}
