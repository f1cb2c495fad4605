# What cpack runs for each kind of package: beside them go a bill of materials and a line for each
# file in SHA256SUMS. The packages themselves are not there yet, but where CPACK_PACKAGE_FILES says.
set(folder ${CPACK_PACKAGE_DIRECTORY})
set(bill ${folder}/${CPACK_PACKAGE_NAME}-${CPACK_PACKAGE_VERSION}.cdx.json)
find_program(PYTHON3 python3 REQUIRED)
execute_process(COMMAND_ERROR_IS_FATAL ANY
  COMMAND ${PYTHON3} -B ${CMAKE_CURRENT_LIST_DIR}/bill_of_materials.py
    ${CPACK_PACKAGE_NAME} ${CPACK_PACKAGE_VERSION} ${CPACK_STARLING_BUILD}
  OUTPUT_FILE ${bill})
set(sums "")
if(EXISTS ${folder}/SHA256SUMS)
  file(STRINGS ${folder}/SHA256SUMS sums)
endif()
foreach(file IN LISTS bill CPACK_PACKAGE_FILES)
  cmake_path(GET file FILENAME name)
  file(SHA256 ${file} sum)
  list(FILTER sums EXCLUDE REGEX "  ${name}$")
  list(APPEND sums "${sum}  ${name}")
endforeach()
list(JOIN sums "\n" lines)
file(WRITE ${folder}/SHA256SUMS "${lines}\n")
