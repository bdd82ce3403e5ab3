# Builds your own programs that contain all of faultline. Works with find_package(faultline), FetchContent and
# add_subdirectory.
#
# faultline_program(NAME SOURCE...) builds faultline's command line, extended by the protocols and invariants that these
# sources register. With LIBRARY it leaves out `main`, for a test suite. FOREIGN is accepted and has no effect.
function(faultline_program name)
  cmake_parse_arguments(program "LIBRARY;FOREIGN" "" "" ${ARGN})
  add_executable(${name} ${program_UNPARSED_ARGUMENTS})
  faultline_links_all(${name} PRIVATE)
  if(NOT program_LIBRARY)
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:faultline::faultline_main>)
  endif()
  faultline_precompile_binding(${name})
  faultline_link_quickly(${name})
endfunction()

function(faultline_links_all name scope)
  target_sources(${name} ${scope} $<TARGET_OBJECTS:faultline::faultline_tools>
    $<TARGET_OBJECTS:faultline::faultline_bindings> $<TARGET_OBJECTS:faultline::faultline_invariants>)
  target_link_libraries(${name} ${scope} faultline::faultline_scenarios faultline::faultline_protocols
    faultline::faultline_consistency faultline::faultline_fuzz_proto CLI11::CLI11 Threads::Threads)
  faultline_catches_crashes(${name} ${scope})
endfunction()

# Most of the time to compile a binding goes to tools/bind.h, so it is precompiled for the sources that include it.
# CMAKE_DISABLE_PRECOMPILE_HEADERS turns that off. faultline's own tests compile each binding only once.
function(faultline_precompile_binding name)
  if(NOT CMAKE_PROJECT_NAME STREQUAL faultline)  # at the end of the folder, since the caller may yet add sources
    cmake_language(EVAL CODE "cmake_language(DEFER CALL faultline_precompile_now [[${name}]])")
  endif()
endfunction()

function(faultline_precompile_now name)
  get_target_property(own ${name} PRECOMPILE_HEADERS)
  get_target_property(reused ${name} PRECOMPILE_HEADERS_REUSE_FROM)
  get_target_property(sources ${name} SOURCES)
  list(FILTER sources EXCLUDE REGEX "^\\$<TARGET_OBJECTS:")
  if(own OR reused OR sources MATCHES "\\$<")
    return()
  endif()
  set(others ${sources})
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE path)
    if(EXISTS "${path}")
      # A macro that the source defines may change the header's meaning.
      file(STRINGS "${path}" lines REGEX "^ *# *(include.*tools/bind(_backend)?\\.h|define|undef)")
      if(lines MATCHES "tools/bind" AND NOT lines MATCHES "# *(define|undef)")
        list(REMOVE_ITEM others "${source}")
      endif()
    endif()
  endforeach()
  if(NOT "${others}" STREQUAL "${sources}")
    target_precompile_headers(${name} PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<tools/bind.h$<ANGLE-R>>")
    set_property(SOURCE ${others} PROPERTY SKIP_PRECOMPILE_HEADERS ON)
  endif()
endfunction()

function(faultline_link_quickly name)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=gold FAULTLINE_HAS_GOLD)
  get_directory_property(options LINK_OPTIONS)
  set(options "${options} ${CMAKE_EXE_LINKER_FLAGS} ${CMAKE_CXX_FLAGS}")
  if(FAULTLINE_HAS_GOLD AND NOT options MATCHES "-fuse-ld|-fsanitize|-flto")
    target_link_options(${name} BEFORE PRIVATE -fuse-ld=gold)
  endif()
endfunction()

# Makes `assert`, `exit` and the reports of sanitizers violate `no-crash` (protocols/core/hooks.cc). If UBSan may
# recover, it reports each place only once, so a second run would hold.
function(faultline_catches_crashes name)  # a scope may follow
  set(scope ${ARGN} PRIVATE)
  list(GET scope 0 scope)
  target_compile_options(${name} ${scope} -fno-sanitize-recover=undefined)
  if(APPLE)  # its linker has no --wrap
    return()
  endif()
  target_link_options(${name} ${scope} LINKER:--wrap=__assert_fail,--wrap=exit,--wrap=_Znwm)
  foreach(size 1 2 4 8 16 _n)
    target_link_options(${name} ${scope} LINKER:--wrap=__asan_report_load${size},--wrap=__asan_report_store${size})
  endforeach()
  target_link_libraries(${name} ${scope} ${CMAKE_DL_LIBS})
endfunction()

# Compiles sources that several programs share only once: faultline_part(ledger_node ledger.cc), then
# target_link_libraries(PROGRAM PRIVATE ledger_node) for each program.
function(faultline_part name)
  add_library(${name} OBJECT ${ARGN})
  target_compile_options(${name} PRIVATE -fno-sanitize-recover=undefined)
  target_link_libraries(${name} PUBLIC faultline::faultline_scenarios faultline::faultline_protocols
    faultline::faultline_consistency)
  faultline_precompile_binding(${name})
endfunction()

# faultline_server(NAME HEADER NODE) builds a server that runs the node on real sockets and disks, as in
# faultline_server(ledger_server ledger.h ledger::Node). `check` finds the protocol of its logs by the name of the node's
# namespace. If you registered another name, add PROTOCOL and that name.
function(faultline_server name header node)
  cmake_parse_arguments(server "" PROTOCOL "" ${ARGN})
  if(NOT TARGET faultline::faultline_runtime)
    message(FATAL_ERROR "faultline was installed without its runtime: build the target faultline-node, and install again")
  endif()
  if(NOT server_PROTOCOL)
    string(REGEX MATCH "[A-Za-z0-9_]+" server_PROTOCOL "${node}")
  endif()
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${header}")
    cmake_path(ABSOLUTE_PATH header)
  endif()
  file(CONFIGURE OUTPUT ${name}_main.cc @ONLY CONTENT [[// Generated: the server of @node@.
#include "@header@"
#include "tools/runtime/driver.h"
#include "tools/runtime/json_api.h"

int main(int argc, char** argv) {
  using Driver = tools::runtime::Driver<@node@, tools::runtime::JsonApi>;
  return tools::runtime::Main(argc, argv, {{"@server_PROTOCOL@", "", Driver::Make}});
}
]])
  add_executable(${name} ${CMAKE_CURRENT_BINARY_DIR}/${name}_main.cc)
  target_link_libraries(${name} PRIVATE faultline::faultline_runtime)
endfunction()

# For a test suite: target_link_libraries(my_test PRIVATE faultline::faultline) gives it the simulator, the shipped
# protocols and invariants, and RapidCheck. A project's own target `rapidcheck` goes before the installed library.
if(NOT TARGET faultline::faultline)
  if(TARGET faultline_core)  # a subproject, whose parent must see the target
    add_library(faultline::faultline INTERFACE IMPORTED GLOBAL)
  else()
    add_library(faultline::faultline INTERFACE IMPORTED)
  endif()
  faultline_links_all(faultline::faultline INTERFACE)
  find_library(FAULTLINE_RAPIDCHECK_LIBRARY rapidcheck)
  target_link_libraries(faultline::faultline INTERFACE $<TARGET_NAME_IF_EXISTS:rapidcheck_gtest>
    "$<IF:$<TARGET_EXISTS:rapidcheck>,rapidcheck,$<$<BOOL:${FAULTLINE_RAPIDCHECK_LIBRARY}>:${FAULTLINE_RAPIDCHECK_LIBRARY}>>")
endif()
