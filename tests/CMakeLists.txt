# A test is found by being there: unit/test_*.c and fuzz/fuzz_*.c without a broker,
# lint/*.sh of sources and pages, and */*.bats with a broker.  Its labels are its folder
# and its tier: core, wide, slow or soak.

# What a part of the tests is made with.  Without it that part is left out with a word,
# unless REQUIRE_TESTS is set.
option(REQUIRE_TESTS "Fail if something that the tests need is missing" OFF)

function(check_for_tests found name what)
  if(NOT found AND REQUIRE_TESTS)
    message(FATAL_ERROR "${name} is missing: ${what} cannot be made")
  elseif(NOT found)
    message(STATUS "${name} is missing: no ${what}")
  endif()
endfunction()

if(CANNOT_RUN)
  check_for_tests("" "an emulator for ${CMAKE_SYSTEM_PROCESSOR}" "tests")
  return()
endif()

pkg_check_modules(CMOCKA IMPORTED_TARGET cmocka)
check_for_tests("${CMOCKA_FOUND}" cmocka "unit tests")
if(CMAKE_CROSSCOMPILING)
  # They call the programs by name, where no emulator is in between.
  message(STATUS "the programs are for ${CMAKE_SYSTEM_PROCESSOR}: no tests with a broker")
else()
  find_program(BATS bats)
  check_for_tests("${BATS}" bats "tests with a broker")
endif()

# Version 2 deprecates assertions whose successors version 1 lacks.
add_compile_definitions(CMOCKA_DISABLE_DEPRECATION_WARNINGS)
if(CMOCKA_VERSION VERSION_GREATER_EQUAL 2)
  add_compile_definitions(CMOCKA_DISABLE_DEPRECTATION_WARNINGS) # as 2.0.1 spells it
endif()

