# faultline: a deterministic simulator for distributed systems.
#
# There is one library per folder. A library may link only the folders that it may include (tests/lint/includes.sh
# enforces that).
cmake_minimum_required(VERSION 3.25)
file(READ VERSION FAULTLINE_VERSION)
string(STRIP "${FAULTLINE_VERSION}" FAULTLINE_VERSION)
project(faultline VERSION ${FAULTLINE_VERSION} LANGUAGES CXX)

# As a subproject, faultline builds no tests and leaves the parent's flags unchanged (tools/cmake/program.cmake).
include(CMakeDependentOption)
cmake_dependent_option(FAULTLINE_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL} LINUX OFF)
option(FAULTLINE_BENCHMARKS "Build the benchmarks" ${PROJECT_IS_TOP_LEVEL})
option(FAULTLINE_UNITY "Compile sources together: a first build is a third quicker, a change of one of them slower" ON)
set(FAULTLINE_SANITIZE "" CACHE STRING "Sanitizers for every target, e.g. address,undefined")

set(FAULTLINE_PROFILE "" CACHE STRING "generate or use: optimise by what runs execute (tools/profiled)")
set(FAULTLINE_COUNTS "${PROJECT_SOURCE_DIR}/build/counts" CACHE PATH "Where what they execute is counted")

# Announces a feature that this platform lacks. tools/run repeats these lines.
function(faultline_leaves_out feature reason)
  message(STATUS "faultline leaves out ${feature}: ${reason}")
endfunction()

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

find_program(CCACHE ccache)
if(CCACHE AND NOT FAULTLINE_PROFILE)
  # Checkouts share their objects, as long as no source has an absolute path (tools/cmake/unity.cmake). Precompiled
  # headers need the sloppiness settings. They also need CCACHE_DEPEND: after a change of only comments, ccache would
  # return the old result, in which `#pragma once` does not recognise the changed file.
  # Without the last two, ccache 4.7 forgets a header that is less than a second old, and reuses the object with any other.
  set(CACHE_SETTINGS CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_DEPEND=true
    CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime)
  if(EXISTS ${PROJECT_SOURCE_DIR}/build/developer)
    list(APPEND CACHE_SETTINGS CCACHE_MAXSIZE=20G)  # room for all presets
  endif()
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env ${CACHE_SETTINGS} ${CCACHE})
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)  # it would refuse a cached header after a source's time has changed
    list(APPEND CMAKE_CXX_COMPILE_OPTIONS_CREATE_PCH -Xclang -fno-pch-timestamp)
  endif()
endif()

# No fused multiply-add anywhere: arm64 would contract by default (docs/development/internals.md).
add_compile_options(-ffp-contract=off)
# On our largest sources GCC spends a fifth of its time in its garbage collector, unless its heap may first grow to 750
# MB. With a larger heap, machines with little memory cannot compile two sources at a time.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # The very largest still spend a quarter there. On a machine with memory to spare, it never collects.
  cmake_host_system_information(RESULT MEMORY_MIB QUERY TOTAL_PHYSICAL_MEMORY)
  cmake_host_system_information(RESULT CORES QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR AMPLE_MIB "3800 * ${CORES}")
  set(HEAP_KIB 750000)
  # A container may have less memory than its machine.
  foreach(limit /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes)
    if(EXISTS ${limit})
      file(STRINGS ${limit} BYTES)
      if(BYTES MATCHES "^([0-9]+)[0-9][0-9][0-9][0-9][0-9][0-9]$" AND CMAKE_MATCH_1 LESS MEMORY_MIB)
        set(MEMORY_MIB ${CMAKE_MATCH_1})
      endif()
    endif()
  endforeach()
  if(MEMORY_MIB GREATER AMPLE_MIB)
    set(HEAP_KIB 3000000)
  endif()
  set(FAULTLINE_HEAP_OPTIONS --param=ggc-min-heapsize=${HEAP_KIB} --param=ggc-min-expand=10)
  add_compile_options(${FAULTLINE_HEAP_OPTIONS})
  # Otherwise GCC inlines the recursive destructor of each map type eight levels deep.
  add_compile_options(--param=max-inline-recursive-depth-auto=0)
