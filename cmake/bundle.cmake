# cmake -DLIST=FILE -DOUTPUT=FILE -P bundle.cmake: writes bundle_data, which cmd/bundle/bundle.h describes.
# LIST holds a CMake list with three items for each entry: its kind, its path, and its source file or link target.

file(READ ${LIST} entries)
file(WRITE ${OUTPUT} "#include \"bundle/bundle.h\"\nconst char bundle_data[] =\n")
while(entries)
  list(POP_FRONT entries kind path source)
  if(kind STREQUAL "f")
    file(READ ${source} text HEX)
    string(REGEX REPLACE "(..)" "\\\\x\\1" text "${text}")
  else()
    set(text ${source})
  endif()
  file(APPEND ${OUTPUT} "\"${kind}${path}\\0\" \"${text}\\0\"\n")
endwhile()
file(APPEND ${OUTPUT} ";\n")
