#!/bin/sh
# Checks the files that users receive: the installation of the Dockerfile, and the licence notices of the packages.
#
#   distribution.sh BUILD
set -eu
build=$(realpath "$1")
root=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

prefix=$(sed -n 's|^RUN cmake --install /faultline/build/release --prefix ||p' "$root/Dockerfile")
cmake --install "$build" --prefix "$work/image$prefix" >/dev/null
env PATH="$work/image/usr/local/bin:$work/image/usr/bin" faultline --version || fail "the image's PATH has no faultline"

# same SOURCE INSTALLED
same() { diff -r -x build -x found "$root/$1" "image$prefix/share/$2" || fail "$1 is not installed as share/$2"; }
for part in docs README.md CHANGELOG.md CONTRIBUTING.md LICENSE; do same "$part" "doc/faultline/$part"; done
cmake --install "$build" --prefix "$work/tarball" --component manual >/dev/null
diff -r "image$prefix/share/doc" tarball/share/doc || fail "the tarball's manual is incomplete"

mkdir stranger
printf 'rule link\n  command = c++ /nowhere/libstranger.a\nbuild faultline_static faultline_node_static: link\n' >stranger/build.ninja
: >stranger/CMakeCache.txt
"$root/tools/notices" stranger incomplete >out 2>&1
grep -q '^warning: add the licence' out || fail "a library without a notice gets no warning"

if ! [ -f /usr/share/doc/libabsl-dev/copyright ]; then
  echo "skipped: the licence notices need Debian's packages"
  exit 77
fi
"$root/tools/notices" "$build" notices >out 2>&1
if grep '^warning' out; then fail "a notice is missing"; fi
for source in abseil boost capstone cli11 gcc glibc libarchive nettle nghttp2 protobuf pugixml utfcpp yaml-cpp zlib; do
  grep -q "${source}[-0-9.]* (= " out || fail "Built-Using lacks $source"
  grep -q "Source package: $source" notices/NOTICE || fail "the notices lack $source"
done
grep -q 'University of Cincinnati' notices/NOTICE || fail "the notices lack the copyright of CLI11"
[ -s notices/LGPL-2.1 ] || fail "the notices lack the licence of glibc"
