# Target `flags`: what every object of this project is compiled and linked with.
#
#   WERROR    warnings are errors
#   SANITIZE  a list for -fsanitize=, "address,undefined" for instance
#   STATIC    only rmq, which needs no shared library; scripts/static sets it
#   HARDEN    the hardening flags that this compiler and linker know
#   TIDY      clang-tidy on every file that is compiled

include(CheckCCompilerFlag)
include(CheckLinkerFlag)
include(CheckPIESupported)
include(CheckSymbolExists)

option(WERROR "Treat warnings as errors" OFF)
option(STATIC "Make only rmq, which needs no shared library" OFF)
option(HARDEN "Compile and link with hardening flags" OFF)
option(TIDY "Run clang-tidy beside the compiler" OFF)
set(SANITIZE "" CACHE STRING "Sanitizers, separated by commas")

set(oldest_GNU 16)
set(oldest_Clang 20)
set(oldest ${oldest_${CMAKE_C_COMPILER_ID}})
if(oldest AND CMAKE_C_COMPILER_VERSION VERSION_LESS oldest)
  message(FATAL_ERROR "${CMAKE_C_COMPILER} has version ${CMAKE_C_COMPILER_VERSION}, but the build needs GCC "
    "${oldest_GNU}, clang ${oldest_Clang} or later. Name one in CC (see docs/install.md), remove "
    "${CMAKE_BINARY_DIR}/CMakeCache.txt, and repeat your command.")
endif()

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_library(flags INTERFACE)
if(STATIC)
  target_compile_definitions(flags INTERFACE STATIC_LINK)
  target_link_options(flags INTERFACE -static-pie) # which -pie, behind it, would undo
else()
  check_pie_supported()
endif()

# strnvis() has two forms in libbsd; the BSDs and macOS have this one.
# Files beyond 2 GiB and times beyond 2038 where long has 32 bits.
target_compile_definitions(flags INTERFACE _GNU_SOURCE LIBBSD_NETBSD_VIS _FILE_OFFSET_BITS=64 _TIME_BITS=64)
target_compile_options(flags INTERFACE
  -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes
  -Wwrite-strings -Wconversion -Wformat=2 -Wvla -Wimplicit-fallthrough
  -Wno-missing-field-initializers) # an option's entry leaves most of them out

# The same program from any folder: https://reproducible-builds.org/docs/build-path/
target_compile_options(flags INTERFACE -ffile-prefix-map=${PROJECT_SOURCE_DIR}=. -ffile-prefix-map=${CMAKE_BINARY_DIR}=build)

if(WERROR)
  target_compile_options(flags INTERFACE -Werror)
endif()

if(SANITIZE)
  target_compile_options(flags INTERFACE
    -fsanitize=${SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  # Tests start thousands of programs, and each starts a third faster with a static runtime at a fixed address.
  # A module uses the runtime of its program.
  set(CMAKE_POSITION_INDEPENDENT_CODE OFF)
  set(runtime -fsanitize=${SANITIZE} -static-libasan -static-libubsan -rdynamic)
  check_linker_flag(C "${runtime}" HAVE_STATIC_SANITIZERS)
  if(HAVE_STATIC_SANITIZERS)
    target_link_options(flags INTERFACE "$<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:${runtime}>")
  else()
    target_link_options(flags INTERFACE -fsanitize=${SANITIZE})
  endif()
endif()

function(add_known_compile_flags)
  foreach(flag IN LISTS ARGN)
    string(MAKE_C_IDENTIFIER "CC${flag}" known)
    check_c_compiler_flag("-Werror ${flag}" ${known})
    if(${known})
      separate_arguments(words UNIX_COMMAND "${flag}")
      target_compile_options(flags INTERFACE ${words})
    endif()
  endforeach()
endfunction()

function(add_known_link_flags)
  foreach(flag IN LISTS ARGN)
    string(MAKE_C_IDENTIFIER "LD${flag}" known)
    check_linker_flag(C ${flag} ${known})
    if(${known})
      target_link_options(flags INTERFACE ${flag})
    endif()
  endforeach()
endfunction()

# Debian's tools find debugging symbols by this id, which not every compiler asks for.
add_known_link_flags(-Wl,--build-id)

# OpenSSL's relocations take more than half a megabyte unless they are packed, which glibc supports since 2.36.
if(STATIC)
  check_symbol_exists(DT_RELR elf.h HAVE_RELR)
  add_known_link_flags(-Wl,--gc-sections)
  if(HAVE_RELR)
    add_known_link_flags(-Wl,-z,pack-relative-relocs)
  endif()
endif()

if(HARDEN)
  add_known_compile_flags(
    "-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3" -fstrict-flex-arrays=3
    -fstack-clash-protection -fstack-protector-strong -fcf-protection=full
    -ftrivial-auto-var-init=zero -fzero-init-padding-bits=all
    -fno-delete-null-pointer-checks -fno-strict-overflow -fno-strict-aliasing
    "-Wformat -Werror=format-security" -Werror=incompatible-pointer-types)
  add_known_link_flags(
    -Wl,-z,relro -Wl,-z,now -Wl,-z,noexecstack -Wl,--as-needed)
endif()

if(TIDY)
  find_program(CLANG_TIDY clang-tidy-22 REQUIRED)
  set(CMAKE_C_CLANG_TIDY ${CLANG_TIDY} --quiet)
endif()
