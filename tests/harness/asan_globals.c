/* SPDX-License-Identifier: MIT */
/*
 * Keeps UndefinedBehaviorSanitizer's own records out of AddressSanitizer's list of globals.
 *
 * GCC, unlike clang, guards the record of each check as if it were a variable of the program. These are nine globals in
 * ten, and registering them takes a tenth of a short run. The linker's --wrap sends each object's list through here.
 */

#include <stddef.h>
#include <stdint.h>

/* __asan_global of the runtime's interface, version 8. */
struct global {
	uintptr_t	 start, size, size_with_redzone;
	const char	*name, *module;
	uintptr_t	 has_dynamic_init, location, odr_indicator;
};

typedef void	list_handler(struct global *, size_t);

list_handler	real_register __asm__("__real___asan_register_globals");
list_handler	real_unregister __asm__("__real___asan_unregister_globals");
list_handler	register_globals __asm__("__wrap___asan_register_globals");
list_handler	unregister_globals __asm__("__wrap___asan_unregister_globals");

/* strncmp() would go through the sanitizer's interceptor. */
static bool
is_record(const struct global *global)
{
	static const char	 prefix[] = "*.Lubsan_";

	for (size_t i = 0; prefix[i] != '\0'; i++)
		if (global->name[i] != prefix[i])
			return false;
	return true;
}

/* Calls the handler for each run of other globals. */
static void
without_records(list_handler *handler, struct global *globals, size_t count)
{
	size_t	 first = 0;

	for (size_t i = 0; i <= count; i++) {
		if (i < count && !is_record(&globals[i]))
			continue;
		if (i > first)
			handler(&globals[first], i - first);
		first = i + 1;
	}
}

void
register_globals(struct global *globals, size_t count)
{
	without_records(real_register, globals, count);
}

void
unregister_globals(struct global *globals, size_t count)
{
	without_records(real_unregister, globals, count);
}
