# Compiler settings that keep a first build short and runs fast. `.ci/run` prints the slowest files.
#
# To compare two settings, run both compilers at the same time on one processor (`taskset`) and compare their processor
# times. The speed of a shared machine varies by more than any of these gains.

# Code that executes once per run is optimised less. It compiles a third quicker, and a run executes no more
# instructions.
foreach(part scenario_proto fuzz_proto scenarios tools main)
  target_compile_options(faultline_${part} PRIVATE $<$<CONFIG:Release>:-O1>)
  # GCC's sanitizers then call a function for each check, which compiles quicker than inline checks.
  if(FAULTLINE_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    target_compile_options(faultline_${part} PRIVATE
      "$<$<CONFIG:RelWithDebInfo>:-Og;--param=asan-instrumentation-with-call-threshold=0>")
  endif()
endforeach()
# These gain nothing from -O3.
foreach(part protocols otlp_proto)
  target_compile_options(faultline_${part} PRIVATE $<$<CONFIG:Release>:-O2>)
endforeach()
# A binding has only a protocol's own code, which takes a tenth of a run.
target_compile_options(faultline_bindings PRIVATE $<$<CONFIG:Release>:-O1>)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT FAULTLINE_PROFILE)
  # The messages of violations give a rule a large stack frame, which must not keep it out of its only caller.
  target_compile_options(faultline_invariants PRIVATE --param=large-stack-frame=4000)
  # The engine reads fields back soon after it has written them. A load of two fields at once must wait for both stores.
  foreach(part core sim invariants)
    target_compile_options(faultline_${part} PRIVATE -fno-tree-slp-vectorize)
  endforeach()
  foreach(part protocols sim consistency)
    # as much inlining as without unity
    target_compile_options(faultline_${part} PRIVATE --param=inline-unit-growth=100)
  endforeach()
endif()

# The coordination service instantiates three more consensus protocols. Their logic is fuzzed elsewhere, at full speed.
set_source_files_properties(protocols/coordination/service.cc PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O1>)

# Precompiles these headers for a target. Those of the project are given by their paths from the root of the tree. GCC's
# result then suits every checkout. clang's has absolute paths anyway, so ccache must not share it.
function(faultline_precompile_headers target)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    list(TRANSFORM ARGN REPLACE "^[^<].*" "<\\0>")
  else()
    list(TRANSFORM ARGN REPLACE "^[^<].*" "${PROJECT_SOURCE_DIR}/\\0")
  endif()
  target_precompile_headers(${target} PRIVATE ${ARGN})
endfunction()

# A precompiled header saves about 5 s for the tools in total. It takes about 200 MB, so it
# has its own target, which is not installed. The libraries listed after FOR must have equal options.
function(faultline_precompile name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "FOR;HEADERS")
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cc CONTENT "")
  add_library(faultline_${name} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cc)
  list(GET arg_FOR 0 first)
  foreach(property COMPILE_OPTIONS LINK_LIBRARIES)
    get_target_property(value faultline_${first} ${property})
    set_property(TARGET faultline_${name} PROPERTY ${property} "${value}")
  endforeach()
  faultline_precompile_headers(faultline_${name} ${arg_HEADERS})
  foreach(part ${arg_FOR})
    target_precompile_headers(faultline_${part} REUSE_FROM faultline_${name})
  endforeach()
endfunction()

# Compiled one by one, most sources spend their time on headers that all of them share. Each group pays about 7 s for
# those, and none should take much more than a minute.
if(FAULTLINE_UNITY)
  foreach(part core protocols consistency invariants scenarios)
    set_target_properties(faultline_${part} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 66)
  endforeach()
  faultline_precompile(tools_header FOR tools main HEADERS tools/running/experiment.h scenarios/format/seed_file.h
    invariants/invariant.h sim/faults/fault.h <absl/strings/str_cat.h> <absl/strings/str_join.h> <absl/strings/str_split.h>
    <condition_variable> <filesystem> <fstream> <mutex> <thread>)
  # Mutants of applications, of tiers and of the coordination service replace one of these objects.
  set_source_files_properties(protocols/collector/collector.cc protocols/collector/tiers/node.cc
    protocols/coordination/service.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  set_target_properties(faultline_sim faultline_tools faultline_bindings PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  # The whole way of an event lies in one group, so that the compiler can inline it.
  foreach(source ${SIM} ${PROJECT_BINARY_DIR}/fault_table.cc)
    set(group rest)
    if(source MATCHES "/sim/(engine|model)/.*$")
      set(group engine)
    endif()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
  # A folder is compiled as one group, unless a later pattern here matches. A small group would parse the same headers
  # again. A change of a command must not compile CLI11 again.
  set(GROUPS
    "^(reports|sizing)/" reports
    "^(programs|properties)/" programs
    "running/|findings/[^/]*$" running
    "reports/(comparing|explaining)/|programs/story/" explaining
    "shrinking/|fuzzing/|programs/entry" shrinking
    "programs/(collectors|runners|storage|wire|s3)/" clients
    "support/|inputs/histories/|binding/|running/fact_logs/" base
    "inputs/traces/|binding/(witness/|tallies/(span|tier)_|[a-z_]*checker)" spans
    "commands/(command_line|pages)" parsing)
  foreach(source ${TOOLS})
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(GET folder STEM group)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR}/tools ${source})
    set(rest ${GROUPS})
    while(rest)
      list(POP_FRONT rest pattern name)
      if(path MATCHES "${pattern}")
        set(group ${name})
      endif()
    endwhile()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
  # These see every step of a trial of `size`.
  set_source_files_properties(tools/sizing/backlog.cc tools/sizing/gauges.cc tools/sizing/trial_run.cc PROPERTIES
    UNITY_GROUP base)
  # These execute once per command. The option goes to a group's file, since a source with options leaves its group.
  foreach(group commands parsing collector_config reports explaining shrinking)
    set_source_files_properties(${PROJECT_BINARY_DIR}/unity/faultline_tools/unity_${group}_cxx.cxx
      PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-Og>)
  endforeach()
  # These see every span. They need -O2, at which GCC 12 crashes on the precompiled header.
  set_source_files_properties(${PROJECT_BINARY_DIR}/unity/faultline_tools/unity_spans_cxx.cxx
    PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> SKIP_PRECOMPILE_HEADERS ON)
  # A fifth of a run of Raft under clients is its own code.
  set_source_files_properties(${PROJECT_BINARY_DIR}/unity/faultline_bindings/unity_consensus_cxx.cxx
    PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>)
endif()
