# Real processes and sockets.
set(program $<TARGET_FILE:starling>)
set(source ${PROJECT_SOURCE_DIR})
if(TARGET starling)
  starling_script_test("integration: the command line keeps its contract"
    cli_test.py ${program} ${source})
  starling_script_test("integration: events, and the held-out rows of a resumed run"
    events_test.py $<TARGET_FILE:starling>)
  starling_script_test("integration: the same command begins or continues a run"
    continuing_test.py ${program})
  starling_script_test("integration: no command destroys a user's file"
    outputs_test.py ${program} ${source})
  starling_script_test("integration: starling privacy computes epsilon and noise, and shows ledgers"
    privacy_command_test.py ${program} ${source})
  starling_script_test("integration: shells complete words, and mistyped ones are understood"
    words_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: the troubleshooting page quotes real messages"
    troubleshooting_test.py ${program} ${source} -k test_the_program -k test_the_other TIMEOUT 120)
  starling_script_test("integration: a trained model predicts, and is compared with the truth"
    model_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: a saved model keeps its units and figures, and text stays text"
    saved_model_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: a run folder or a checkpoint has all that prediction needs"
    run_folder_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: models as ONNX say the same elsewhere"
    onnx_test.py ${program} ${source} GROUP slow)
  starling_script_test("integration: graphs, sentences and pictures are learned and asked"
    layers_test.py ${program} GROUP slow)
  starling_script_test("integration: a pretrained model is fine-tuned, resumed and exported"
    pretrained_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: a split model survives its hosts, and is joined"
    split_test.py ${program} ${source} TIMEOUT 600)
  starling_script_test("integration: a program that fails is minimised, killed and resumed"
    search/program_test.py ${program} Process TIMEOUT 300)
  starling_script_test("integration: a program is minimised on hosts that come and go"
    search/program_test.py ${program} Hosts GROUP slow)
  starling_script_test("integration: memory is estimated, checked and requested"
    memory_estimate_test.py ${program} TIMEOUT 300 GROUP slow)
  starling_script_test("integration: federated methods work between hosts"
    federated_test.py ${program} GROUP slow)
  starling_script_test("integration: a star pulls ranges and sends compressed models"
    star_test.py ${program} GROUP slow)
  starling_script_test("integration: a mesh aggregates by shards" shards_test.py ${program}
    GROUP slow)
  starling_script_test("integration: a swarm learns while its hosts are killed and started"
    churn_test.py ${program} GROUP soak SERIAL)
  starling_script_test("integration: a run ends in time, and leaves its best model"
    tuning_test.py ${program} TIMEOUT 300)
  starling_script_test("integration: keys are for their owner, and checkpoints for their key"
    keys_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: the port of the metrics answers everybody"
    metrics_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: a server's token is found by its user, and by nobody else"
    tokens_test.py ${program} TIMEOUT 300)
  starling_script_test("integration: nobody but its owner ends a run"
    survival_test.py ${program} ${source})
  starling_script_test("integration: a restart loses no work, and what is too large is named"
    restart_test.py ${program} GROUP slow)
  starling_script_test("integration: hosts are killed and resumed, and their models evaluated"
    main_job_test.py ${program} ${source} ${STARLING_TEST_DATA} GROUP slow)
  starling_script_test("integration: a run directory verifies, and every change to it is found"
    verify_test.py ${program} ${source} GROUP slow)
  starling_script_test("integration: a run's files are encrypted, its data use logged, and expire"
    compliance_test.py ${program} ${source})
  starling_script_test("integration: a rule applies to a matrix in a file"
    aggregate_test.py ${program} ${source} TIMEOUT 300)
  starling_script_test("integration: an attack grid gives the same bytes again"
    attack_test.py ${program} ${source} GROUP slow)
  starling_script_test("integration: a Prometheus server scrapes a swarm"
    prometheus_test.py ${program} ${source}/examples/quickstart.yaml TIMEOUT 300)
  starling_script_test("integration: an actor of each kind fails in a run, a host or a job server"
    supervision/failures_test.py ${program} Programs GROUP slow)
  starling_script_test("integration: actors of a federation fail or hang, and decisions say so"
    supervision/failures_test.py ${program} Federation GROUP slow)
  starling_script_test("integration: servers are short of threads, descriptors, memory and disk"
    supervision/shortages_test.py ${program} GROUP federation TIMEOUT 900)
  if(TARGET starling_python AND NOT STARLING_SANITIZE)
    starling_script_test("integration: Prometheus alerts on the mailbox of a slow aggregator"
      supervision/mailbox_alert_test.py ${PROJECT_BINARY_DIR}/python GROUP slow)
  endif()
  starling_script_test("integration: a swarm that spans processes does what it does in one"
    hosts_test.py ${program} TIMEOUT 900 GROUP slow)
  starling_script_test("integration: hosts are upgraded from 0.5.0, and earlier ones are rejected"
    host_releases_test.py ${program} TIMEOUT 600 GROUP slow)
  starling_script_test(
    "integration: four processes that vote hold one model after each round, or none"
    vote_test.py ${program} TIMEOUT 300 GROUP slow)
  starling_script_test("integration: hosts find out who is there and wait for nobody who is gone"
    membership_test.py ${program} GROUP soak TIMEOUT 900 SERIAL)
  starling_script_test("integration: hosts with nothing set go on without those who are gone"
    absence_test.py ${program} GROUP soak SERIAL)
  starling_script_test("integration: hosts learn from tables of their own, and no row leaves them"
    own_data_test.py ${program} GROUP slow)
  starling_script_test("integration: hosts compare the data that they take for one copy"
    shared_data_test.py ${program} GROUP slow)
  starling_script_test("integration: a private run reveals rows through noisy updates only"
    privacy_test.py ${program} GROUP slow)
  starling_script_test("integration: the canary audit finds too little noise"
    privacy_audit_test.py ${program})
  starling_script_test("integration: what hosts log, export and show is true, also after a ban"
    host_views_test.py ${program} ${source})
  starling_script_test("integration: sites whose tables differ in spelling and format train as one"
    sites_test.py ${program})
  starling_script_test("integration: sites end with one model and a record that verifies"
    one_result_test.py ${program} TIMEOUT 600 GROUP slow)
  if(STARLING_ONNX)
    starling_script_test("integration: starling program gives pooled statistics, or says why not"
      programs/command_test.py ${program} TIMEOUT 300)
    starling_script_test("integration: programs account for every row, and protect few rows"
      programs/no_guess_test.py ${program} TIMEOUT 300)
    starling_script_test("integration: sites map their tables, and small ones sit out"
      programs/different_sites_test.py ${program} TIMEOUT 300)
    starling_script_test("integration: stored models read a table as their release did"
      programs/table_readers_test.py ${program} TIMEOUT 300)
    starling_script_test("programs: results equal statsmodels, R, scikit-learn and XGBoost"
      programs/oracle_test.py ${program} GROUP programs)
    starling_script_test("integration: sites approve a federated program and run it as hosts"
      program_hosts_test.py ${program} Hosts TIMEOUT 300 GROUP slow)
    starling_script_test("programs: five hosts match the pooled results of a clinical study"
      program_hosts_test.py ${program} Rotterdam GROUP programs TIMEOUT 300)
  endif()
  starling_script_test("integration: guests join a running swarm with a ticket"
    guests_test.py ${program} GROUP soak SERIAL)
  starling_script_test(
    "integration: what a host listens with is looked at, and strangers stop nothing"
    listening_test.py ${program} GROUP network TIMEOUT 900 SERIAL)
  starling_script_test("integration: random swarms with random faults keep all invariants"
    simulate_test.py ${program} TIMEOUT 900 GROUP slow)
  starling_script_test("integration: a sweep runs each combination and tells the best"
    sweep_test.py ${program} TIMEOUT 300)
  starling_script_test("integration: test rows are never trained on, and decide nothing"
    held_out_test.py ${program} TIMEOUT 300)
  starling_script_test("integration: a fleet is started, watched and stopped on this host"
    fleet_test.py here ${program} GROUP ssh)
  starling_script_test("integration: a fleet is started, watched and stopped over SSH"
    fleet_test.py ssh ${program} GROUP ssh)
  starling_script_test(
    "integration: hosts learn with what provision has made for them, and nothing else"
    provision_test.py ${program})
  starling_script_test("integration: sites keep their keys, send requests and train together"
    request_test.py ${program})
  starling_script_test("integration: hosts behind gateways find a way to each other"
    nat_test.py ${program} GROUP network)
  starling_script_test("integration: five hosts over a network that loses, delays and breaks"
    network_test.py ${program} GROUP network SERIAL)

  starling_script_test("integration: hosts fail, return and change, and the swarm heals"
    healing/healing_test.py ${program} --short GROUP network SERIAL)
  starling_script_test("integration: swarms with boards, secure sums or privacy heal"
    healing/features_test.py ${program} GROUP network)
  starling_script_test("integration: operators forget files, flags and old checkpoints"
    healing/operator_test.py ${program} GROUP network)
  if(TARGET starling_python AND NOT STARLING_SANITIZE)
    starling_script_test("integration: a host that is started again knows what it has finished"
      restarts_test.py ${program})
    set(name "integration: swarms of Python scripts and clients heal")
    starling_script_test(${name} healing/python_test.py ${program} GROUP network)
    set_tests_properties(${name} PROPERTIES ENVIRONMENT PYTHONPATH=${PROJECT_BINARY_DIR}/python)
  endif()
  starling_script_test("integration: a path and a label give a model that carries its meaning"
    tables_test.py ${program})
  starling_script_test("integration: hosts wait for what is slow, and explain what fails"
    connections_test.py ${program} GROUP slow)
  starling_script_test("integration: the privacy example learns more with a larger budget"
    ${source}/examples/privacy/accuracy.py ${program})
  starling_script_test("integration: hospitals learn as much with secure aggregation"
    ${source}/examples/hospitals/secure.py ${program} TIMEOUT 60)
  starling_script_test("integration: hosts sum masked updates, also after one is killed"
    secure_aggregation_test.py ${program} ${source} ${STARLING_TEST_DATA} Hosts GROUP slow)
  starling_script_test("integration: five noisy buckets learn MNIST despite an adversary"
    secure_aggregation_test.py ${program} ${source} ${STARLING_TEST_DATA} Mnist
    GROUP soak TIMEOUT 1800 SERIAL)

  add_test(NAME "integration: hospitals learn more together than each alone"
    COMMAND ${PROJECT_SOURCE_DIR}/examples/hospitals/compare.py $<TARGET_FILE:starling>)
  set_tests_properties("integration: hospitals learn more together than each alone"
    PROPERTIES TIMEOUT 60 ENVIRONMENT "OPENBLAS_CORETYPE=HASWELL;OPENBLAS_NUM_THREADS=1")

  if(STARLING_DEVICES)
    starling_script_test("integration: swarms train on a device, alone and between hosts"
      device_test.py ${program} GROUP devices TIMEOUT 600)
  endif()
  if(TARGET starling_torch)
    starling_script_test("integration: TorchScript modules learn in a swarm"
      torch_test.py ${program} GROUP torch TIMEOUT 300)
  endif()
