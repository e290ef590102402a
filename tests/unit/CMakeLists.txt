# A test is a file ROOM/test_*.c: cmocka, and no broker but peer.c.

# As deep as the programs, which find the module for TLS from their own place.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

include_directories(. ${includes_cmd} ${includes_lib})

# A broker that follows a script, in the test's own process.
add_library(peer STATIC peer.c peer_script.c)
target_link_libraries(peer PRIVATE flags PUBLIC rmq PkgConfig::CMOCKA ${RABBITMQ})

function(add_unit_test name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE flags peer tls engines rmq PkgConfig::CMOCKA
    ${RABBITMQ} ${JANSSON} ${OPENSSL} ${BSD})
  add_test(NAME ${name} COMMAND ${name})
  set_tests_properties(${name} PROPERTIES LABELS "unit;core;brokerless" TIMEOUT 600)
endfunction()

file(GLOB_RECURSE unit_tests CONFIGURE_DEPENDS test_*.c)
list(FILTER unit_tests EXCLUDE REGEX test_macos_poll)
foreach(source IN LISTS unit_tests)
  get_filename_component(name ${source} NAME_WE)
  add_unit_test(${name} ${source})
endforeach()
# These try a sample of their inputs, unless they are given --whole: see sample.h.
foreach(name test_disposition test_mutation)
  add_test(NAME ${name}.slow COMMAND ${name} --whole)
  set_tests_properties(${name}.slow PROPERTIES LABELS "unit;slow;weekly" TIMEOUT 2400 COST 110000)
endforeach()
# These take longest, so they start early instead of running alone at the end.
set_tests_properties(test_breaker test_envelope test_random test_recovery test_tls PROPERTIES COST 10000)
target_compile_definitions(test_tool PRIVATE PROGRAM_PREFIX="${PROGRAM_PREFIX}")
# It makes tens of millions of decisions.
target_sources(test_disposition PRIVATE ${PROJECT_SOURCE_DIR}/cmd/worker/outcome/disposition.c)
target_compile_options(test_disposition PRIVATE -O2 -fno-sanitize=all)
target_include_directories(test_macos SYSTEM BEFORE PRIVATE ${PROJECT_SOURCE_DIR}/compat/macos)
if(CMAKE_SYSTEM_NAME STREQUAL Linux)
  add_unit_test(test_macos_poll compat/test_macos_poll.c)
  target_include_directories(test_macos_poll SYSTEM BEFORE PRIVATE ${PROJECT_SOURCE_DIR}/compat/macos)
  target_compile_definitions(test_macos_poll PRIVATE "F_FULLFSYNC=(-1)")
  target_link_options(test_macos_poll PRIVATE -Wl,--wrap=poll)
endif()

# Commands are started as well where vfork() is but another name of fork().
add_unit_test(test_job_fork process/test_job.c ${PROJECT_SOURCE_DIR}/cmd/common/process/job.c)
target_compile_definitions(test_job_fork PRIVATE vfork=fork)

# And signals are caught as well where they need a handler.
add_unit_test(test_loop_pipe loop/test_loop.c ${PROJECT_SOURCE_DIR}/cmd/common/loop/signals_pipe.c)
