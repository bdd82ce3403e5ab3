# The runtime for real sockets and disks, and faultline-node. The target `faultline` needs neither. In a parent
# project, they are built only on request.
if(NOT LINUX)
  faultline_leaves_out("faultline-node and the runtime" "they need Linux")
  return()
endif()
if(NOT PROJECT_IS_TOP_LEVEL)
  set(ON_REQUEST EXCLUDE_FROM_ALL)
endif()

file(GLOB RUNTIME CONFIGURE_DEPENDS tools/runtime/*.cc)
add_library(faultline_runtime STATIC ${ON_REQUEST} ${RUNTIME})
add_library(faultline::faultline_runtime ALIAS faultline_runtime)
target_compile_definitions(faultline_runtime PRIVATE FAULTLINE_RELEASE="${FAULTLINE_VERSION}")
target_link_libraries(faultline_runtime PUBLIC faultline_protocols Threads::Threads PRIVATE CLI11::CLI11)
# Asio takes most of the time to compile, so the sources that include it are compiled together.
set_target_properties(faultline_runtime PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
list(FILTER RUNTIME INCLUDE REGEX "/(group_commit|http_server|link|listener|peers|server)\\.cc$")
set_source_files_properties(${RUNTIME} PROPERTIES UNITY_GROUP asio)

add_library(faultline_node_objects OBJECT ${ON_REQUEST} tools/runtime/node/main.cc tools/runtime/node/trace_api.cc)
function(faultline_node_offers FUNCTION HEADER)
  cmake_path(GET HEADER STEM NAME)
  configure_file(tools/runtime/node/offers.cc.in ${PROJECT_BINARY_DIR}/node/${NAME}.cc @ONLY)
  target_sources(faultline_node_objects PRIVATE ${PROJECT_BINARY_DIR}/node/${NAME}.cc)
endfunction()
faultline_node_offers(Raft consensus/raft)
faultline_node_offers(MultiPaxos consensus/multi_paxos)
faultline_node_offers(Zab consensus/zab)
faultline_node_offers(Gossip dissemination/gossip)
faultline_node_offers(CausalBroadcast dissemination/causal_broadcast)
target_link_libraries(faultline_node_objects PUBLIC faultline_runtime absl::btree)
add_executable(faultline-node ${ON_REQUEST})
target_link_libraries(faultline-node PRIVATE faultline_node_objects)

# A server spends its time in the kernel.
foreach(part runtime node_objects)
  target_compile_options(faultline_${part} PRIVATE $<$<CONFIG:Release>:-O1>)
endforeach()
# At that level GCC 14 takes initialised members of aggregates for uninitialised. GCC 12 still checks these sources.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 14)
  target_compile_options(faultline_node_objects PRIVATE -Wno-maybe-uninitialized)
endif()
