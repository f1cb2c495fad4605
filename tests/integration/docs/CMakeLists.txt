starling_script_test("docs: the index and the site's navigation list every page" index_test.py)
if(TARGET starling)
  starling_script_test("docs: the tutorial runs" tutorial_test.py $<TARGET_FILE:starling>)
endif()

set(npm ${PROJECT_BINARY_DIR}/npm-docs)
add_test(NAME "docs: npm installs a browser driver"
  COMMAND npm install --ignore-scripts --no-audit --no-fund --prefix ${npm} playwright-core@1.66.1)
set_tests_properties("docs: npm installs a browser driver"
  PROPERTIES FIXTURES_SETUP npm_docs LABELS docs TIMEOUT 600)
starling_script_test("docs: the site builds strictly and works in a browser without a network"
  site_test.py ${PROJECT_BINARY_DIR}/site-test ${npm}/node_modules GROUP docs TIMEOUT 900)
set_tests_properties("docs: the site builds strictly and works in a browser without a network"
  PROPERTIES FIXTURES_REQUIRED npm_docs)