endif()
if(FAULTLINE_SANITIZE)
  add_compile_options(-fsanitize=${FAULTLINE_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${FAULTLINE_SANITIZE})
  add_compile_options(-fdebug-prefix-map=${PROJECT_SOURCE_DIR}=.)  # or ccache would keep an object for each checkout
  # GCC 12 mistakes sanitizer instrumentation for uses of uninitialised values, and its manual advises against -Werror
  # with -fsanitize. The other builds keep this warning.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    add_compile_options(-Wno-maybe-uninitialized)
  endif()
  # GCC defines this macro itself. It turns off the memory pool (protocols/core/pool.h).
  if(FAULTLINE_SANITIZE MATCHES address AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
    add_compile_definitions(__SANITIZE_ADDRESS__)
  endif()
endif()
# Each object's profile counts are in a file named after the object, in a folder that both builds share.
if(FAULTLINE_PROFILE STREQUAL "generate")
  add_compile_options(-fprofile-generate=${FAULTLINE_COUNTS} -fprofile-update=prefer-atomic)
  add_link_options(-fprofile-generate)
elseif(FAULTLINE_PROFILE STREQUAL "use")
  # Without partial training, code that the training did not reach would be optimised for size.
  add_compile_options(-fprofile-use=${FAULTLINE_COUNTS} -fprofile-partial-training -Wno-missing-profile -Wno-coverage-mismatch)
elseif(FAULTLINE_PROFILE)
  message(FATAL_ERROR "FAULTLINE_PROFILE: want generate, use or nothing, not \"${FAULTLINE_PROFILE}\"")
endif()
if(FAULTLINE_PROFILE)
  add_compile_options(-fprofile-prefix-path=${PROJECT_BINARY_DIR})
endif()
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})

if(NOT PROJECT_IS_TOP_LEVEL)
  set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)  # the parent project must link our dependencies too
endif()
find_package(absl CONFIG REQUIRED)
# Since Protobuf 22, generated code needs parts of Abseil that only Protobuf's own package file names. Debian's 3.21 has
# no such file, and the file would clash with the targets of a parent project that has used CMake's module.
if(NOT TARGET protobuf::libprotobuf)
  find_package(Protobuf CONFIG QUIET)
endif()
if(NOT TARGET protobuf::libprotobuf OR NOT Protobuf_VERSION VERSION_GREATER_EQUAL 3.21)
  find_package(Protobuf 3.21 REQUIRED)
endif()
find_package(CLI11 CONFIG REQUIRED)
find_package(Threads REQUIRED)

# Generated code is compiled without our warnings.
function(faultline_proto target)
  add_library(${target} STATIC)
  protobuf_generate(LANGUAGE cpp TARGET ${target} PROTOS ${ARGN})
  target_link_libraries(${target} PUBLIC protobuf::libprotobuf)
endfunction()
faultline_proto(faultline_otlp_proto protocols/tracing/otlp.proto)
faultline_proto(faultline_scenario_proto scenarios/scenario.proto scenarios/format/programs/roots/roots.proto)
faultline_proto(faultline_fuzz_proto tools/fuzzing/fuzz.proto)

add_library(faultline_options INTERFACE)
if(PROJECT_IS_TOP_LEVEL)
  target_compile_options(faultline_options INTERFACE -Wall -Wextra)
  # A newer compiler has new warnings, which must never stop a user. `tools/bootstrap --with ci` and .ci/run create this
  # file. Profile-guided inlining causes false warnings.
  file(GLOB DEVELOPER CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/build/developer)
  if(DEVELOPER AND NOT FAULTLINE_PROFILE)
    target_compile_options(faultline_options INTERFACE -Werror)
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # GCC 12 gives a false warning for `"literal" + std::string(...)` at -O3 (GCC bug 105651).
    target_compile_options(faultline_options INTERFACE -Wno-restrict)
  endif()
endif()

