# Real servers and Python. Outside CI, a test is skipped if its server is missing (tools/bootstrap --with programs).
foreach(scenario etcd nats redis_cluster redis_sentinel zookeeper)
  add_test(NAME server.${scenario} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/shipped.sh ${FAULTLINE_PROGRAM} ${scenario})
  set_tests_properties(server.${scenario} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME server.maelstrom COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/maelstrom.sh ${FAULTLINE_PROGRAM})
set_tests_properties(server.maelstrom PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
add_test(NAME server.pcap COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/pcap.sh ${FAULTLINE_PROGRAM})
set_tests_properties(server.pcap PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
