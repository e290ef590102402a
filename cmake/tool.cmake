# add_tool(NAME ROOM ROOM [ALIASES NAME...]): a program out of cmd/NAME.c and an engine's room, with
# its other names and its manual page.  In every name "_" stands for "-" as well.
# The build tree has all names without the prefix too, in bin/.

set(PROGRAM_PREFIX "" CACHE STRING "Put this before each installed name")
# With a prefix: links under the plain names too, in LIBEXECDIR/rmq-tools for who puts that on the PATH,
# and in BINDIR those that no package of Debian has.
option(PLAIN_NAMES "Install the names without the prefix beside those with it" OFF)
set(GREEDY_NAMES send receive worker move queue exchange spool expect fleet)
option(MANPAGES "Make manual pages; runs the programs just built" ON)
if(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
  set(CANNOT_RUN ON)
endif()
if(MANPAGES AND CANNOT_RUN)
  message(STATUS "no emulator for ${CMAKE_SYSTEM_PROCESSOR}: no manual pages")
  set(MANPAGES OFF)
endif()

# Debian's amqp-tools has these; nothing of ours may take their place.
set(FOREIGN_NAMES amqp-publish amqp-consume amqp-get amqp-declare-queue amqp-delete-queue)

set_property(GLOBAL PROPERTY TOOLS)
set_property(GLOBAL PROPERTY TOOL_NAMES)
set_property(GLOBAL PROPERTY PLAIN_TOOL_NAMES)

# Sets `out` to the names and their twins with "_".
function(all_names out)
  set(names)
  foreach(name IN LISTS ARGN)
    string(REPLACE - _ twin ${name})
    list(APPEND names ${name} ${twin})
  endforeach()
  list(REMOVE_DUPLICATES names)
  set(${out} ${names} PARENT_SCOPE)
endfunction()

function(refuse_foreign_names)
  foreach(name IN LISTS ARGN)
    if("${PROGRAM_PREFIX}${name}" IN_LIST FOREIGN_NAMES)
      message(FATAL_ERROR "${PROGRAM_PREFIX}${name} belongs to amqp-tools")
    endif()
  endforeach()
endfunction()

# Symbolic links in `dir` under every one of the names, installed in `dest`.
function(install_links dir dest target)
  file(MAKE_DIRECTORY ${dir})
  foreach(link IN LISTS ARGN)
    file(CREATE_LINK ${target} ${dir}/${link} SYMBOLIC)
    install(FILES ${dir}/${link} DESTINATION ${dest})
  endforeach()
endfunction()

function(install_plain_names tool)
  set(folder ${CMAKE_INSTALL_LIBEXECDIR}/rmq-tools)
  file(RELATIVE_PATH up /${folder} /${CMAKE_INSTALL_BINDIR})
  install_links(${CMAKE_BINARY_DIR}/plain ${folder} ${up}/${PROGRAM_PREFIX}${tool} ${ARGV})
  list(REMOVE_ITEM ARGV ${GREEDY_NAMES})
  set_property(GLOBAL APPEND PROPERTY PLAIN_TOOL_NAMES ${ARGV})
  install_links(${CMAKE_BINARY_DIR}/plain-bin ${CMAKE_INSTALL_BINDIR} ${PROGRAM_PREFIX}${tool} ${ARGV})
  if(MANPAGES)
    list(TRANSFORM ARGV APPEND .1)
    install_links(${CMAKE_BINARY_DIR}/plain-man ${CMAKE_INSTALL_MANDIR}/man1 ${PROGRAM_PREFIX}${tool}.1 ${ARGV})
  endif()
endfunction()

function(add_tool tool)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" ROOM ALIASES)
  all_names(names ${tool} ${arg_ALIASES})
  list(REMOVE_ITEM names ${tool})
  refuse_foreign_names(${tool} ${names})
  string(REPLACE - _ source ${tool})

  set(bin ${CMAKE_BINARY_DIR}/bin)
  add_executable(${tool} cmd/${source}.c)
  target_include_directories(${tool} PRIVATE cmd)
  target_link_libraries(${tool} PRIVATE flags cmd_${arg_ROOM} rmq)
  set_target_properties(${tool} PROPERTIES
    OUTPUT_NAME ${PROGRAM_PREFIX}${tool} RUNTIME_OUTPUT_DIRECTORY ${bin})
  install(TARGETS ${tool} DESTINATION ${CMAKE_INSTALL_BINDIR})

  set(links ${names})
  list(TRANSFORM links PREPEND "${PROGRAM_PREFIX}")
  install_links(${bin} ${CMAKE_INSTALL_BINDIR} ${PROGRAM_PREFIX}${tool} ${links})
  if(PROGRAM_PREFIX)
    foreach(name IN ITEMS ${tool} ${names})
      file(CREATE_LINK ${PROGRAM_PREFIX}${tool} ${bin}/${name} SYMBOLIC)
    endforeach()
  endif()
  if(PROGRAM_PREFIX AND PLAIN_NAMES)
    install_plain_names(${tool} ${names})
  endif()
  set_property(GLOBAL APPEND PROPERTY TOOLS ${tool})
  set_property(GLOBAL APPEND PROPERTY TOOL_NAMES ${PROGRAM_PREFIX}${tool} ${links})

  if(MANPAGES)
    add_page(${tool} ${tool} ${PROGRAM_PREFIX}${tool} ${links})
  endif()
endfunction()

# The manual: prose from man/TOOL.1.in, @OPTIONS@ from the program itself, which `target` builds.
# It is installed as `name`, with links under the further names.
function(add_page tool target name)
  set(dir ${CMAKE_BINARY_DIR}/man)
  set(page ${dir}/${name}.1)
  set(prose ${PROJECT_SOURCE_DIR}/man/${tool}.1.in)
  set(script ${PROJECT_SOURCE_DIR}/cmake/page.cmake)
  file(MAKE_DIRECTORY ${dir})
  add_custom_command(OUTPUT ${page}
    COMMAND ${target} --help=mdoc > ${page}.options
    COMMAND ${CMAKE_COMMAND} -DIN=${prose} -DOUT=${page} -DPREFIX=${PROGRAM_PREFIX}
      -DOPTIONS=${page}.options -P ${script}
    DEPENDS ${target} ${prose} ${script} VERBATIM)
  add_custom_target(${tool}-page ALL DEPENDS ${page})
  install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
  list(TRANSFORM ARGN APPEND .1)
  install_links(${dir} ${CMAKE_INSTALL_MANDIR}/man1 ${name}.1 ${ARGN})
endfunction()

# Pages that belong to no single program.
function(install_shared_pages)
  set(PREFIX ${PROGRAM_PREFIX})
  set(SHORT_NAMES "")
  if(PROGRAM_PREFIX AND PLAIN_NAMES)
    set(plain ${CMAKE_INSTALL_FULL_LIBEXECDIR}/rmq-tools)
    file(READ man/short-names.in note)
    string(STRIP "${note}" note)
    string(CONFIGURE "\n${note}" SHORT_NAMES @ONLY)
  endif()
  foreach(page IN LISTS ARGN)
    configure_file(man/${page}.in ${CMAKE_BINARY_DIR}/man/${page} @ONLY)
    string(REGEX MATCH [57]$ section ${page})
    install(FILES ${CMAKE_BINARY_DIR}/man/${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man${section})
  endforeach()
endfunction()

# Target `html`: all pages for a browser, in html/ of the build, if mandoc is there.
function(add_html)
  find_program(MANDOC mandoc)
  get_property(tools GLOBAL PROPERTY TOOLS)
  list(TRANSFORM tools APPEND -page OUTPUT_VARIABLE pages)
  if(NOT MANPAGES OR NOT MANDOC)
    return()
  endif()
  add_custom_target(html
    COMMAND ${CMAKE_COMMAND} -DMANDOC=${MANDOC} -DMAN=${CMAKE_BINARY_DIR}/man -DOUT=${CMAKE_BINARY_DIR}/html
      -DSTYLE=${PROJECT_SOURCE_DIR}/man/manual.css -P ${PROJECT_SOURCE_DIR}/cmake/html.cmake
    VERBATIM)
  add_dependencies(html ${pages})
endfunction()

# bash and fish look for a file by the command's name, zsh reads the names in the file.
function(install_completions)
  get_property(names GLOBAL PROPERTY TOOL_NAMES)
  get_property(plain GLOBAL PROPERTY PLAIN_TOOL_NAMES)
  list(APPEND names ${plain})
  list(JOIN names " " NAMES)
  set(dir ${CMAKE_BINARY_DIR}/completions)
  configure_file(completions/rmq-tools.bash.in ${dir}/rmq-tools @ONLY)
  configure_file(completions/_rmq-tools.in ${dir}/_rmq-tools @ONLY)
  set(bash ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
  install(FILES ${dir}/rmq-tools DESTINATION ${bash})
  install_links(${dir} ${bash} rmq-tools ${names})
  install(FILES ${dir}/_rmq-tools DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions)
  configure_file(completions/rmq-tools.fish.in ${dir}/rmq-tools.fish @ONLY)
  set(fish ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
  install(FILES ${dir}/rmq-tools.fish DESTINATION ${fish})
  list(TRANSFORM names APPEND .fish)
  install_links(${dir} ${fish} rmq-tools.fish ${names})
endfunction()

if(CMAKE_SYSTEM_NAME STREQUAL Linux)
  option(UNITS "Install units for systemd" ON)
endif()

function(install_units)
  if(NOT UNITS)
    return()
  endif()
  list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/)
  file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/packaging) # or it would belong to root
  install(CODE "set(UNIT_TEMPLATES \"${ARGN}\")
    set(UNIT_SCRATCH \"${CMAKE_BINARY_DIR}/packaging\")
    set(BINDIR \"${CMAKE_INSTALL_BINDIR}\")
    set(PREFIX \"${PROGRAM_PREFIX}\")")
  install(SCRIPT cmake/units.cmake)
endfunction()
