# Programs of one's own with all of faultline in them, where it is installed and where it is a part of the project:
# by find_package(faultline), FetchContent or add_subdirectory.
#
# faultline_program(NAME SOURCE...): faultline's command line, with what these sources bind and register beside its own
# protocols and invariants. faultline_program(NAME LIBRARY SOURCE...): without its `main`, for a test suite.
# With FOREIGN, a failed `assert` in a static library is a violation that quotes the condition (protocols/foreign).
function(faultline_program name)
  cmake_parse_arguments(program "LIBRARY;FOREIGN" "" "" ${ARGN})
  add_executable(${name} ${program_UNPARSED_ARGUMENTS} $<TARGET_OBJECTS:faultline::faultline_tools>
    $<TARGET_OBJECTS:faultline::faultline_bindings> $<TARGET_OBJECTS:faultline::faultline_invariants>)
  if(NOT program_LIBRARY)
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:faultline::faultline_main>)
  endif()
  target_link_libraries(${name} PRIVATE faultline::faultline_scenarios faultline::faultline_protocols
    faultline::faultline_consistency faultline::faultline_fuzz_proto CLI11::CLI11 Threads::Threads)
  faultline_reads_zstd(${name})
  if(program_FOREIGN)
    target_link_options(${name} PRIVATE LINKER:--wrap=__assert_fail)
  endif()
endfunction()

# Recorded traces that zstd has compressed are read by programs that have its library in them, if it is there (Debian:
# libzstd-dev). Our own calls are weak (protocols/tracing/zstd.cc), and nothing of an archive is linked for those alone.
function(faultline_reads_zstd name)
  find_library(ZSTD_ARCHIVE libzstd.a)
  if(ZSTD_ARCHIVE)
    foreach(function createDStream freeDStream decompressStream isError)
      target_link_options(${name} PRIVATE LINKER:-u,ZSTD_${function})
    endforeach()
    target_link_libraries(${name} PRIVATE ${ZSTD_ARCHIVE})
  endif()
endfunction()

# Sources that several programs have, compiled once: faultline_part(ledger_node ledger.cc), then
# target_link_libraries(PROGRAM PRIVATE ledger_node) for each.
function(faultline_part name)
  add_library(${name} OBJECT ${ARGN})
  target_link_libraries(${name} PUBLIC faultline::faultline_scenarios faultline::faultline_protocols
    faultline::faultline_consistency)
endfunction()
