# The management plugin's HTTP API, for the listings, `sandbox` and unacknowledged counts.
#
# Only libcurl's headers are used here.  The library and its many dependencies are loaded when a request needs
# them, since linking them would multiply the start time of every other command.

option(MANAGEMENT "Use the management API, if libcurl is found" ON)
if(APPLE)
  set(soname libcurl.4.dylib)
else()
  set(soname libcurl.so.4)
endif()
set(LIBCURL_FILE ${soname} CACHE STRING "The name or path by which libcurl is loaded")

pkg_check_modules(LIBCURL libcurl>=7.61)
if(MANAGEMENT AND LIBCURL_FOUND AND NOT STATIC)
  target_compile_definitions(cmd_management PRIVATE LIBCURL_FILE="${LIBCURL_FILE}")
  target_include_directories(cmd_management SYSTEM PRIVATE ${LIBCURL_INCLUDE_DIRS})
  target_link_libraries(cmd_management PRIVATE ${CMAKE_DL_LIBS})
else()
  message(STATUS "without libcurl: no `queue list`, `exchange list` or `sandbox`")
endif()
