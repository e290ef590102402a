# The program `rmq`, which never gets PROGRAM_PREFIX.  Its target is `dispatcher`: `rmq` is the library.

file(RELATIVE_PATH bindir_to_mandir ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_MANDIR})
set_property(SOURCE cmd/tool/installed.c PROPERTY COMPILE_DEFINITIONS
  INSTALLED_BINDIR="${CMAKE_INSTALL_FULL_BINDIR}" BINDIR_TO_MANDIR="${bindir_to_mandir}")

add_executable(dispatcher cmd/rmq.c)
target_include_directories(dispatcher PRIVATE cmd)
target_link_libraries(dispatcher PRIVATE flags cmd_tool)
set_target_properties(dispatcher PROPERTIES OUTPUT_NAME rmq RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
install(TARGETS dispatcher DESTINATION ${CMAKE_INSTALL_BINDIR})
set_property(GLOBAL APPEND PROPERTY TOOLS rmq)
set_property(GLOBAL APPEND PROPERTY TOOL_NAMES rmq)

if(MANPAGES)
  add_page(rmq.1 rmq)
endif()
