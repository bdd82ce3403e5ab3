cmake_minimum_required(VERSION 3.25)
project(fragile LANGUAGES CXX)
find_package(faultline 0.1.0 REQUIRED)  # later releases must accept this

faultline_program(fragile fragile.cc)
target_compile_options(fragile PRIVATE -O2)

# The installed faultline has no sanitizers. tests/sanitizers/CMakeLists.txt explains -no-pie.
faultline_program(fragile_debug fragile.cc)
target_compile_options(fragile_debug PRIVATE -g -fsanitize=address,undefined)
target_link_options(fragile_debug PRIVATE -no-pie -fsanitize=address,undefined)