endif()

if(TARGET planes)
  add_test(NAME "example: hosts compress with a codec of one's own"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/own_codec_test.py $<TARGET_FILE:planes>)
  set_tests_properties("example: hosts compress with a codec of one's own"
    PROPERTIES LABELS example TIMEOUT 300)
endif()

if(TARGET application)
  starling_script_test("example: Prometheus scrapes an application whose swarm grows"
    embedding_test.py $<TARGET_FILE:application> GROUP example TIMEOUT 300)
endif()
if(TARGET starling AND TARGET step_limit)
  starling_script_test("integration: the core runs alone, and a module attaches from outside"
    core_test.py ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
endif()

if(TARGET own_program)
  add_test(NAME "example: a program of one's own runs swarms in one process and in three"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/own_program_test.py
      $<TARGET_FILE:own_program> ${PROJECT_SOURCE_DIR}/examples/own_program/swarm.yaml)
  set_tests_properties("example: a program of one's own runs swarms in one process and in three"
    PROPERTIES LABELS "example;slow" TIMEOUT 300)
endif()

if(TARGET channel_peer)
  add_test(NAME "integration: Node.js exchanges frames over WebSocket"
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/websocket_test.mjs $<TARGET_FILE:channel_peer>)
  set_tests_properties("integration: Node.js exchanges frames over WebSocket"
    PROPERTIES TIMEOUT 120)
endif()
if(TARGET starling)
  add_test(NAME "integration: a script in Node.js is a host of a swarm"
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/script_host_test.mjs $<TARGET_FILE:starling>)
  set_tests_properties("integration: a script in Node.js is a host of a swarm"
    PROPERTIES TIMEOUT 120)
endif()

set(flags_outside ${CMAKE_CXX_FLAGS})
if(STARLING_SANITIZE)
  string(APPEND flags_outside " -fsanitize=${STARLING_SANITIZE} -fno-sanitize=null")
endif()
if(STARLING_INSTALL)
  add_test(NAME "integration: an installed Starling is found, built against and run"
    COMMAND ${CMAKE_COMMAND} -DBUILD=${PROJECT_BINARY_DIR}
      -DEXAMPLE=${PROJECT_SOURCE_DIR}/examples/project
      -DCOMPILER=${CMAKE_CXX_COMPILER} "-DFLAGS=${flags_outside}"
      -P ${CMAKE_CURRENT_SOURCE_DIR}/installed_test.cmake)
  set_tests_properties("integration: an installed Starling is found, built against and run"
    PROPERTIES LABELS slow TIMEOUT 900)
endif()
add_test(NAME "integration: a project fetches Starling and gets the library alone"
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DBUILD=${PROJECT_BINARY_DIR}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/fetched_test.cmake)
set_tests_properties("integration: a project fetches Starling and gets the library alone"
  PROPERTIES LABELS install SKIP_REGULAR_EXPRESSION "skipped:" TIMEOUT 1800 PROCESSORS 2)
add_test(NAME "integration: each option is enough by itself"
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DBUILD=${PROJECT_BINARY_DIR}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/options_test.cmake)
set_tests_properties("integration: each option is enough by itself" PROPERTIES
  LABELS install TIMEOUT 1200)
if(TARGET starling)
  starling_script_test("options: the program builds and runs with each optional part off"
    left_out_test.py ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} GROUP options TIMEOUT 5400 SERIAL)
