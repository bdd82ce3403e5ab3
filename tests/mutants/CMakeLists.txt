# Mutants of protocols. Each <protocol>/*.patch plants one bug in the protocol's sources, and is built into a program,
# its hunter (docs/development/testing.md). No hunter is part of `all`: tests/mutants/hunt builds those that it needs.
add_subdirectory(consistency)
add_subdirectory(values)

# The code that all hunters share, compiled once. It omits the bindings, which would link in the unpatched protocol.
add_library(faultline_hunter STATIC EXCLUDE_FROM_ALL hunter.cc $<TARGET_OBJECTS:faultline_tools>)
target_link_libraries(faultline_hunter PUBLIC faultline_harness faultline_fuzz_proto CLI11::CLI11 Threads::Threads)

# The engine's headers, precompiled for each optimisation level. Of protocols/, they include only the files that match
# ENGINE_SOURCES. Warnings are off: a mutant may leave code unused.
set(ENGINE_SOURCES "/protocols/(core/|collector/traffic\\.h|tracing/span\\.h)")
set(engine_headers tests/mutants/hunter.h tools/binding/bound.h tools/binding/parameters.h)
file(CONFIGURE OUTPUT empty.cc CONTENT "")
foreach(level Og O1)
  add_library(mutant_headers_${level} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/empty.cc)
  target_link_libraries(mutant_headers_${level} PRIVATE faultline_hunter)
  target_compile_options(mutant_headers_${level} PRIVATE -w $<$<CONFIG:Release>:-${level}>)
  faultline_precompile_headers(mutant_headers_${level} ${engine_headers})
endforeach()
# These do not use the engine.
set_source_files_properties(${CMAKE_SOURCE_DIR}/protocols/collector/tiers/node.cc
  ${CMAKE_SOURCE_DIR}/protocols/collector/collector.cc
  ${CMAKE_SOURCE_DIR}/protocols/coordination/service.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON)

# Builds the hunter of one mutant from one source file, with the patched headers first on the include path. A patched
# .cc file is compiled too, and the linker then omits the original from the libraries.
function(faultline_mutant header name planted)
  cmake_path(GET header STEM protocol)
  set(target mutant_${protocol}_${name})
  set(HEADER ${header})
  set(NAME ${protocol})
  set(BINDING ${BINDING_OF_${protocol}})
  set(binding ${CMAKE_CURRENT_BINARY_DIR}/${protocol}/planted.cc)
  configure_file(planted.cc.in ${binding} @ONLY)
  add_executable(${target} EXCLUDE_FROM_ALL ${ARGN} $<TARGET_OBJECTS:faultline_invariants>)
  if("${ARGN}" MATCHES "/protocols/(collector|tracing)/[a-z_/]*\\.cc")
    # The original shares its object with other sources, and the linker takes the first definition. calls.cc may have
    # inlined the original.
    target_sources(${target} PRIVATE ${CMAKE_SOURCE_DIR}/protocols/collector/calls.cc
      $<TARGET_OBJECTS:mutant_${protocol}_nothing> $<TARGET_OBJECTS:faultline_bindings>)
    target_link_options(${target} PRIVATE -Wl,--allow-multiple-definition)
  elseif("${ARGN}" MATCHES "/protocols/collector/tiers/")  # all tiers are in node.cc; use the program's bindings
    target_sources(${target} PRIVATE ${CMAKE_SOURCE_DIR}/protocols/collector/tiers/node.cc
      $<TARGET_OBJECTS:mutant_${protocol}_nothing> $<TARGET_OBJECTS:faultline_bindings>)
  elseif("${ARGN}" MATCHES "/protocols/collector/")  # likewise the applications
    target_sources(${target} PRIVATE ${CMAKE_SOURCE_DIR}/protocols/collector/collector.cc
      $<TARGET_OBJECTS:mutant_${protocol}_nothing> $<TARGET_OBJECTS:faultline_bindings>)
  else()
    target_sources(${target} PRIVATE ${binding})
  endif()
  # the service's replicated state
  if("${ARGN}" MATCHES "/protocols/coordination/([a-z]*_table|tables|decision_record)\\.h")
    target_sources(${target} PRIVATE ${CMAKE_SOURCE_DIR}/protocols/coordination/service.cc)
  endif()
  target_include_directories(${target} BEFORE PRIVATE ${planted})
  target_link_libraries(${target} PRIVATE faultline_hunter)
  # A sample takes longer to compile than to hunt, so it gets -Og.
  file(STRINGS ${patch} sample REGEX "^Sample: yes$")
  set(level O1)
  if(sample)
    set(level Og)
  endif()
  target_compile_options(${target} PRIVATE -w $<$<CONFIG:Release>:-${level}>)
  if(NOT "${ARGN}" MATCHES "${ENGINE_SOURCES}")  # or the precompiled original would hide the patched file
    target_precompile_headers(${target} REUSE_FROM mutant_headers_${level})
  endif()
  # Not every protocol's requests can be written in a conversation.
  file(STRINGS ${patch} stories REGEX "^Story: ")
  if(stories)
    target_compile_definitions(${target} PRIVATE MUTANT_HAS_STORIES)
  endif()
  set_target_properties(${target} PROPERTIES OUTPUT_NAME ${name}
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${protocol})
endfunction()

