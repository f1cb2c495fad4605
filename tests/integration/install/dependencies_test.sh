#!/usr/bin/env bash
# Configuring rejects another CAF, leaves out jobs for another wabt, and takes an installed BLAKE3.
set -euo pipefail
source_folder=$(readlink -f "$(dirname "$0")/../../..")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

# find_in_project PACKAGE [OPTION]…: configures a project with Starling's own find_package line.
find_in_project() {
  {
    echo 'cmake_minimum_required(VERSION 4.4)'
    echo 'project(trial C)'
    grep "find_package($1 " "$source_folder/CMakeLists.txt"
  } >CMakeLists.txt
  cmake --fresh -G Ninja -B build "-DCMAKE_MODULE_PATH=$source_folder/cmake" \
    "-DCMAKE_PREFIX_PATH=$scratch" "${@:2}" >log 2>&1
}

mkdir -p include/{caf,wabt} lib
touch include/caf/all.hpp include/blake3.h
echo '#define CAF_VERSION 10100' >include/caf/config.hpp
echo '#define WABT_VERSION_STRING "1.0.40"' >include/wabt/config.h
if find_in_project CAF; then exit 1; fi
grep 'unsuitable version "1.1.0"' log
cmake -S "$source_folder" -B whole -G Ninja "-DWABT_INCLUDE_DIR=$scratch/include" >log 2>&1
grep 'STARLING_JOBS is left out, because it needs wabt .*found: 1.0.40' log
grep 'STARLING_FEDERATION is left out' log
ninja -C whole -n starling starling-core >/dev/null

find_in_project BLAKE3  # a header alone is not taken for the sources
sources=$(sed -n 's/^BLAKE3_SOURCE_DIR:PATH=//p' build/CMakeCache.txt)
ar rc lib/libblake3.a
find_in_project BLAKE3 "-DCMAKE_IGNORE_PATH=$sources"
grep "Found BLAKE3: $scratch/lib/libblake3.a" log
