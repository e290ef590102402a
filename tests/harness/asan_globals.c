/* SPDX-License-Identifier: MIT */
/*
 * Keeps the sanitizers' own data out of AddressSanitizer's list of globals, and out of the search for leaks.
 *
 * GCC, unlike clang, guards the record of each UBSan check as if it were a variable of the program. These are nine
 * globals in ten, and registering them takes a tenth of a short run. The linker's --wrap sends each object's list
 * through here.
 *
 * Those records and LeakSanitizer's own tables are 8 MB, and searching them for pointers takes a fifth of a short run.
 * The search gets only the program's variables and the data of shared libraries, so it can find no fewer leaks.
 */

#include <link.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

/* __asan_global of the runtime's interface, version 8. */
struct global {
	const char	*start;
	uintptr_t	 size, size_with_redzone;
	const char	*name, *module;
	uintptr_t	 has_dynamic_init, location, odr_indicator;
};

extern const char	data_start[];	/* constants lie below it */

void		 real_register(struct global *, size_t) __asm__("__real___asan_register_globals");
void		 register_globals(struct global *, size_t) __asm__("__wrap___asan_register_globals");
void		 unregister_globals(struct global *, size_t) __asm__("__wrap___asan_unregister_globals");
void		 add_root(const void *, size_t) __asm__("__lsan_register_root_region");
const char	*leak_options(void) __asm__("__lsan_default_options");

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

/* Registers each run of other globals. */
void
register_globals(struct global *globals, size_t count)
{
	size_t	 first = 0;

	for (size_t i = 0; i <= count; i++) {
		if (i < count && !is_record(&globals[i])) {
			if (globals[i].start >= data_start && globals[i].size >= sizeof(void *))
				add_root(globals[i].start, globals[i].size);
			continue;
		}
		if (i > first)
			real_register(&globals[first], i - first);
		first = i + 1;
	}
}

/* A program is never unloaded, so its globals can stay registered. */
void
unregister_globals(struct global *, size_t)
{
}

/* The program itself has no name in this list. */
static int
add_library_roots(struct dl_phdr_info *object, size_t, void *)
{
	for (size_t i = 0; i < object->dlpi_phnum && object->dlpi_name[0] != '\0'; i++) {
		const ElfW(Phdr) *segment = &object->dlpi_phdr[i];

		if (segment->p_type == PT_LOAD && (segment->p_flags & PF_W) != 0)
			/* NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers */
			add_root((const void *)(object->dlpi_addr + segment->p_vaddr), segment->p_memsz);
	}
	return 0;
}

static void
add_loaded_roots(void)
{
	dl_iterate_phdr(add_library_roots, NULL);
}

/* The search has registered itself earlier, so it runs after this handler. */
__attribute__((constructor)) static void
start(void)
{
	atexit(add_loaded_roots);
}

const char *
leak_options(void)
{
	return "use_globals=0";
}
