# The libraries that only faultline's sources include. An installation has its own copy of each archive, so a user's
# project needs none of them.

# Gives all sources the header, and the users of the target the library, if one follows. The package is Debian's.
function(faultline_uses target package header)
  set(library ${ARGN})
  find_path(FAULTLINE_${package}_INCLUDE ${header})
  if(NOT FAULTLINE_${package}_INCLUDE)
    message(FATAL_ERROR "${header} was not found (Debian: ${package}); tools/bootstrap installs it")
  endif()
  include_directories(SYSTEM ${FAULTLINE_${package}_INCLUDE})
  if(NOT library)
    return()
  endif()

  # An archive from elsewhere may need further libraries.
  if(FAULTLINE_${package}_INCLUDE STREQUAL /usr/include AND EXISTS /etc/debian_version)
    set(archive lib${library}.a)
  endif()
  find_library(FAULTLINE_${package}_LIBRARY NAMES ${archive} ${library} NAMES_PER_DIR REQUIRED)
  set(found ${FAULTLINE_${package}_LIBRARY})
  set(installed ${found})
  if(PROJECT_IS_TOP_LEVEL AND found MATCHES "\\.a$")
    include(GNUInstallDirs)
    set(folder ${CMAKE_INSTALL_LIBDIR}/faultline)
    file(REAL_PATH ${found} real)
    install(FILES ${real} DESTINATION ${folder} RENAME lib${library}.a)
    install(FILES /usr/share/doc/${package}/copyright DESTINATION ${folder} RENAME lib${library}.copyright OPTIONAL)
    set(installed $<INSTALL_PREFIX>/${folder}/lib${library}.a)
  endif()
  target_link_libraries(${target} INTERFACE $<BUILD_INTERFACE:${found}> $<INSTALL_INTERFACE:${installed}>)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_OWN_COPIES ${found})  # for the static programs
endfunction()

faultline_uses(faultline_core libboost-dev boost/beast/http.hpp)
faultline_uses(faultline_core libutfcpp-dev utf8.h)
faultline_uses(faultline_protocols libzstd-dev zstd.h zstd)
faultline_uses(faultline_protocols zlib1g-dev zlib.h z)

# Programs list the objects of faultline_tools, which carry no dependencies. All of them link faultline_scenarios.
# An archive comes before those that it needs.
faultline_uses(faultline_scenarios libyaml-cpp-dev yaml-cpp/parser.h yaml-cpp)
faultline_uses(faultline_scenarios libpugixml-dev pugixml.hpp pugixml)
faultline_uses(faultline_scenarios libnghttp2-dev nghttp2/nghttp2.h nghttp2)
faultline_uses(faultline_scenarios libarchive-dev archive.h archive)
faultline_uses(faultline_scenarios nettle-dev nettle/sha2.h nettle)
faultline_uses(faultline_scenarios libzstd-dev zstd.h zstd)
faultline_uses(faultline_scenarios zlib1g-dev zlib.h z)

if(FAULTLINE_TRACES)
  faultline_uses(faultline_tracer libcapstone-dev capstone/capstone.h capstone)
  faultline_uses(faultline_tracer libdw-dev elfutils/libdwfl.h dw)
  faultline_uses(faultline_tracer libelf-dev libelf.h elf)
  faultline_uses(faultline_tracer liblzma-dev lzma.h lzma)
  faultline_uses(faultline_tracer libbz2-dev bzlib.h bz2)
  faultline_uses(faultline_tracer libzstd-dev zstd.h zstd)
  faultline_uses(faultline_tracer zlib1g-dev zlib.h z)
endif()
