# Real servers and Python. Outside CI, a test is skipped if its server is missing (tools/bootstrap --with programs).
foreach(scenario etcd nats redis_cluster redis_sentinel zookeeper)
  add_test(NAME server.${scenario} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/shipped.sh ${FAULTLINE_PROGRAM} ${scenario})
  set_tests_properties(server.${scenario} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
foreach(script maelstrom own_server pcap store)
  add_test(NAME server.${script} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${script}.sh ${FAULTLINE_PROGRAM})
  set_tests_properties(server.${script} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
