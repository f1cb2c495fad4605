# The Python package under pytest: each file is a test in every environment of its folder.
if(NOT TARGET starling_python OR NOT TARGET starling OR STARLING_SANITIZE)
  return()  # an interpreter without the sanitizers cannot load the module
endif()

set(package ${PROJECT_BINARY_DIR}/python)
set(variables PYTHONPATH=${package} STARLING_PROGRAM=$<TARGET_FILE:starling>
  OPENBLAS_CORETYPE=HASWELL STARLING_TEST_DATA=${STARLING_TEST_DATA}
  PYTHONDONTWRITEBYTECODE=)  # uv compiles nothing: the first import does, for all later ones

set(python_debian /usr/bin/python3)
set(group_debian python)
set(group_newest "")
set(group_pytorch pytorch)
set(group_programs programs)
foreach(environment IN ITEMS newest pytorch programs)
  set(python_${environment} ${PROJECT_SOURCE_DIR}/build/environments/${environment}/bin/python)
  set(name "python (${environment}): the newest releases are installed")
  starling_script_test(${name} ${PROJECT_SOURCE_DIR}/deploy/environment.sh
    ${CMAKE_CURRENT_SOURCE_DIR}/requirements/${environment}.txt TIMEOUT 1200)
  set_tests_properties(${name} PROPERTIES
    FIXTURES_SETUP ${environment} LABELS "${group_${environment}}" COST 1000)  # early
endforeach()

# python_test(ENVIRONMENT NAME ARGUMENT…). Exit status 5 is pytest's for a file that it skipped.
function(python_test environment name)
  set(name "python (${environment}): ${name}")
  add_test(NAME ${name} COMMAND ${python_${environment}} ${ARGN})
  set_tests_properties(${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 5
    LABELS "${group_${environment}}" FIXTURES_REQUIRED ${environment} ENVIRONMENT "${variables}")
endfunction()

# python_folder(FOLDER ENVIRONMENT…)
function(python_folder folder)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${folder}/*_test.py)
  foreach(environment IN LISTS ARGN)
    foreach(file IN LISTS files)
      python_test(${environment} ${file} -m pytest ${CMAKE_CURRENT_SOURCE_DIR}/${file})
    endforeach()
  endforeach()
endfunction()

python_folder(numpy newest debian)
set_tests_properties("python (newest): numpy/gymnasium_test.py" PROPERTIES LABELS slow)
python_folder(flower newest)
python_folder(torch pytorch debian)
python_folder(extras pytorch)
if(STARLING_ONNX)
  python_folder(programs programs)
endif()

python_test(debian "the notebook runs" -m nbconvert --execute --to html
  --output-dir ${PROJECT_BINARY_DIR}/notebook ${PROJECT_SOURCE_DIR}/examples/python/rules.ipynb)

if(STARLING_OPTIMISED)
  set(wheels ${PROJECT_BINARY_DIR}/wheel)
  add_test(NAME "python (wheel): the wheel is made" COMMAND sh -c [[rm -rf "$2" && "$0" "$@"]]
    ${PROJECT_SOURCE_DIR}/deploy/python/make_wheel.py ${PROJECT_BINARY_DIR} ${wheels})
  set_tests_properties("python (wheel): the wheel is made" PROPERTIES
    FIXTURES_SETUP wheel LABELS wheel TIMEOUT 900)
  foreach(file IN ITEMS source_test.py wheel_test.py)
    add_test(NAME "python (wheel): ${file}"
      COMMAND ${python_newest} -m pytest --verbose ${CMAKE_CURRENT_SOURCE_DIR}/wheel/${file})
    set_tests_properties("python (wheel): ${file}" PROPERTIES LABELS wheel TIMEOUT 3000
      FIXTURES_REQUIRED "newest;wheel" ENVIRONMENT STARLING_WHEELS=${wheels}
      SKIP_REGULAR_EXPRESSION "= [0-9]+ passed, [0-9]+ skipped")  # such as a version of Python
  endforeach()
endif()
