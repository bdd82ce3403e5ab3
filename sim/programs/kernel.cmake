# The simulated kernel is a part of faultline_sim. The tracer is a library of its own, because it reads the real clock
# and environment, which tests/lint/symbols.sh forbids in the simulation. Except on x86-64 Linux,
# faultline is built without both, and says so when a scenario names a program.
add_library(faultline_tracer STATIC)
target_link_libraries(faultline_tracer PUBLIC faultline_sim)
set(PROGRAMS ${CMAKE_CURRENT_LIST_DIR})
target_sources(faultline_sim PRIVATE ${PROGRAMS}/plan.cc ${PROGRAMS}/root.cc)
set(FAULTLINE_TRACES OFF)
if(NOT LINUX OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 OR NOT CMAKE_SIZEOF_VOID_P EQUAL 8 OR CMAKE_CROSSCOMPILING)
  faultline_leaves_out("whole programs as nodes" "they need x86-64 Linux")
  target_sources(faultline_tracer PRIVATE ${PROGRAMS}/unavailable.cc)
  return()
endif()
set(FAULTLINE_TRACES ON)
find_library(FAULTLINE_SECCOMP_LIBRARY seccomp REQUIRED)
find_path(FAULTLINE_SECCOMP_INCLUDE seccomp.h REQUIRED)

# The vDSO runs inside other programs, so it gets none of this build's options.
set(VDSO ${PROGRAMS}/tracer/build_time/vdso)
add_custom_command(OUTPUT vdso.so DEPENDS ${VDSO}.cc ${VDSO}.ld ${PROGRAMS}/tracer/clock_page.h VERBATIM
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -O2 -I${PROJECT_SOURCE_DIR} -fPIC -shared -nostdlib -s -fno-stack-protector
    -fno-asynchronous-unwind-tables -fno-exceptions -T ${VDSO}.ld
    -Wl,--hash-style=both,-soname,linux-vdso.so.1,--build-id=none,--no-undefined ${VDSO}.cc -o vdso.so)
add_executable(faultline_generate ${PROGRAMS}/tracer/build_time/generate.cc)
target_include_directories(faultline_generate SYSTEM PRIVATE ${FAULTLINE_SECCOMP_INCLUDE})
target_link_libraries(faultline_generate PRIVATE faultline_options ${FAULTLINE_SECCOMP_LIBRARY})
add_custom_command(OUTPUT tracer_data.cc DEPENDS faultline_generate ${PROJECT_BINARY_DIR}/vdso.so
  COMMAND faultline_generate vdso.so > tracer_data.cc)

add_library(faultline_kernel OBJECT ${PROJECT_BINARY_DIR}/tracer_data.cc)
target_link_libraries(faultline_kernel PRIVATE faultline_core)
# With -O2, runs are only about 1 % quicker, since the programs and the real kernel take most of the time.
target_compile_options(faultline_kernel PRIVATE $<$<CONFIG:Release>:-O1>)
set_target_properties(faultline_kernel PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
foreach(folder files kernel net)
  file(GLOB sources CONFIGURE_DEPENDS ${PROGRAMS}/${folder}/*.cc)
  target_sources(faultline_kernel PRIVATE ${sources})
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${folder})
endforeach()
target_sources(faultline_sim PRIVATE $<TARGET_OBJECTS:faultline_kernel>)

file(GLOB sources CONFIGURE_DEPENDS ${PROGRAMS}/tracer/*.cc ${PROGRAMS}/tracer/inside/*.cc)
target_sources(faultline_tracer PRIVATE ${sources})
target_compile_options(faultline_tracer PRIVATE $<$<CONFIG:Release>:-O1>)
set_target_properties(faultline_tracer PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_BATCH_SIZE 66)
