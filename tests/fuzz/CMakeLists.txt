# Targets for libFuzzer, each with its corpus.  In every build their corpora are
# replayed; with FUZZ, which takes clang, libFuzzer itself is linked.

option(FUZZ "Link the fuzz targets with libFuzzer" OFF)

add_custom_target(fuzz)
file(GLOB targets CONFIGURE_DEPENDS fuzz_*.c)
foreach(source IN LISTS targets)
  get_filename_component(name ${source} NAME_WE)
  string(REPLACE fuzz_ "" corpus ${name})
  add_executable(${name} ${source})
  target_include_directories(${name} PRIVATE ${includes_cmd} ${includes_lib})
  target_link_libraries(${name} PRIVATE flags engines rmq ${RABBITMQ} ${JANSSON} ${BSD})
  add_dependencies(fuzz ${name})
  if(FUZZ)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    continue()
  endif()
  target_sources(${name} PRIVATE replay.c)
  file(GLOB inputs CONFIGURE_DEPENDS corpus/${corpus}/*)
  add_test(NAME ${name} COMMAND ${name} ${inputs})
  set_tests_properties(${name} PROPERTIES LABELS "fuzz;core;brokerless" TIMEOUT 120)
endforeach()

# The clock is the target's, and the end of a program is not the end of it.
target_link_options(fuzz_engine PRIVATE -Wl,--wrap=clock_gettime,--wrap=__clock_gettime64)
target_link_options(fuzz_files PRIVATE -Wl,--wrap=tool_fail)
