set(program $<TARGET_FILE:starling>)
set(tools ${PROJECT_BINARY_DIR}/../clusters)
starling_script_test("clusters: Kubernetes and the images are made"
  set_up.sh ${PROJECT_BINARY_DIR} ${tools} GROUP clusters TIMEOUT 1500)
starling_script_test("clusters: Slurm"
  engines.py slurm ${CMAKE_CURRENT_SOURCE_DIR}/slurm_test.py ${program}
  GROUP clusters TIMEOUT 2400)
starling_script_test("clusters: Kubernetes"
  engines.py kubernetes ${tools} ${CMAKE_CURRENT_SOURCE_DIR}/kubernetes_test.py ${program}
  GROUP clusters TIMEOUT 2400)
starling_script_test("clusters: Prometheus answers the engineer on call"
  on_call_test.py ${program} GROUP clusters SERIAL)
set_tests_properties("clusters: Kubernetes and the images are made"
  PROPERTIES FIXTURES_SETUP container_images)
set_tests_properties("clusters: Kubernetes" PROPERTIES FIXTURES_REQUIRED container_images)
