# Guests are the small programs that tests run on simulated machines. A sanitizer's runtime would be a program of its
# own there, so they get none of the build's options.
set_directory_properties(PROPERTIES COMPILE_OPTIONS "" LINK_OPTIONS "")
file(GLOB GUESTS CONFIGURE_DEPENDS guests/*.cc)
foreach(source ${GUESTS})
  cmake_path(GET source STEM name)
  add_executable(guest_${name} ${source})
  set_target_properties(guest_${name} PROPERTIES OUTPUT_NAME ${name} RUNTIME_OUTPUT_DIRECTORY guests)
  target_compile_options(guest_${name} PRIVATE -O0)
  target_link_libraries(guest_${name} PRIVATE faultline_options Threads::Threads)
  add_dependencies(programs_test guest_${name})
endforeach()
target_compile_options(guest_races PRIVATE -g)  # stories name its lines