endif()
if(TARGET starling AND STARLING_ONNX AND STARLING_KNOWLEDGE AND STARLING_BENCHMARKS)
  set(name "knowledge: the references for embeddings are installed")
  starling_script_test(${name} ${source}/deploy/environment.sh
    ${source}/tests/python/requirements/embeddings.txt GROUP knowledge)
  set_tests_properties(${name} PROPERTIES FIXTURES_SETUP embeddings)
  set(name "knowledge: embeddings equal their specification and those of ONNX Runtime")
  starling_script_test(${name} ${source}/build/environments/embeddings/bin/python
    ${CMAKE_CURRENT_SOURCE_DIR}/knowledge/embedding_test.py ${program} GROUP knowledge)
  set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED embeddings)
  add_executable(onnx_cases knowledge/onnx_cases.cpp)
  target_link_libraries(onnx_cases PRIVATE starling_build starling::optimizers)
  set(name "knowledge: ONNX operators equal the standard's cases and ONNX Runtime")
  starling_script_test(${name} ${source}/build/environments/embeddings/bin/python
    ${CMAKE_CURRENT_SOURCE_DIR}/knowledge/onnx_cases_test.py $<TARGET_FILE:onnx_cases>
    GROUP knowledge)
  set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED embeddings)
endif()
if(TARGET starling)
  add_subdirectory(knowledge/commands)
