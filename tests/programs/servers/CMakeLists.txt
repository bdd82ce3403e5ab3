# Real servers and Python. Outside CI, a test is skipped if its server is missing (tools/bootstrap --with programs).
function(faultline_shipped_server name)
  add_test(NAME server.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/shipped.sh ${FAULTLINE_PROGRAM} ${ARGN})
  set_tests_properties(server.${name} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endfunction()
foreach(scenario etcd faultline_node nats redis_cluster redis_sentinel)
  faultline_shipped_server(${scenario} ${scenario})
endforeach()
faultline_shipped_server(zookeeper zookeeper 0)  # its random faults take minutes, and are among the searches
function(faultline_server_scripts)
  foreach(script ${ARGN})
    add_test(NAME server.${script} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${script}.sh ${FAULTLINE_PROGRAM})
    set_tests_properties(server.${script} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
  endforeach()
endfunction()
faultline_server_scripts(crashes junit_runners maelstrom object_store pcap workloads)
foreach(example hashicorp-raft memberlist pysyncobj)
  add_test(NAME server.${example} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/libraries.sh ${FAULTLINE_PROGRAM} ${example})
  set_tests_properties(server.${example} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME server.postgres_errors COMMAND ${PYTHON_TEST} ${CMAKE_CURRENT_SOURCE_DIR}/postgres_errors.py)

add_test(NAME server.http_clients COMMAND ${PYTHON_TEST} ${CMAKE_CURRENT_SOURCE_DIR}/http_clients.py ${FAULTLINE_PROGRAM}
  $<TARGET_FILE_DIR:guest_service>)
set_tests_properties(server.http_clients PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
add_dependencies(servers_tests guest_service)

add_test(NAME server.tracers COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/tracers.sh ${FAULTLINE_PROGRAM}
  $<TARGET_FILE_DIR:guest_rogue>)
add_test(NAME server.kernel_inside COMMAND programs_test
  --gtest_filter=*/Real*:TracedMachine.*:Portability.*:NameSpace.*:OwnNetwork.*:ProgramDisk.* --inside)
set_tests_properties(server.tracers server.kernel_inside PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
add_dependencies(servers_tests programs_test)

# The guides that need servers.
set(GUIDE sh ${CMAKE_SOURCE_DIR}/tests/docs/guide.sh)
add_test(NAME server.services_guide COMMAND ${GUIDE} collectors/services ${FAULTLINE_PROGRAM} node
  ${CMAKE_SOURCE_DIR}/build/services/ ${CMAKE_SOURCE_DIR}/docs/examples/services/)
add_test(NAME server.flaky_tests COMMAND ${GUIDE} guides/flaky-tests ${FAULTLINE_PROGRAM} g++)
add_test(NAME server.packs_guide COMMAND ${GUIDE} servers/packs ${FAULTLINE_PROGRAM} nats-server python3)
set_tests_properties(server.services_guide server.flaky_tests server.packs_guide
  PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)

foreach(property useless_subjects collector_configurations checkout_commands)
  add_test(NAME server.${property} COMMAND ${PYTHON_TEST} ${CMAKE_CURRENT_SOURCE_DIR}/${property}.py ${FAULTLINE_PROGRAM})
  set_tests_properties(server.${property} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()

add_test(NAME server.tracing_backend COMMAND ${PYTHON_TEST} ${CMAKE_CURRENT_SOURCE_DIR}/tracing_backend/verdicts.py
  ${FAULTLINE_PROGRAM})
set_tests_properties(server.tracing_backend PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)

faultline_suite(servers)

# The searches, which take many runs each.
faultline_server_scripts(causes go_races store)
add_test(NAME server.own_server COMMAND ${GUIDE} servers/own-server ${FAULTLINE_PROGRAM} redis-server python3)
set_tests_properties(server.own_server PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
faultline_shipped_server(zookeeper.random zookeeper)

add_test(NAME server.segments COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/segments.sh ${FAULTLINE_PROGRAM}
  $<TARGET_FILE_DIR:guest_segment_store>)
set_tests_properties(server.segments PROPERTIES TIMEOUT 600)
add_dependencies(searches_tests guest_segment_store guest_register_store)

function(faultline_defect scenario)
  add_test(NAME server.defect.${scenario} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/defect.sh ${FAULTLINE_PROGRAM} ${scenario} ${ARGN})
  set_tests_properties(server.defect.${scenario} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endfunction()
set(WRONG_READ "monitor: .(durability|linearizability)")
faultline_defect(nats ${WRONG_READ} "kind: .(crash|hazard)")
faultline_defect(redis_sentinel ${WRONG_READ} "kind: .partition")

add_test(NAME server.lossy_sdk COMMAND ${PYTHON_TEST} ${CMAKE_CURRENT_SOURCE_DIR}/lossy_sdk.py ${FAULTLINE_PROGRAM}
  ${CMAKE_SOURCE_DIR}/build/services/node_modules)
set_tests_properties(server.lossy_sdk PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)

add_test(NAME server.models COMMAND ${PYTHON_TEST} ${CMAKE_CURRENT_SOURCE_DIR}/models.py ${FAULTLINE_PROGRAM})
set_tests_properties(server.models PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)

function(faultline_search_of_runtime name node scenario verdict runs)
  add_test(NAME server.runtime.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/runtime.sh ${FAULTLINE_PROGRAM}
    $<TARGET_FILE:${node}> ${scenario} ${verdict} ${runs})
  set_tests_properties(server.runtime.${name} PROPERTIES TIMEOUT 1800 SKIP_RETURN_CODE 77)
endfunction()
faultline_search_of_runtime(random faultline-node faultline_node holds 10)
faultline_search_of_runtime(checkpoints faultline-node faultline_node:checkpoints holds 2)

faultline_search_of_runtime(recoveries faultline-node faultline_node:recoveries holds 4)
# Each patch removes a sync from one source, and names the scenario that must catch it.
# The linker takes the patched object instead of the library's.
# The sync of the journal's name in Journal::Recover has no patch: before a node serves, DataFolder::CountStart syncs the same folder.
find_program(PATCH patch REQUIRED)
file(GLOB patches CONFIGURE_DEPENDS runtime_mutants/*.patch)
foreach(patch ${patches})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
  cmake_path(GET patch STEM name)
  file(STRINGS ${patch} source REGEX "^\\+\\+\\+ b/")
  string(REPLACE "+++ b/" "" source "${source}")
  file(STRINGS ${patch} scenario REGEX "^Scenario: ")
  string(REPLACE "Scenario: " "" scenario "${scenario}")
  set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name})
  add_custom_command(OUTPUT ${planted}/${source} DEPENDS ${patch} ${CMAKE_SOURCE_DIR}/${source} ../../mutants/plant.sh
    COMMAND sh ${CMAKE_SOURCE_DIR}/tests/mutants/plant.sh ${PATCH} ${patch} ${CMAKE_SOURCE_DIR} ${planted} Plants Scenario
    COMMENT "Planting ${name}" VERBATIM)
  add_executable(node_${name} ${planted}/${source})
  target_link_libraries(node_${name} PRIVATE faultline_node_objects)
  target_compile_options(node_${name} PRIVATE $<$<CONFIG:Release>:-O1>)
  # Another compiler or Python gives other runs, so the limit is generous.
  faultline_search_of_runtime(${name} node_${name} ${scenario} caught 200)
endforeach()
faultline_suite(searches)
