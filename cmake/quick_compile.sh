#!/usr/bin/env bash
# The quick build's compiler launcher; see docs/decisions/0054-two-compilers-in-the-quick-build.md.
# Usage: quick_compile.sh GCC OPTION…      in the build folder
# A C++23 command with -Og and -DSTARLING_PRECOMPILED=NAME goes to clang, with precompiled/NAME.pch.
# Any other runs as it is.
set -euo pipefail
command=("$@") options=() level='' standard='' header='' output=''
while shift && [ $# -gt 0 ]; do
  case $1 in
    -O*) level=$1 ;;
    -std=*) standard=$1 ;;
    -DSTARLING_PRECOMPILED=*) header=${1#*=} ;;
    -DSTARLING_GCC_FOLDER=*) options+=("--gcc-install-dir=${1#*=}") ;;
    -o) output=$2 && shift ;;
    -fPIE | --param=*) ;;
    *) options+=("$1") ;;
  esac
done
[[ $level == -Og && $standard == -std=c++23 && -n $header ]] || exec "${command[@]}"

export GLIBC_TUNABLES=glibc.malloc.hugetlb=1  # far fewer page faults
# -O1 only permits inlining here. Like GCC at -Og, it fuses no multiplication with an addition.
clang=(clang++-22 -Wno-unknown-warning-option "${options[@]}" -Wno-sign-conversion
  -std=c++23 -fPIC -pthread -O1 -ffp-contract=off -fno-strict-aliasing
  -Xclang -disable-llvm-passes -Xclang -disable-lifetime-markers)
[[ $output != *.pch ]] || exec "${clang[@]}" -fpch-instantiate-templates -o "$output"

trap 'rm -f "$output.bc"' EXIT
# Inlining small functions removes most of the cost of templates, at run time and in the back end.
passes='function(lower-expect,sroa),cgscc(inline,function(sroa,early-cse,simplifycfg))'
"${clang[@]}" -include-pch "precompiled/$header.pch" -emit-llvm -o - |
  opt-22 -disable-verify -passes="$passes,elim-avail-extern,globaldce" \
    -inline-threshold=60 -inlinehint-threshold=60 -o "$output.bc"
llc-22 -disable-verify -O0 -relocation-model=pic -filetype=obj "$output.bc" -o "$output"

# The linker must not replace GCC's copy of an inline function by clang's. The two number lambdas
# differently, GCC's copy carries its thunks, and numerical code needs the optimised one. So clang's
# get a suffix, as do the tables of lambdas, whose mangled names have "Ul". Variables stay shared.
llvm-dis-22 --materialize-metadata "$output.bc" -o - |
  awk '/^define linkonce_odr |^@[^ ]*Ul[^ ]* = linkonce_odr / && match($0, /@_Z[A-Za-z0-9_]+/) {
    name = substr($0, RSTART + 1, RLENGTH - 1)
    print name, name ".clang"
  }' | llvm-objcopy-22 --redefine-syms=/dev/stdin "$output"
