# Third-party libraries: docs/examples/libraft and docs/examples/ngtcp2, built as build/release/faultline-libraft and
# faultline-ngtcp2. Each is built and tested if its package is installed.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_compile_options($<$<CONFIG:Release>:-O2>)

function(faultline_skip_library name package)
  add_test(NAME library.${name} COMMAND sh -c "echo 'skipped: it needs ${package}, the version of Debian 12'; exit 77")
  set_tests_properties(library.${name} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()

# Runs the conformance suite on the wrapper of NAME, in a program linked with LIBRARIES.
function(faultline_library_conformance name)
  faultline_program(${name}_conformance LIBRARY FOREIGN ${name}_conformance.cc)
  target_link_libraries(${name}_conformance PRIVATE ${ARGN} faultline_options GTest::gtest_main)
  target_compile_options(${name}_conformance PRIVATE $<$<CONFIG:Release>:-Og>)
  set_target_properties(${name}_conformance PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
  add_test(NAME library.${name}.conformance COMMAND ${name}_conformance)
  set_tests_properties(library.${name}.conformance PROPERTIES TIMEOUT 600 ENVIRONMENT LIBRAFT_CORRECT=all)
endfunction()

faultline_program(smallest_wrapper FOREIGN ../../docs/examples/smallest_wrapper/smallest_wrapper.cc)
target_compile_options(smallest_wrapper PRIVATE $<$<CONFIG:Release>:-Og>)
set_target_properties(smallest_wrapper PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME library.smallest_wrapper COMMAND smallest_wrapper run swarm --set cluster.protocol=ping --seeds 1..50)
set_tests_properties(library.smallest_wrapper PROPERTIES PASS_REGULAR_EXPRESSION "frees a block twice in pinger_receive")

find_library(LIBRAFT libraft.a)
find_file(LIBRAFT_HEADER raft.h)
# The wrapper and its corrections know the structs of 0.15. Later versions keep the log behind a pointer.
if(LIBRAFT_HEADER)
  file(STRINGS ${LIBRAFT_HEADER} IS_0_15 REGEX "^    struct raft_log log;")
endif()
if(LIBRAFT AND IS_0_15)
  add_subdirectory(../../docs/examples/libraft libraft)
  add_dependencies(libraries_tests faultline-libraft)

  # The same wrapper around a library whose faulty functions are corrected.
  set(WEAKENED ${CMAKE_CURRENT_BINARY_DIR}/libraft-weakened.a)
  add_custom_command(OUTPUT ${WEAKENED} DEPENDS ${LIBRAFT} VERBATIM
    COMMAND ${CMAKE_OBJCOPY} --weaken-symbol=replicationQuorum ${LIBRAFT} ${WEAKENED})
  add_library(libraft_corrections OBJECT libraft_corrections.cc ${WEAKENED})
  target_link_libraries(libraft_corrections PUBLIC faultline_options absl::strings ${WEAKENED})
  file(STRINGS libraft_corrections.cc WRAPPED REGEX "^[a-z]+ __wrap_")
  list(TRANSFORM WRAPPED REPLACE "^.*__wrap_([A-Za-z_]+).*$" "LINKER:--wrap=\\1")
  target_link_options(libraft_corrections INTERFACE ${WRAPPED})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS libraft_corrections.cc)
  faultline_program(faultline-libraft-corrected FOREIGN)
  target_link_libraries(faultline-libraft-corrected PRIVATE libraft_node libraft_corrections)

  faultline_library_conformance(libraft libraft_node libraft_corrections)
  foreach(part commands defects corrected)
    add_test(NAME library.libraft.${part} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/libraft.sh ${PROJECT_BINARY_DIR} ${part})
    set_tests_properties(library.libraft.${part} PROPERTIES TIMEOUT 600)
  endforeach()
else()
  faultline_skip_library(libraft "libraft-dev 0.15")
endif()

find_library(NGTCP2 libngtcp2.a)
find_file(NGTCP2_HEADER ngtcp2/version.h)
if(NGTCP2_HEADER)
  file(STRINGS ${NGTCP2_HEADER} IS_0_12 REGEX "NGTCP2_VERSION \"0\\.12\\.")
endif()
if(NGTCP2 AND IS_0_12)
  add_subdirectory(../../docs/examples/ngtcp2 ngtcp2)
  add_dependencies(libraries_tests faultline-ngtcp2)
  faultline_library_conformance(ngtcp2 ngtcp2_node ${NGTCP2})
  add_test(NAME library.ngtcp2.swarm COMMAND faultline-ngtcp2 run swarm --set cluster.protocol=ngtcp2 --seeds 1..300)
else()
  faultline_skip_library(ngtcp2 "libngtcp2-dev 0.12")
endif()

faultline_suite(libraries)