foreach(header ${PROTOCOL_HEADERS})  # as the command line knows them
  cmake_path(GET header STEM protocol)
  file(GLOB patches CONFIGURE_DEPENDS ${protocol}/*.patch)
  if(NOT patches)
    continue()
  endif()
  # The control: the unpatched protocol, from the program's own objects.
  add_executable(mutant_${protocol}_nothing EXCLUDE_FROM_ALL control.cc $<TARGET_OBJECTS:faultline_bindings>
    $<TARGET_OBJECTS:faultline_invariants>)
  target_compile_definitions(mutant_${protocol}_nothing PRIVATE HUNTED_PROTOCOL="${protocol}")
  target_link_libraries(mutant_${protocol}_nothing PRIVATE faultline_hunter)
  set_target_properties(mutant_${protocol}_nothing PROPERTIES OUTPUT_NAME nothing
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${protocol})
  foreach(patch ${patches})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    cmake_path(GET patch STEM name)
    set(planted ${CMAKE_CURRENT_BINARY_DIR}/${protocol}/planted/${name})
    file(STRINGS ${patch} sources REGEX "^\\+\\+\\+ b/")
    list(TRANSFORM sources REPLACE "^\\+\\+\\+ b/([^ \t]+).*" "\\1")
    list(TRANSFORM sources PREPEND ${planted}/ OUTPUT_VARIABLE outputs)
    list(TRANSFORM sources PREPEND ${CMAKE_SOURCE_DIR}/)
    add_custom_command(OUTPUT ${outputs} DEPENDS ${patch} ${sources} plant.sh
      COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/plant.sh ${PATCH} ${patch} ${CMAKE_SOURCE_DIR} ${planted} Id Breaks Source
      COMMENT "Planting ${name} in ${protocol}" VERBATIM)
    faultline_mutant(${header} ${name} ${planted} ${outputs})
  endforeach()
  # The test builds and kills only the samples; tests/mutants/hunt runs all mutants on request. These tests run one at a
  # time, because they build in this folder.
  add_test(NAME mutants.protocols.${protocol} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/hunt --sample --protocol ${protocol}
    --build ${CMAKE_BINARY_DIR})
  set_tests_properties(mutants.protocols.${protocol} PROPERTIES TIMEOUT 600 RESOURCE_LOCK mutants)
endforeach()

add_test(NAME mutants.lint_burglars COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/lint_burglars.sh
  ${CMAKE_CURRENT_BINARY_DIR}/burglars)
add_test(NAME mutants.row COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/row_test.sh)
add_test(NAME mutants.found COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/found_test.sh)
add_test(NAME mutants.killers COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/killers_test.sh)
set_tests_properties(mutants.lint_burglars mutants.row mutants.found PROPERTIES TIMEOUT 120)

faultline_suite(mutants)

# Any change of a protocol may outdate a patch, so every run of CI checks that they all apply.
add_test(NAME mutants.lint COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/lint.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(mutants.lint PROPERTIES TIMEOUT 300 LABELS slow)
