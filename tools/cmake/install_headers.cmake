# Installs the headers for authors (docs/compatibility.md), and all that they include. The others are internal.
# ROOTS has the source folder and the build folder, and TO is the folder for headers.
cmake_minimum_required(VERSION 3.25)
list(GET ROOTS 0 source)
set(wanted invariants/examples.h invariants/invariant.h tools/bind.h tools/bind_backend.h tools/conformance/suite.h
  tools/rapidcheck.h tools/runtime/driver.h tools/runtime/json_api.h)  # faultline_server includes the last two
file(GLOB found RELATIVE ${source} ${source}/protocols/core/facts/*.h ${source}/protocols/foreign/*.h)
list(APPEND wanted ${found})

cmake_path(ABSOLUTE_PATH TO BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}")
while(wanted)
  list(POP_BACK wanted header)
  if(seen_${header})
    continue()
  endif()
  set(seen_${header} ON)
  foreach(root ${ROOTS})
    if(EXISTS ${root}/${header})  # not those of Abseil and Protobuf
      cmake_path(GET header PARENT_PATH folder)
      file(INSTALL ${root}/${header} DESTINATION ${TO}/${folder})
      file(STRINGS ${root}/${header} lines REGEX "^#include \"")
      list(TRANSFORM lines REPLACE "^#include \"([^\"]+)\".*" "\\1")
      list(APPEND wanted ${lines})
    endif()
  endforeach()
endwhile()
