#!/bin/sh
# Checks that a changed file changes the source that embeds it. Otherwise ccache may return the earlier object.
#
#   embedding.sh TREE
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >CMakeLists.txt <<END
cmake_minimum_required(VERSION 3.25)
project(embedding LANGUAGES NONE)
include("$1/scenarios/embed.cmake")
faultline_embed("$work/embedded.cc" scenarios Files "$work" "$work/file")
END
echo one >file
cmake -B build -G Ninja
cp embedded.cc first.cc
sleep 1 # file times may be coarse
echo two >file
cmake --build build
if cmp embedded.cc first.cc; then exit 1; fi
