# faultline: a deterministic simulator for distributed systems.
#
# One library per folder of the tree; who may link whom is who may include whom
# (tests/lint/includes.sh enforces the table of protocols/README.md).
cmake_minimum_required(VERSION 3.25)
file(READ VERSION FAULTLINE_VERSION)
string(STRIP "${FAULTLINE_VERSION}" FAULTLINE_VERSION)
project(faultline VERSION ${FAULTLINE_VERSION} LANGUAGES CXX)

# Of another project we are a part without tests, whose flags stay as they are (tools/program.cmake).
option(FAULTLINE_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(FAULTLINE_BENCHMARKS "Build the benchmarks" ${PROJECT_IS_TOP_LEVEL})
option(FAULTLINE_UNITY "Compile sources together: a first build is a third quicker, a change of one of them slower" ON)
set(FAULTLINE_SANITIZE "" CACHE STRING "Sanitizers for every target, e.g. address,undefined")

set(FAULTLINE_PROFILE "" CACHE STRING "generate or use: optimise by what runs execute (tools/profiled)")
set(FAULTLINE_COUNTS "${PROJECT_SOURCE_DIR}/build/counts" CACHE PATH "Where what they execute is counted")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

find_program(CCACHE ccache)
if(CCACHE AND NOT FAULTLINE_PROFILE)
  # What one checkout has compiled without debug information serves the others. Precompiled headers want to be allowed.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}
    CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()

# No fused multiply-add anywhere: arm64 would contract by default (sim/README.md).
add_compile_options(-ffp-contract=off)
# GCC spends a fifth of its time on our largest sources on collecting garbage of its own, unless it is let to have 750 MB
# first; with more than that, machines with little memory cannot compile two at a time.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  add_compile_options(--param=ggc-min-heapsize=750000 --param=ggc-min-expand=10)
  # It would inline the recursion that destroys a map eight deep, for each type of map.
  add_compile_options(--param=max-inline-recursive-depth-auto=0)
endif()
if(FAULTLINE_SANITIZE)
  add_compile_options(-fsanitize=${FAULTLINE_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${FAULTLINE_SANITIZE})
  # GCC 12 takes what sanitizers add for uses of uninitialised values; its manual advises against -Werror with them
  # (-fsanitize). The other builds do warn of it.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    add_compile_options(-Wno-maybe-uninitialized)
  endif()
  # GCC tells the code by itself, and the pool steps aside (protocols/core/pool.h).
  if(FAULTLINE_SANITIZE MATCHES address AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
    add_compile_definitions(__SANITIZE_ADDRESS__)
  endif()
endif()
# Of an object the counts are the file of its name, in a folder that both builds know.
if(FAULTLINE_PROFILE STREQUAL "generate")
  add_compile_options(-fprofile-generate=${FAULTLINE_COUNTS} -fprofile-update=prefer-atomic)
  add_link_options(-fprofile-generate)
elseif(FAULTLINE_PROFILE STREQUAL "use")
  add_compile_options(-fprofile-use=${FAULTLINE_COUNTS} -Wno-missing-profile -Wno-coverage-mismatch)
elseif(FAULTLINE_PROFILE)
  message(FATAL_ERROR "FAULTLINE_PROFILE: want generate, use or nothing, not \"${FAULTLINE_PROFILE}\"")
endif()
if(FAULTLINE_PROFILE)
  add_compile_options(-fprofile-prefix-path=${PROJECT_BINARY_DIR})
endif()
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})

if(NOT PROJECT_IS_TOP_LEVEL)
  set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)  # who links us links them
endif()
find_package(absl CONFIG REQUIRED)
find_package(Protobuf 3.21 REQUIRED)
find_package(CLI11 CONFIG REQUIRED)
find_package(Threads REQUIRED)

# Generated code is compiled without our warnings.
function(faultline_proto target)
  add_library(${target} STATIC)
  protobuf_generate(LANGUAGE cpp TARGET ${target} PROTOS ${ARGN})
  target_link_libraries(${target} PUBLIC protobuf::libprotobuf)
endfunction()
faultline_proto(faultline_otlp_proto protocols/tracing/otlp.proto)
faultline_proto(faultline_scenario_proto scenarios/scenario.proto)
faultline_proto(faultline_fuzz_proto tools/experiments/fuzz.proto)

add_library(faultline_options INTERFACE)
if(PROJECT_IS_TOP_LEVEL)
  target_compile_options(faultline_options INTERFACE -Wall -Wextra)
  if(NOT FAULTLINE_PROFILE)  # what is inlined by counts is warned of falsely
    target_compile_options(faultline_options INTERFACE -Werror)
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # GCC 12 warns falsely of `"literal" + std::string(...)` at -O3 (GCC bug 105651).
    target_compile_options(faultline_options INTERFACE -Wno-restrict)
  endif()
endif()

