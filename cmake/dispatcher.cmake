# The program `rmq`, which contains all others and never gets PROGRAM_PREFIX.  Its target is `dispatcher`: `rmq` is the
# library.  Include this after everything that adds a tool or an entry of the bundle.

set(LICENSES "" CACHE PATH "A folder with the licenses of statically linked libraries, for `rmq unpack`")

file(RELATIVE_PATH bindir_to_mandir ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_MANDIR})
set_property(SOURCE cmd/common/tool/installed.c PROPERTY COMPILE_DEFINITIONS
  INSTALLED_BINDIR="${CMAKE_INSTALL_FULL_BINDIR}" BINDIR_TO_MANDIR="${bindir_to_mandir}")
target_compile_definitions(cmd_bundle PRIVATE BUNDLE_PROGRAM="${CMAKE_INSTALL_BINDIR}/rmq")

if(MANPAGES)
  add_page(rmq.1 rmq)
endif()

file(GLOB pages RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS docs/*.md docs/reference/*.md)
list(REMOVE_ITEM pages docs/README.md)  # the list of pages is no help topic
foreach(page IN LISTS pages ITEMS LICENSE)
  bundle(f ${CMAKE_INSTALL_DOCDIR}/${page} ${PROJECT_SOURCE_DIR}/${page})
endforeach()
if(LICENSES)
  file(GLOB licenses RELATIVE ${LICENSES} ${LICENSES}/*)
  foreach(license IN LISTS licenses)
    bundle(f ${CMAKE_INSTALL_DOCDIR}/licenses/${license} ${LICENSES}/${license})
  endforeach()
endif()

set(generated ${CMAKE_BINARY_DIR}/generated)
get_property(entries GLOBAL PROPERTY BUNDLE)
get_property(sources GLOBAL PROPERTY BUNDLE_SOURCES)
file(GENERATE OUTPUT ${generated}/bundle.list CONTENT "${entries}")
add_custom_command(OUTPUT ${generated}/bundle_data.c VERBATIM
  DEPENDS ${generated}/bundle.list ${sources} cmake/bundle.cmake
  COMMAND ${CMAKE_COMMAND} -DLIST=${generated}/bundle.list -DOUTPUT=${generated}/bundle_data.c
    -P ${PROJECT_SOURCE_DIR}/cmake/bundle.cmake)

# programs.h declares each renamed main(), and lists them for cmd/rmq.c.
get_property(tools GLOBAL PROPERTY TOOLS)
set(prototypes "")
set(rows "")
add_executable(dispatcher cmd/rmq.c ${generated}/bundle_data.c)
foreach(tool IN LISTS tools)
  string(REPLACE - _ source ${tool})
  string(APPEND prototypes "int main_${source}(int argc, char *argv[]);\n")
  string(APPEND rows " { \"${tool}\", main_${source} },")
  add_library(main_${source} OBJECT cmd/${source}.c)
  target_compile_definitions(main_${source} PRIVATE main=main_${source})
  target_compile_options(main_${source} PRIVATE -include ${generated}/programs.h)
  target_include_directories(main_${source} PRIVATE ${includes_cmd})
  target_link_libraries(main_${source} PRIVATE flags cmd_tool)
  set_target_properties(main_${source} PROPERTIES EXPORT_COMPILE_COMMANDS OFF C_CLANG_TIDY "")
  target_link_libraries(dispatcher PRIVATE main_${source})
endforeach()
file(GENERATE OUTPUT ${generated}/programs.h CONTENT "#pragma once\n${prototypes}#define PROGRAM_MAINS${rows}\n")

target_include_directories(dispatcher PRIVATE ${includes_cmd} ${generated})
target_link_libraries(dispatcher PRIVATE flags cmd_bundle cmd_complete engines rmq)
set_target_properties(dispatcher PROPERTIES OUTPUT_NAME rmq RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
install(TARGETS dispatcher DESTINATION ${CMAKE_INSTALL_BINDIR})
set_property(GLOBAL APPEND PROPERTY TOOLS dispatcher)

if(STATIC)
  target_sources(dispatcher PRIVATE cmd/static/wrappers.c)
  target_link_options(dispatcher PRIVATE -Wl,--wrap=getaddrinfo,--wrap=dlopen,--wrap=X509_get_default_cert_file)
endif()
