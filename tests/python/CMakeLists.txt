# The Python package under pytest: each file is a test. ../environments.cmake has their libraries.
if(NOT TARGET starling_python OR NOT TARGET starling OR STARLING_SANITIZE)
  return()  # an interpreter without the sanitizers cannot load the module
endif()

set(package ${PROJECT_BINARY_DIR}/python)
set(variables PYTHONPATH=${package} STARLING_PROGRAM=$<TARGET_FILE:starling>
  OPENBLAS_CORETYPE=HASWELL STARLING_TEST_DATA=${STARLING_TEST_DATA}
  PYTHONDONTWRITEBYTECODE=)  # uv compiles nothing: the first import does, for all later ones

# python_test(GROUP NAME ARGUMENT…). Exit status 5 is pytest's for a file that it skipped.
function(python_test group name)
  add_test(NAME "python: ${name}" COMMAND env python3 ${ARGN})
  set_tests_properties("python: ${name}" PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 5
    LABELS "${group}" ENVIRONMENT "${variables}")
endfunction()

# python_folder(FOLDER GROUP)
function(python_folder folder group)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${folder}/*_test.py)
  foreach(file IN LISTS files)
    python_test("${group}" ${file} -m pytest ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  endforeach()
endfunction()

python_folder(numpy "")
set_tests_properties("python: numpy/gymnasium_test.py" PROPERTIES LABELS slow)
python_folder(flower "")
python_folder(torch python)
python_folder(extras pytorch)
if(STARLING_ONNX)
  python_folder(programs programs)
endif()
if(STARLING_DEVICES)
  python_folder(devices devices)
endif()

python_test(python "the notebook runs" -m nbconvert --execute --to html
  --output-dir ${PROJECT_BINARY_DIR}/notebook ${PROJECT_SOURCE_DIR}/examples/python/rules.ipynb)

if(STARLING_OPTIMISED)
  set(wheels ${PROJECT_BINARY_DIR}/wheel)
  add_test(NAME "wheel: the wheel is made" COMMAND sh -c [[rm -rf "$2" && "$0" "$@"]]
    ${PROJECT_SOURCE_DIR}/deploy/python/make_wheel.py ${PROJECT_BINARY_DIR} ${wheels})
  set_tests_properties("wheel: the wheel is made" PROPERTIES
    FIXTURES_SETUP wheel LABELS wheel TIMEOUT 900)
  foreach(file IN ITEMS source_test.py wheel_test.py)
    add_test(NAME "wheel: ${file}"
      COMMAND env python3 -m pytest --verbose ${CMAKE_CURRENT_SOURCE_DIR}/wheel/${file})
    set_tests_properties("wheel: ${file}" PROPERTIES LABELS wheel TIMEOUT 3000
      FIXTURES_REQUIRED wheel ENVIRONMENT STARLING_WHEELS=${wheels}
      SKIP_REGULAR_EXPRESSION "= [0-9]+ passed, [0-9]+ skipped")  # such as a version of Python
  endforeach()
endif()
