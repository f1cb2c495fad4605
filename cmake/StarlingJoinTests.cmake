# Writes `unit`, which includes the files in `sources`. Each is in a namespace of its own, so that
# their names may be the same; the headers that they include come first, outside of those.
# If each defines the function `entry`, that becomes entry_of_STEM, and is registered with
# tests/support/entry_points.hpp.
cmake_policy(VERSION 4.4)
cmake_path(GET unit PARENT_PATH folder)
set(includes "")
set(bodies "")
foreach(source IN LISTS sources)
  file(STRINGS ${source} lines REGEX "^#include " ENCODING UTF-8)
  list(TRANSFORM lines REPLACE " +//.*" "")
  list(APPEND includes ${lines})
  # Relative, so that the compile cache serves every clone.
  cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${folder} OUTPUT_VARIABLE path)
  string(MAKE_C_IDENTIFIER "${path}" name)
  string(REGEX REPLACE "^_+" "" name ${name})
  set(body "#include \"${path}\"\n")
  if(entry)
    cmake_path(GET source STEM stem)
    string(CONCAT body "#define ${entry} entry_of_${stem}\n${body}#undef ${entry}\n"
      "#ifndef STARLING_UNREGISTERED_ENTRIES\n"
      "const ::support::entry_point registered_entry(\"${stem}\", entry_of_${stem});\n#endif\n")
    list(APPEND includes "#include \"tests/support/entry_points.hpp\"")
  endif()
  string(APPEND bodies "namespace ${name} {\n${body}}\n")
endforeach()
list(REMOVE_DUPLICATES includes)
list(JOIN includes "\n" includes)
file(WRITE ${unit} "${includes}\n${bodies}")
