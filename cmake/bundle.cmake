# cmake -DLIST=FILE -DOUTPUT=FILE -P bundle.cmake: writes bundle_data, which cmd/bundle/bundle.h describes.
# LIST holds a CMake list with three items for each entry: its kind, its path, and its source file or link target.

function(append_text text)
  string(HEX "${text}" hex)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
  file(APPEND ${OUTPUT} "${bytes}0,\n")
endfunction()

file(READ ${LIST} entries)
file(WRITE ${OUTPUT} "#include \"bundle/bundle.h\"\nconst unsigned char bundle_data[] = {\n")
while(entries)
  list(POP_FRONT entries kind path source)
  append_text(${kind}${path})
  if(kind STREQUAL "f")
    file(SHA256 ${source} hash) # for ccache, which does not look at embedded files
    file(APPEND ${OUTPUT} "#embed \"${source}\" suffix(,)\n0, /* ${hash} */\n")
  else()
    append_text(${source})
  endif()
endwhile()
file(APPEND ${OUTPUT} "0 };\n")
