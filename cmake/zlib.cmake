# zlib for --follow, --long and the checksum of --checkpoint.  It is loaded on first use, so that no other run pays for
# it at its start; only a static program links it.

find_package(ZLIB REQUIRED)
target_include_directories(cmd_tool SYSTEM PUBLIC ${ZLIB_INCLUDE_DIRS})
if(STATIC)
  find_library(ZLIB_ARCHIVE libz.a REQUIRED)
  target_link_libraries(cmd_tool PRIVATE ${ZLIB_ARCHIVE})
else()
  # The full path is for systems where the loader does not find it by its usual name, such as Nix and the BSDs.
  target_compile_definitions(cmd_tool PRIVATE ZLIB_PATH="$<TARGET_FILE:ZLIB::ZLIB>"
    ZLIB_NAME="$<IF:$<PLATFORM_ID:Darwin>,libz.1.dylib,libz.so.1>")
  target_link_libraries(cmd_tool PRIVATE ${CMAKE_DL_LIBS})
endif()