file(GLOB CORE CONFIGURE_DEPENDS protocols/core/*.cc)
add_library(faultline_core STATIC ${CORE})
target_link_libraries(faultline_core PUBLIC $<BUILD_INTERFACE:faultline_options> absl::btree absl::inlined_vector absl::status absl::statusor absl::strings)

file(GLOB_RECURSE PROTOCOL_SOURCES CONFIGURE_DEPENDS protocols/*.cc)
list(FILTER PROTOCOL_SOURCES EXCLUDE REGEX "protocols/core/")
add_library(faultline_protocols STATIC ${PROTOCOL_SOURCES})
target_link_libraries(faultline_protocols PUBLIC faultline_core faultline_otlp_proto absl::symbolize)

file(GLOB_RECURSE SIM CONFIGURE_DEPENDS sim/*.cc)
include(sim/fault_table.cmake)
file(GLOB FAULTS CONFIGURE_DEPENDS sim/faults/*.cc)
faultline_fault_table(${PROJECT_BINARY_DIR}/fault_table.cc ${FAULTS})
add_library(faultline_sim STATIC ${SIM} ${PROJECT_BINARY_DIR}/fault_table.cc)
target_link_libraries(faultline_sim PUBLIC faultline_core)

file(GLOB CONSISTENCY CONFIGURE_DEPENDS invariants/consistency/*.cc)
add_library(faultline_consistency STATIC ${CONSISTENCY})
target_link_libraries(faultline_consistency PUBLIC faultline_core)

# An object library: invariants register themselves, and a static library would drop them.
file(GLOB INVARIANTS CONFIGURE_DEPENDS invariants/*.cc)
add_library(faultline_invariants OBJECT ${INVARIANTS})
target_link_libraries(faultline_invariants PUBLIC faultline_consistency)

# The shipped scenarios and their data are part of the program.
include(scenarios/embed.cmake)
file(GLOB EMBEDDED CONFIGURE_DEPENDS scenarios/*.txtpb scenarios/data/*/*)
list(FILTER EMBEDDED EXCLUDE REGEX "/decoded.jsonl$")  # a readable copy of the .bin files
list(SORT EMBEDDED)
faultline_embed(${PROJECT_BINARY_DIR}/scenarios/embedded.cc scenarios EmbeddedFiles ${PROJECT_SOURCE_DIR}/scenarios ${EMBEDDED})
file(GLOB SCENARIO_SOURCES CONFIGURE_DEPENDS scenarios/*.cc)
add_library(faultline_scenarios STATIC ${SCENARIO_SOURCES} ${PROJECT_BINARY_DIR}/scenarios/embedded.cc)
target_link_libraries(faultline_scenarios PUBLIC faultline_sim faultline_scenario_proto)

# Everything the command line is made of, so that tests can link it too: the bindings of the protocols, and the rest.
file(GLOB TOOLS CONFIGURE_DEPENDS tools/*.cc tools/*/*.cc)
list(REMOVE_ITEM TOOLS ${PROJECT_SOURCE_DIR}/tools/main.cc)
# Each protocol is bound by a generated file: adding one is adding its header, which has a kSummary. Those that replicate
# machines have a NodeOf, and a Node is one that stands for itself.
file(GLOB HEADERS CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} protocols/*/*.h)
foreach(HEADER ${HEADERS})
  file(STRINGS ${HEADER} SUMMARY REGEX "^inline constexpr std::string_view kSummary")
  if(NOT SUMMARY)
    continue()
  endif()
  list(APPEND PROTOCOL_HEADERS ${HEADER})
  cmake_path(GET HEADER STEM NAME)
  file(STRINGS ${HEADER} NODE_OF REGEX "^struct NodeOf")
  if(NODE_OF)
    set(BINDING "Binding<${NAME}::NodeOf>")
  else()
    set(BINDING "NodeBinding<${NAME}::Node, ${NAME}::Config>")
    if(HEADER MATCHES "/coordination/")
      list(APPEND COORDINATION_BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc)
    else()
      list(APPEND SMALL_BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc)
    endif()
  endif()
  set(BINDING_OF_${NAME} ${BINDING})  # mutants of it are bound so too
  set(ELSEWHERE "")
  if(NAME MATCHES "^(virtual_synchrony|zab)$")  # the largest
    set(COLLECTORS "collector::NodeOf<${NAME}::NodeOf<machines::SpanStore>>")
    set(ELSEWHERE "
extern template absl::StatusOr<sim::Report> tools::internal::RunCollectors<${COLLECTORS}>(const tools::Job&);
")
    configure_file(tools/binding_collectors.cc.in ${PROJECT_BINARY_DIR}/bindings/${NAME}_collectors.cc @ONLY)
    list(APPEND BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}_collectors.cc)
  endif()
  configure_file(tools/binding.cc.in ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc @ONLY)
  list(APPEND BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc)
endforeach()
add_library(faultline_bindings OBJECT ${BINDINGS})
file(GLOB PAGE CONFIGURE_DEPENDS tools/pictures/page/*)
faultline_embed(${PROJECT_BINARY_DIR}/tools/page_files.cc tools PageFiles ${PROJECT_SOURCE_DIR}/tools/pictures/page ${PAGE})
add_library(faultline_tools OBJECT ${TOOLS} ${PROJECT_BINARY_DIR}/tools/page_files.cc)
# What `faultline doctor` says this build is. Which commit, is looked up at each build.
string(TOUPPER "${CMAKE_BUILD_TYPE}" BUILD_TYPE)
string(STRIP "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${BUILD_TYPE}}" BUILD_FLAGS)
if(FAULTLINE_SANITIZE)
  string(APPEND BUILD_FLAGS " -fsanitize=${FAULTLINE_SANITIZE}")
endif()
configure_file(tools/build_info.cc.in ${PROJECT_BINARY_DIR}/tools/build_info.cc @ONLY)
add_custom_target(faultline_commit BYPRODUCTS ${PROJECT_BINARY_DIR}/tools/commit.h COMMENT "Looking up the commit" VERBATIM
  COMMAND ${CMAKE_COMMAND} -D SOURCE=${CMAKE_CURRENT_SOURCE_DIR} -D RELEASE=v${FAULTLINE_VERSION}
    -D HEADER=${PROJECT_BINARY_DIR}/tools/commit.h -P ${CMAKE_CURRENT_SOURCE_DIR}/tools/commit.cmake)
target_sources(faultline_tools PRIVATE ${PROJECT_BINARY_DIR}/tools/build_info.cc)
add_dependencies(faultline_tools faultline_commit)
add_library(faultline_main OBJECT tools/main.cc)
foreach(part faultline_tools faultline_bindings faultline_main)
  target_link_libraries(${part} PUBLIC faultline_scenarios faultline_protocols faultline_invariants faultline_fuzz_proto
    CLI11::CLI11 Threads::Threads)
endforeach()

# Of a function that several have, the linker takes the first one: those that are optimised most stand first.
add_executable(faultline $<TARGET_OBJECTS:faultline_bindings> $<TARGET_OBJECTS:faultline_invariants>
  $<TARGET_OBJECTS:faultline_tools> $<TARGET_OBJECTS:faultline_main>)
target_link_libraries(faultline PRIVATE faultline_scenarios faultline_protocols faultline_consistency
  faultline_fuzz_proto CLI11::CLI11 Threads::Threads)

include(tools/program.cmake)
faultline_reads_zstd(faultline)

# The same program in one file that needs no library, for tools/package. Abseil's archives need one another in no order.
find_library(ABSL_ARCHIVE libabsl_strings.a)
if(ABSL_ARCHIVE)
  cmake_path(GET ABSL_ARCHIVE PARENT_PATH ARCHIVES)
  file(GLOB ABSL_ARCHIVES ${ARCHIVES}/libabsl_*.a)
  add_executable(faultline_static EXCLUDE_FROM_ALL $<TARGET_OBJECTS:faultline_bindings>
    $<TARGET_OBJECTS:faultline_invariants> $<TARGET_OBJECTS:faultline_tools> $<TARGET_OBJECTS:faultline_main>)
  target_link_options(faultline_static PRIVATE -static)
  set_target_properties(faultline_static PROPERTIES LINK_SEARCH_START_STATIC ON LINK_SEARCH_END_STATIC ON)
  target_link_libraries(faultline_static PRIVATE -Wl,--start-group)
  foreach(part scenarios protocols consistency sim core fuzz_proto scenario_proto otlp_proto)
    target_link_libraries(faultline_static PRIVATE $<TARGET_FILE:faultline_${part}>)
    add_dependencies(faultline_static faultline_${part})
  endforeach()
  target_link_libraries(faultline_static PRIVATE ${ABSL_ARCHIVES} libprotobuf.a libz.a -Wl,--end-group)
  faultline_reads_zstd(faultline_static)
endif()

include(tools/build_speed.cmake)

foreach(part core protocols sim consistency scenarios invariants tools bindings main fuzz_proto)
  add_library(faultline::faultline_${part} ALIAS faultline_${part})
endforeach()
if(PROJECT_IS_TOP_LEVEL)
  include(tools/install.cmake)
else()
  # Ours are found as "sim/plan.h"; and whoever includes them compiles as we compile, or digests would differ.
  target_compile_features(faultline_core PUBLIC cxx_std_20)
  target_compile_options(faultline_core INTERFACE -ffp-contract=off)
  target_include_directories(faultline_core INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
endif()

if(FAULTLINE_TESTS)
  enable_testing()
  add_subdirectory(tests)
  if(FAULTLINE_BENCHMARKS)
    add_subdirectory(tests/benchmarks)  # from here, so that the target tests/all is tests alone
  endif()
endif()
