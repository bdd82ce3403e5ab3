# yaml-cpp, for `faultline import`. Projects that were written for an earlier release must build without it:
#
#   * An installation has its own copy of the archive. No installed header includes yaml-cpp.
#   * As a subproject, faultline builds without the library, and `import` then names the missing package.
find_library(FAULTLINE_YAML_LIBRARY NAMES libyaml-cpp.a yaml-cpp NAMES_PER_DIR)
find_path(FAULTLINE_YAML_INCLUDE yaml-cpp/parser.h)
if(NOT FAULTLINE_YAML_LIBRARY OR NOT FAULTLINE_YAML_INCLUDE)
  if(PROJECT_IS_TOP_LEVEL)
    message(FATAL_ERROR "yaml-cpp was not found (Debian: libyaml-cpp-dev)")
  endif()
  faultline_leaves_out("Collector configurations in YAML" "yaml-cpp was not found (Debian: libyaml-cpp-dev)")
  add_compile_definitions(FAULTLINE_WITHOUT_YAML)
  return()
endif()

include_directories(SYSTEM ${FAULTLINE_YAML_INCLUDE})
# Programs list the objects of faultline_tools, which carry no dependencies. All of them link this library.
faultline_link_own_copy(faultline_scenarios ${FAULTLINE_YAML_LIBRARY} libyaml-cpp-dev)
