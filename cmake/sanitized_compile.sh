#!/usr/bin/env bash
# The compiler launcher of the builds under sanitizers. It takes the steps of quick_compile.sh, and
# instruments the code after inlining, which leaves far fewer accesses to check.
# Usage: sanitized_compile.sh CLANG OPTION…      in the build folder
set -euo pipefail
command=("$@") options=() checks=() level='' standard='' header='' output=''
while shift && [ $# -gt 0 ]; do
  case $1 in
    -O*) level=$1 ;;
    -std=*) standard=$1 ;;
    -DSTARLING_PRECOMPILED=*) header=${1#*=} ;;
    -o) output=$2 && shift ;;
    -fPIE) ;;
    -fsanitize* | -fno-sanitize*) checks+=("$1") ;;
    *) options+=("$1") ;;
  esac
done
[[ $level == -Og && $standard == -std=c++23 && -n $header ]] || exec "${command[@]}"

export GLIBC_TUNABLES=glibc.malloc.hugetlb=1
clang=("${command[0]}" "${checks[@]}" -fPIC -fno-omit-frame-pointer -ffp-contract=off)
front=("${clang[@]}" "${options[@]}" -Wno-deprecated-declarations -std=c++23 -pthread -O1
  -fno-strict-aliasing -Xclang -disable-llvm-passes)
[[ $output != *.pch ]] || exec "${front[@]}" -fpch-instantiate-templates -o "$output"

trap 'rm -f "$output.bc"' EXIT
passes='function(lower-expect,sroa),cgscc(inline,function(sroa,early-cse,simplifycfg))'
"${front[@]}" -include-pch "precompiled/$header.pch" -emit-llvm -o - |
  opt-22 -disable-verify -passes="$passes,elim-avail-extern,globaldce" \
    -inline-threshold=60 -inlinehint-threshold=60 -o "$output.bc"
"${clang[@]}" -Qunused-arguments -O0 -ffunction-sections -fdata-sections -c "$output.bc" \
  -o "$output"
