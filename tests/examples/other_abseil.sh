#!/bin/sh
# Checks that find_package(faultline) stops at another release of Abseil than the one that built it, and names both.
#
#   other_abseil.sh BUILD ABSEIL_CMAKE_FOLDER
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
own=$(sed -n 's/^set(PACKAGE_VERSION "\([0-9.]*\)")$/\1/p' "$2/abslConfigVersion.cmake")

# The libraries are mocks. Only the installed faultlineConfig.cmake is real.
mkdir faultline absl others
cp "$1/to_install/faultlineConfig.cmake" faultline
touch faultline/faultlineTargets.cmake faultline/program.cmake absl/abslConfig.cmake others/CLI11Config.cmake \
  others/FindThreads.cmake
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES NONE)
add_library(protobuf::libprotobuf INTERFACE IMPORTED)
set(Threads_FOUND TRUE)
find_package(faultline REQUIRED)
END

configures_with() {
  printf 'set(PACKAGE_VERSION "%s")\n' "$1" >absl/abslConfigVersion.cmake
  cmake --fresh -B build -G Ninja "-Dfaultline_DIR=$work/faultline" "-Dabsl_DIR=$work/absl" "-DCLI11_DIR=$work/others" \
    "-DCMAKE_MODULE_PATH=$work/others" >said 2>&1
}
fail() {
  echo "FAILED: $1"
  cat said
  exit 1
}

configures_with "$own" || fail "faultline refuses its own Abseil"
if configures_with 20990101; then fail "faultline accepts another Abseil"; fi
for word in "$own" 20990101 tools/run; do grep -q "$word" said || fail "the message lacks $word"; done