file(GLOB_RECURSE CORE CONFIGURE_DEPENDS protocols/core/*.cc)
if(NOT LINUX)
  list(FILTER CORE EXCLUDE REGEX "/hooks\\.cc$")  # they need the linker's option --wrap
endif()
add_library(faultline_core STATIC ${CORE})
target_link_libraries(faultline_core PUBLIC $<BUILD_INTERFACE:faultline_options> absl::btree absl::inlined_vector absl::status absl::statusor absl::strings absl::time
  absl::symbolize)
# An object of its own, which only faultline_program links.
set_source_files_properties(protocols/core/hooks.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

file(GLOB_RECURSE PROTOCOL_SOURCES CONFIGURE_DEPENDS protocols/*.cc)
list(FILTER PROTOCOL_SOURCES EXCLUDE REGEX "protocols/core/")
add_library(faultline_protocols STATIC ${PROTOCOL_SOURCES})
target_link_libraries(faultline_protocols PUBLIC faultline_core faultline_otlp_proto)

file(GLOB_RECURSE SIM CONFIGURE_DEPENDS sim/*.cc)
list(FILTER SIM EXCLUDE REGEX "/sim/programs/")
include(sim/faults/fault_table.cmake)
file(GLOB FAULTS CONFIGURE_DEPENDS sim/faults/kinds/*.cc)
faultline_fault_table(${PROJECT_BINARY_DIR}/fault_table.cc ${FAULTS})
add_library(faultline_sim STATIC ${SIM} ${PROJECT_BINARY_DIR}/fault_table.cc)
target_link_libraries(faultline_sim PUBLIC faultline_core)
include(sim/programs/kernel.cmake)

# The checkers of histories and the catalogue, which a program may link without the shipped invariants.
file(GLOB CONSISTENCY CONFIGURE_DEPENDS invariants/consistency/*.cc invariants/catalogue.cc)
add_library(faultline_consistency STATIC ${CONSISTENCY})
target_link_libraries(faultline_consistency PUBLIC faultline_core)

# An object library: invariants register themselves, and a static library would drop them.
file(GLOB_RECURSE INVARIANTS CONFIGURE_DEPENDS invariants/*.cc)
list(REMOVE_ITEM INVARIANTS ${CONSISTENCY})
add_library(faultline_invariants OBJECT ${INVARIANTS})
target_compile_definitions(faultline_invariants PRIVATE FAULTLINE_SHIPPED=true)
target_link_libraries(faultline_invariants PUBLIC faultline_consistency)

# The shipped scenarios and their data are part of the program.
include(scenarios/embed.cmake)
file(GLOB EMBEDDED CONFIGURE_DEPENDS scenarios/*.txtpb scenarios/data/*/* scenarios/programs/[a-z]*.*
  scenarios/programs/released/*)
list(FILTER EMBEDDED EXCLUDE REGEX "/decoded.jsonl$")  # a readable copy of the .bin files
list(SORT EMBEDDED)
faultline_embed(${PROJECT_BINARY_DIR}/scenarios/embedded.cc scenarios EmbeddedFiles ${PROJECT_SOURCE_DIR}/scenarios ${EMBEDDED})
faultline_embed(${PROJECT_BINARY_DIR}/scenarios/schema.cc scenarios::schema Files ${PROJECT_SOURCE_DIR}/scenarios
  ${PROJECT_SOURCE_DIR}/scenarios/scenario.proto)
include(scenarios/field_lists.cmake)
faultline_field_lists(${PROJECT_BINARY_DIR}/scenarios/field_lists.h ${PROJECT_SOURCE_DIR}/scenarios/scenario.proto)
file(GLOB_RECURSE SCENARIO_SOURCES CONFIGURE_DEPENDS scenarios/*.cc)
add_library(faultline_scenarios STATIC ${SCENARIO_SOURCES} ${PROJECT_BINARY_DIR}/scenarios/embedded.cc
  ${PROJECT_BINARY_DIR}/scenarios/schema.cc)
target_link_libraries(faultline_scenarios PUBLIC faultline_tracer faultline_sim faultline_consistency faultline_scenario_proto)
include(tools/cmake/libraries.cmake)

# The command line is built from libraries, so that tests can link it too: the protocol bindings, and the rest.
file(GLOB_RECURSE TOOLS CONFIGURE_DEPENDS tools/*.cc)
list(REMOVE_ITEM TOOLS ${PROJECT_SOURCE_DIR}/tools/commands/main.cc)
list(FILTER TOOLS EXCLUDE REGEX "/tools/(runtime|runtime/node|binding/plain)/[^/]*$")
include(tools/cmake/bindings.cmake)
add_library(faultline_bindings OBJECT ${BINDINGS})
file(GLOB PAGE CONFIGURE_DEPENDS tools/reports/pictures/page/*)
faultline_embed(${PROJECT_BINARY_DIR}/tools/page_files.cc tools PageFiles ${PROJECT_SOURCE_DIR}/tools/reports/pictures/page ${PAGE})
add_library(faultline_tools OBJECT ${TOOLS} ${PROJECT_BINARY_DIR}/tools/page_files.cc)
# Build information for `faultline doctor`. The commit is looked up at each build.
string(TOUPPER "${CMAKE_BUILD_TYPE}" BUILD_TYPE)
string(STRIP "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${BUILD_TYPE}}" BUILD_FLAGS)
if(FAULTLINE_SANITIZE)
  string(APPEND BUILD_FLAGS " -fsanitize=${FAULTLINE_SANITIZE}")
endif()
configure_file(tools/cmake/build_info.cc.in ${PROJECT_BINARY_DIR}/tools/build_info.cc @ONLY)
add_custom_target(faultline_commit BYPRODUCTS ${PROJECT_BINARY_DIR}/tools/commit.h COMMENT "Looking up the commit" VERBATIM
  COMMAND ${CMAKE_COMMAND} -D SOURCE=${CMAKE_CURRENT_SOURCE_DIR} -D RELEASE=v${FAULTLINE_VERSION}
    -D HEADER=${PROJECT_BINARY_DIR}/tools/commit.h -P ${CMAKE_CURRENT_SOURCE_DIR}/tools/cmake/commit.cmake)
target_sources(faultline_tools PRIVATE ${PROJECT_BINARY_DIR}/tools/build_info.cc)
add_dependencies(faultline_tools faultline_commit)
add_library(faultline_main OBJECT tools/commands/main.cc)
foreach(part faultline_tools faultline_bindings faultline_main)
  target_link_libraries(${part} PUBLIC faultline_scenarios faultline_protocols faultline_invariants faultline_fuzz_proto
    CLI11::CLI11 Threads::Threads)
endforeach()

# If several objects define a function, the linker takes the first definition. So the most optimised objects come first.
add_executable(faultline $<TARGET_OBJECTS:faultline_invariants> $<TARGET_OBJECTS:faultline_bindings>
  $<TARGET_OBJECTS:faultline_tools> $<TARGET_OBJECTS:faultline_main>)
target_link_libraries(faultline PRIVATE faultline_scenarios faultline_protocols faultline_consistency
  faultline_fuzz_proto CLI11::CLI11 Threads::Threads)

include(tools/cmake/program.cmake)
include(tools/cmake/runtime.cmake)

# Statically linked programs, for tools/package. Abseil's archives depend on one another, so they are linked as a group.
find_library(ABSL_ARCHIVE libabsl_strings.a)
function(faultline_static_program name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "OBJECTS;PARTS;LIBRARIES")
  cmake_path(GET ABSL_ARCHIVE PARENT_PATH ARCHIVES)
  file(GLOB ABSL_ARCHIVES ${ARCHIVES}/libabsl_*.a)
  list(TRANSFORM arg_OBJECTS REPLACE ".+" "$<TARGET_OBJECTS:faultline_\\0>")
  add_executable(${name} EXCLUDE_FROM_ALL ${arg_OBJECTS})
  target_link_options(${name} PRIVATE -static-pie)  # the faster tracer must lie where no program does
  set_target_properties(${name} PROPERTIES LINK_SEARCH_START_STATIC ON LINK_SEARCH_END_STATIC ON)
  target_link_libraries(${name} PRIVATE -Wl,--start-group)
  foreach(part ${arg_PARTS})
    target_link_libraries(${name} PRIVATE $<TARGET_FILE:faultline_${part}>)
    add_dependencies(${name} faultline_${part})
  endforeach()
  target_link_libraries(${name} PRIVATE ${ABSL_ARCHIVES} ${arg_LIBRARIES} libprotobuf.a -Wl,--end-group)
endfunction()
if(ABSL_ARCHIVE AND LINUX)
  get_property(OWN_COPIES GLOBAL PROPERTY FAULTLINE_OWN_COPIES)
  faultline_static_program(faultline_static OBJECTS invariants bindings tools main LIBRARIES ${OWN_COPIES}
    PARTS scenarios protocols consistency tracer sim core fuzz_proto scenario_proto otlp_proto)
  faultline_static_program(faultline_node_static OBJECTS node_objects LIBRARIES ${OWN_COPIES}
    PARTS runtime protocols core otlp_proto)
endif()

include(tools/cmake/build_speed.cmake)

foreach(part core protocols sim consistency scenarios invariants tools bindings main fuzz_proto)
  add_library(faultline::faultline_${part} ALIAS faultline_${part})
endforeach()
if(PROJECT_IS_TOP_LEVEL)
  include(tools/cmake/install.cmake)
else()
  # The parent includes our headers as "sim/plan.h". It must use our compiler options, or digests would differ.
  target_compile_features(faultline_core PUBLIC cxx_std_20)
  target_compile_options(faultline_core INTERFACE -ffp-contract=off)
  target_include_directories(faultline_core INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
endif()

if(FAULTLINE_TESTS)
  enable_testing()
  add_subdirectory(tests)
  if(FAULTLINE_BENCHMARKS)
    add_subdirectory(tests/benchmarks)
  endif()
endif()

include(tools/cmake/unity.cmake)  # last, when all targets have their sources
