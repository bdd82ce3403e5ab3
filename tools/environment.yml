# A compiler and the libraries that faultline needs, from conda-forge. This works on any Linux, and needs no root:
#
#   micromamba create -y -f tools/environment.yml      or: conda env create -f tools/environment.yml
#   micromamba activate faultline
#   tools/run
name: faultline
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx
  - binutils
  - cmake
  - ninja
  - pkg-config
  - libabseil
  - libprotobuf
  - cli11
  - yaml-cpp
  - libnghttp2
  - libarchive
  - nettle
  - libcapstone
  - elfutils
  - liblzma-devel
  - bzip2
  - zlib
  - zstd
  - libseccomp
  - libboost-headers
  - utfcpp
  - pugixml
  - gtest
  - gmock
  - rapidcheck
  - benchmark
  - patch
  - curl
  - ccache
