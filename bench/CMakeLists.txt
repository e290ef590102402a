# What bench/run measures the programs against, and with.  Built only when it is
# asked for, and the programs with it: cmake --build build/release --target bench

set(PEERS blast feed drain oneshot spawn tick answer timed delay latency)

add_library(bench-wire STATIC wire.c pump.c)
target_link_libraries(bench-wire PRIVATE flags)
get_property(tools GLOBAL PROPERTY TOOLS)
add_custom_target(bench DEPENDS ${tools})
foreach(peer IN LISTS PEERS)
  add_executable(bench-${peer} ${peer}.c)
  target_link_libraries(bench-${peer} PRIVATE flags bench-wire ${BSD})
  set_target_properties(bench-${peer} PROPERTIES
    OUTPUT_NAME ${peer} RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bench)
  add_dependencies(bench bench-${peer})
endforeach()
