# A test is found by being there: unit/test_*.c and fuzz/fuzz_*.c without a broker,
# lint/*.sh of sources and pages, and */*.bats with a broker.  Its folder is its
# label; those that harm a broker share two of their own, one test at a time on each.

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

if(CMOCKA_FOUND)
  add_subdirectory(unit)
endif()
add_subdirectory(fuzz)

set(environment RMQ_BIN=${CMAKE_BINARY_DIR}/bin RMQ_MAN=${CMAKE_BINARY_DIR}/man)

file(GLOB lints CONFIGURE_DEPENDS lint/*.sh)
foreach(script IN LISTS lints)
  get_filename_component(name ${script} NAME_WE)
  add_test(NAME lint_${name} COMMAND sh ${script} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(lint_${name} PROPERTIES LABELS lint TIMEOUT 600
    SKIP_RETURN_CODE 77 ENVIRONMENT "${environment}")
endforeach()

if(NOT BATS)
  return()
endif()
add_executable(random_calls faults/random_calls.c)
target_link_libraries(random_calls PRIVATE flags rmq)
set_target_properties(random_calls PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

file(GLOB scenarios CONFIGURE_DEPENDS */*.bats)
set(harmed 0)
foreach(file IN LISTS scenarios)
  get_filename_component(name ${file} NAME_WE)
  get_filename_component(folder ${file} DIRECTORY)
  get_filename_component(label ${folder} NAME)
  set(limit 600)
  if(label MATCHES "faults|conservation")
    set(limit 1800) # scripts/test --soak kills for a long time
  endif()
  add_test(NAME ${label}_${name} COMMAND ${BATS} --print-output-on-failure ${file})
  set_tests_properties(${label}_${name} PROPERTIES LABELS ${label} TIMEOUT ${limit}
    ENVIRONMENT "${environment}")
  # What harms a broker harms all who use it, an alarm for instance.
  file(STRINGS ${file} harm REGEX
    "set_vm_memory_high_watermark|set_disk_free_limit|application:set_env|be_impatient|need_control.* (kill|stop|start)|can kill")
  if(harm)
    math(EXPR harmed "1 - ${harmed}")
    set_tests_properties(${label}_${name} PROPERTIES LABELS "${label};harm" RESOURCE_LOCK harmed_${harmed}
      COST 1000 # they run in series, so they start first
      ENVIRONMENT "${environment};RMQ_TEST_HARMS=${harmed}")
  endif()
endforeach()
set_tests_properties(faults_memory tools_cost PROPERTIES RESOURCE_LOCK plain_build)
set_tests_properties(faults_cluster conservation_cluster PROPERTIES RESOURCE_LOCK cluster COST 500)
set_property(TEST tools_smoke APPEND PROPERTY LABELS smoke) # scripts/test --quick
