# Benchmarks; docs/development/measurements.md says how to run them. No test needs them, so tools/test does not wait for them.
find_package(benchmark CONFIG REQUIRED)
file(GLOB BENCHMARKS CONFIGURE_DEPENDS *.cc)
foreach(source ${BENCHMARKS})
  cmake_path(GET source STEM name)
  add_executable(${name}_benchmark ${source} support/allocations.cc $<TARGET_OBJECTS:faultline_invariants>)
  target_link_libraries(${name}_benchmark PRIVATE faultline_harness faultline_scenarios faultline_protocols
    faultline_consistency benchmark::benchmark)
  if(NOT name MATCHES "^(dissemination|memory)$")  # these have their own main
    target_link_libraries(${name}_benchmark PRIVATE benchmark::benchmark_main)
  endif()
  if(name STREQUAL messages)  # its node is compiled like those of the program
    target_compile_options(${name}_benchmark PRIVATE $<TARGET_PROPERTY:faultline_bindings,COMPILE_OPTIONS>)
  endif()
  if(name MATCHES "^(consensus|dissemination|engine|files|memory)$")  # these use the program's nodes or readers
    target_sources(${name}_benchmark PRIVATE $<TARGET_OBJECTS:faultline_bindings> $<TARGET_OBJECTS:faultline_tools>)
    target_link_libraries(${name}_benchmark PRIVATE faultline_fuzz_proto CLI11::CLI11 Threads::Threads)
  endif()
  set_target_properties(${name}_benchmark PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
endforeach()