# Every sanitized program starts and ends faster with this filter of its globals.
if(HAVE_STATIC_SANITIZERS AND SANITIZE MATCHES address AND CMAKE_C_COMPILER_ID STREQUAL GNU)
  add_library(asan_globals OBJECT harness/asan_globals.c)
  target_compile_options(asan_globals PRIVATE -O2)
  target_compile_definitions(asan_globals PRIVATE _GNU_SOURCE)
  set(filter $<TARGET_OBJECTS:asan_globals> -Wl,--wrap=__asan_register_globals,--wrap=__asan_unregister_globals)
  target_link_libraries(flags INTERFACE "$<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:${filter}>")
  unset(filter)
  add_executable(overflow_global harness/overflow_global.c)
  target_link_libraries(overflow_global PRIVATE flags)
  set_target_properties(overflow_global PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  add_test(NAME harness_globals COMMAND overflow_global)
  set_tests_properties(harness_globals PROPERTIES LABELS "harness;core;brokerless" PASS_REGULAR_EXPRESSION global-buffer-overflow)
  add_executable(leak_beside_global harness/leak_beside_global.c)
  target_link_libraries(leak_beside_global PRIVATE flags)
  set_target_properties(leak_beside_global PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  add_test(NAME harness_leaks COMMAND leak_beside_global)
  set_tests_properties(harness_leaks PROPERTIES LABELS "harness;core;brokerless"
    PASS_REGULAR_EXPRESSION "SUMMARY: AddressSanitizer: [1-8]000 byte\\(s\\) leaked")
endif()

if(CMOCKA_FOUND)
  add_subdirectory(unit)
endif()
add_subdirectory(fuzz)

set(environment RMQ_BIN=${CMAKE_BINARY_DIR}/bin RMQ_MAN=${CMAKE_BINARY_DIR}/man
  RMQ_BUILT_TESTS=${CMAKE_BINARY_DIR}/tests)

file(GLOB lints CONFIGURE_DEPENDS lint/*.sh)
foreach(script IN LISTS lints)
  get_filename_component(name ${script} NAME_WE)
  add_test(NAME lint_${name} COMMAND sh ${script} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(lint_${name} PROPERTIES LABELS "lint;core;brokerless" TIMEOUT 600
    SKIP_RETURN_CODE 77 ENVIRONMENT "${environment}")
endforeach()
set_tests_properties(lint_scripts lint_reconfigure PROPERTIES LABELS "lint;slow" TIMEOUT 2400)

if(NOT BATS)
  return()
endif()
add_executable(random_calls faults/random_calls.c)
target_link_libraries(random_calls PRIVATE flags rmq)
set_target_properties(random_calls PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

# The cases of a file that have the same tags are one test: FOLDER_FILE, and the tags after dots.
function(add_bats_test file file_tags test_tags)
  set(tags ${file_tags} ${test_tags})
  string(REGEX MATCH "([^/]+)/([^/]+)\\.bats$" _ ${file})
  set(labels ${CMAKE_MATCH_1})
  set(stem ${CMAKE_MATCH_1}_${CMAKE_MATCH_2})
  set(name ${stem})
  foreach(tag core slow harm soak weekly timing)
    if(tag IN_LIST tags)
      string(APPEND name .${tag})
      list(APPEND filter ${tag})
    else()
      list(APPEND filter !${tag})
    endif()
  endforeach()
  if(oldbroker IN_LIST tags AND NOT soak IN_LIST tags)
    set(oldbroker_tests ${oldbroker_tests} ${name} PARENT_SCOPE)
  endif()
  if(TEST ${name})
    return()
  endif()
  list(JOIN filter , filter)
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness/run-bats ${name} ${file} ${filter})

  # A higher cost starts sooner, so that no long test runs alone at the end.
  file(SIZE ${file} cost)
  set(limit 2400)
  if(soak IN_LIST tags)
    list(APPEND labels soak)
  elseif(slow IN_LIST tags OR harm IN_LIST tags)
    list(APPEND labels slow)
    math(EXPR cost "${cost} + 100000")
  elseif(core IN_LIST tags)
    list(APPEND labels core)
    set(limit 600)
  else()
    list(APPEND labels wide)
    set(limit 600)
  endif()
  if(weekly IN_LIST tags)
    list(APPEND labels weekly)
  endif()
  if(harm IN_LIST tags)
    list(APPEND labels harm)
    math(EXPR cost "${cost} + 100000")
    set_tests_properties(${name} PROPERTIES RESOURCE_GROUPS brokers:1)
  elseif(stem MATCHES "_cluster$")
    set(cost 300000)
    set_tests_properties(${name} PROPERTIES RESOURCE_LOCK cluster PROCESSORS 5) # three nodes and their clients
  else()
    set_tests_properties(${name} PROPERTIES RESOURCE_LOCK ${stem}) # its groups share names of users
  endif()
  set_tests_properties(${name} PROPERTIES LABELS "${labels}" COST ${cost} TIMEOUT ${limit} ENVIRONMENT "${environment}")
endfunction()

file(GLOB scenarios CONFIGURE_DEPENDS */*.bats)
foreach(file IN LISTS scenarios)
  file(READ ${file} text)
  string(REGEX MATCHALL "\n(# bats (file|test)_tags=[a-z,]*|@test)" marks "${text}")
  set(file_tags "")
  foreach(mark IN LISTS marks)
    if(mark MATCHES "(file_tags|test_tags)=(.*)")
      string(REPLACE , ";" ${CMAKE_MATCH_1} "${CMAKE_MATCH_2}")
    else()
      add_bats_test(${file} "${file_tags}" "${test_tags}")
      set(test_tags "")
    endif()
  endforeach()
endforeach()
# This tag forms no tests of its own, so harness/run-bats picks its cases.
list(REMOVE_DUPLICATES oldbroker_tests)
set_property(TEST ${oldbroker_tests} APPEND PROPERTY LABELS oldbroker)
set_tests_properties(tools_guarantees.core tools_interop.core PROPERTIES COST 50000) # the longest of their tier
# Each has a hundred cells with time limits, which the broker misses beside the starts of other brokers. They run first,
# so that no other test has to end before them.
set_tests_properties(links_table.slow.harm.weekly tools_worker_contract.slow.weekly
  PROPERTIES RUN_SERIAL ON COST 400000)
set_tests_properties(conservation_compare.slow.weekly conservation_conservation.slow PROPERTIES COST 150000)
# These take minutes, although their files are small.
set_tests_properties(compat_compat.slow endings_table.slow faults_memory.slow tools_static.slow.weekly lint_scripts
  PROPERTIES COST 140000)
set_tests_properties(healthy_days.slow tools_scan.slow tools_worker_stall.slow topologies_topologies.slow.weekly
  conservation_progress.slow tools_memory_peaks.slow.weekly tools_worker_progress.slow faults_no_confirm.slow
  PROPERTIES COST 110000)
# These are the longest on RabbitMQ 4.3, and are skipped before it.
set_tests_properties(faults_exhausted faults_exhausted_held PROPERTIES COST 250000)
set_tests_properties(hostile_hostile.slow PROPERTIES PROCESSORS 5) # it plays many scenes at once
set_tests_properties(sweep_calls.slow.weekly PROPERTIES COST 110000 PROCESSORS 2) # it plays several cells at once
set_tests_properties(sweep_calls.soak PROPERTIES COST 200000 PROCESSORS 5 TIMEOUT 7200)

add_test(NAME soak_fuzz COMMAND ${PROJECT_SOURCE_DIR}/scripts/fuzz 600)
add_test(NAME soak_planted COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/planted/run)
set_tests_properties(soak_fuzz soak_planted PROPERTIES LABELS soak TIMEOUT 3600 PROCESSORS 2 COST 100000)

# Cases with short time limits run after all other tests, whose load would use up those limits. They mostly wait, so a
# few run at once.
get_directory_property(others TESTS)
get_directory_property(folders SUBDIRECTORIES)
foreach(folder IN LISTS folders)
  get_directory_property(names DIRECTORY ${folder} TESTS)
  list(APPEND others ${names})
endforeach()
set(timing ${others})
list(FILTER timing INCLUDE REGEX "[.]timing$")
list(REMOVE_ITEM others ${timing})
set_tests_properties(${timing} PROPERTIES DEPENDS "${others}" PROCESSORS 2)
set_property(TEST ${timing} APPEND PROPERTY RESOURCE_GROUPS timing:1) # harness/brokers.json has four of them
