# The management plugin's HTTP API, for the listings, `sandbox` and unacknowledged counts.
#
# Only libcurl's headers are used here.  The library and its many dependencies are loaded when a request needs
# them, since linking them would multiply the start time of every other command.  The static rmq links the small
# libcurl that scripts/static builds, and has no management API without it.

option(MANAGEMENT "Use the management API, if libcurl is found" ON)
if(APPLE)
  set(soname libcurl.4.dylib)
else()
  set(soname libcurl.so.4)
endif()
set(LIBCURL_FILE ${soname} CACHE STRING "The name or path by which libcurl is loaded")
set(LIBCURL_PREFIX "" CACHE PATH "With STATIC, where the static libcurl is installed")

if(MANAGEMENT AND STATIC AND LIBCURL_PREFIX)
  target_include_directories(cmd_management SYSTEM PRIVATE ${LIBCURL_PREFIX}/include)
  target_link_libraries(cmd_management PRIVATE ${LIBCURL_PREFIX}/lib/libcurl.a ${LIBZ} ${OPENSSL})
  target_compile_definitions(cmd_management PRIVATE LIBCURL_LINKED)
  return()
endif()

pkg_check_modules(LIBCURL libcurl>=7.61)
if(MANAGEMENT AND LIBCURL_FOUND AND NOT STATIC)
  target_compile_definitions(cmd_management PRIVATE LIBCURL_FILE="${LIBCURL_FILE}")
  target_include_directories(cmd_management SYSTEM PRIVATE ${LIBCURL_INCLUDE_DIRS})
  target_link_libraries(cmd_management PRIVATE ${CMAKE_DL_LIBS})
else()
  message(STATUS "without libcurl: no `queue list`, `exchange list` or `sandbox`")
endif()
