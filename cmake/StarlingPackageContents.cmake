# What cpack runs between staging and packing: licences go into each package, the compiler's
# libraries beside the program, and all the program's other libraries into the archive.
find_program(PYTHON3 python3 REQUIRED)
set(bundle ${PYTHON3} -B ${CMAKE_CURRENT_LIST_DIR}/bundle.py)
if(CPACK_GENERATOR STREQUAL DEB)
  file(GLOB folders ${CPACK_TEMPORARY_DIRECTORY}/*/usr/share/doc/*)
  foreach(folder IN LISTS folders)
    execute_process(COMMAND_ERROR_IS_FATAL ANY
      COMMAND ${bundle} package ${CPACK_STARLING_BUILD} ${folder})
  endforeach()
else()
  execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND ${bundle} ${CPACK_STARLING_ARCHIVE}
    ${CPACK_STARLING_BUILD} ${CPACK_TEMPORARY_DIRECTORY}${CPACK_PACKAGING_INSTALL_PREFIX})
endif()