endif()
if(TARGET starling AND STARLING_KNOWLEDGE)
  add_subdirectory(knowledge/browser)
endif()
if(TARGET starling AND STARLING_BENCHMARKS)
  add_subdirectory(benchmarks)
endif()
add_subdirectory(devices)
add_subdirectory(docs)
add_subdirectory(install)
add_subdirectory(shipped)
if(TARGET starling_python AND TARGET cluster_host AND STARLING_INSTALL)
  add_subdirectory(clusters)
endif()
if(TARGET starling_python AND TARGET starling AND NOT STARLING_SANITIZE)
  add_subdirectory(life_cycle)
endif()
if(TARGET starling)
  add_subdirectory(firmware)
  add_subdirectory(robots)
endif()
if(TARGET starling AND STARLING_JOBS)
  starling_script_test("integration: a job simulation has its exit statuses and repeats its trace"
    job_simulation_test.py ${program} TIMEOUT 300)
endif()
if(TARGET starling AND TARGET reverse AND NOT STARLING_SANITIZE)  # no sanitizer runs in a cell
  add_subdirectory(serve)
  add_subdirectory(federation)
  starling_script_test("integration: both engines of the sandbox agree and keep their limits"
    sandbox_test.py ${program} TIMEOUT 300 GROUP slow)
  starling_script_test("integration: the troubleshooting page quotes the sandbox's messages"
    troubleshooting_test.py ${program} ${source} -k test_the_sandbox TIMEOUT 120)
endif()
