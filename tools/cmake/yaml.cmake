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

set(YAML_LIBRARY ${FAULTLINE_YAML_LIBRARY})
set(INSTALLED_YAML_LIBRARY ${YAML_LIBRARY})
if(PROJECT_IS_TOP_LEVEL AND YAML_LIBRARY MATCHES "\\.a$")
  include(GNUInstallDirs)
  file(REAL_PATH ${YAML_LIBRARY} archive)
  install(FILES ${archive} DESTINATION ${CMAKE_INSTALL_LIBDIR}/faultline RENAME libyaml-cpp.a)
  install(FILES /usr/share/doc/libyaml-cpp-dev/copyright DESTINATION ${CMAKE_INSTALL_LIBDIR}/faultline
    RENAME libyaml-cpp.copyright OPTIONAL)
  set(INSTALLED_YAML_LIBRARY $<INSTALL_PREFIX>/${CMAKE_INSTALL_LIBDIR}/faultline/libyaml-cpp.a)
endif()
include_directories(SYSTEM ${FAULTLINE_YAML_INCLUDE})
# Programs list the objects of faultline_tools, which carry no dependencies. All of them link this library.
target_link_libraries(faultline_scenarios INTERFACE $<BUILD_INTERFACE:${YAML_LIBRARY}>
  $<INSTALL_INTERFACE:${INSTALLED_YAML_LIBRARY}>)
