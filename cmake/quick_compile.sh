#!/usr/bin/env bash
# The compiler launcher of the quick build; see docs/decisions/0036-tests-run-on-the-quick-build.md.
# Usage: quick_compile.sh GCC OPTION…      in the build folder
# A C++20 command with -Og and -DSTARLING_PRECOMPILED=NAME goes to clang, with precompiled/NAME.pch.
# Any other runs as it is.
set -euo pipefail
command=("$@") options=() level='' standard='' header='' output=''
while shift && [ $# -gt 0 ]; do
  case $1 in
    -O*) level=$1 ;;
    -std=*) standard=$1 ;;
    -DSTARLING_PRECOMPILED=*) header=${1#*=} ;;
    -DSTARLING_CLANG_ABI=*) options+=("-fclang-abi-compat=${1#*=}") ;;
    -o) output=$2 && shift ;;
    -fPIE | --param=*) ;;
    *) options+=("$1") ;;
  esac
done
[[ $level == -Og && $standard == -std=c++20 && -n $header ]] || exec "${command[@]}"

export GLIBC_TUNABLES=glibc.malloc.hugetlb=1  # far fewer page faults
# -O1 only permits inlining here. Like GCC at -Og, it fuses no multiplication with an addition.
clang=(clang++-19 -Wno-unknown-warning-option "${options[@]}" -Wno-sign-conversion -std=c++20 -fPIC
  -pthread -O1 -ffp-contract=off -fno-strict-aliasing -Xclang -disable-llvm-passes
  -Xclang -disable-lifetime-markers)
[[ $output != *.pch ]] || exec "${clang[@]}" -fpch-instantiate-templates -o "$output"

# Inlining small functions removes most of the cost of templates, at run time and in the back end.
passes='function(sroa),cgscc(inline,function(sroa,early-cse,simplifycfg))'
"${clang[@]}" -include-pch "precompiled/$header.pch" -emit-llvm -o - |
  opt-19 -disable-verify -passes="$passes,elim-avail-extern,globaldce" \
    -inline-threshold=40 -inlinehint-threshold=40 |
  llc-19 -disable-verify -O0 -relocation-model=pic -filetype=obj -o "$output"
