#!/usr/bin/env bash
# Installs what is missing, builds, and runs the default test suite; the closing count is CTest's.
# Usage: tests/run.sh [--core | --full | [--group NAME]… | [--module NAME]…] [BUILD]…
#   --core     the unit tests of the core, which `deploy/quickstart.sh --core` has built
#   --full     the default suite and every group, on the optimised build
#   --group    that group instead of the default suite; CONTRIBUTING.md lists them
#   --module   builds and runs only the unit tests of a folder, such as actors/core/node or node
# The build is the quick one, which deploy/quickstart.sh has begun, unless a group needs the
# optimised one or BUILD is given:
#   --release  optimised
#   --debug    without optimisation, file by file
#   --asan     under the address and undefined-behaviour sanitizers; the group asan is shorter
#   --clang    built with clang 22
#   --tidy     clang-tidy over every source; runs no test
#   --fuzz     the group fuzz, with 60 seconds for each target, or STARLING_FUZZ_SECONDS
# STARLING_TEST_DATA names the folder with real data and outside vectors (default: ../shared/data).
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh
source tests/groups.sh

# module_folders NAME: the folders of unit tests that NAME means, without "tests/".
module_folders() {
  local folders name=${1%/}
  name=${name#./}
  name=${name#tests/}
  folders=$(cd tests && find messages transports aggregation optimizers actors deploy simulation \
    -name '*_test.cpp' | awk '{ while (sub("/[^/]*$", "")) print }' | sort -u)
  grep -xF -- "$name" <<<"$folders" || grep -x -- "[a-z]*/$name" <<<"$folders" ||
    grep -x -- "$(dirname "$name" | sed 's/^\.$/[a-z]*/')/[a-z]*/${name##*/}" <<<"$folders"
}

presets=() chosen=() modules=() targets=() full='' core=''
packages=("${packages_build[@]}" "${packages_quick[@]}" "${packages_test[@]}")
options=(-DSTARLING_TESTS=ON -DSTARLING_EXAMPLES=ON -DSTARLING_PYTHON=ON)
while [ $# -gt 0 ]; do
  case $1 in
    --full) full=yes ;;
    --core) core=yes ;;
    --group)
      if [ -z "${2:-}" ] || [ -z "${group_minutes[$2]:-}" ]; then
        say "--group needs one of these names: ${groups[*]}" && exit 2
      fi
      chosen+=("$2")
      shift
      ;;
    --module)
      if ! found=$(module_folders "${2:-}"); then
        say "--module needs a folder that has unit tests${2:+, which $2 is not}."
        say "Name one of these, or a folder above or below it:"
        module_folders '[a-z]*' | fmt -w 100 >&2
        exit 2
      fi
      mapfile -t -O ${#modules[@]} modules <<<"$found"
      shift
      ;;
    --release | --debug) presets+=("${1#--}") ;;
    --asan) presets+=(asan) packages+=(libclang-rt-22-dev) ;;
    --fuzz) chosen+=(fuzz) && export STARLING_FUZZ_SECONDS=${STARLING_FUZZ_SECONDS:-60} ;;
    --clang | --tidy)
      presets+=("${1#--}")
      packages+=("${packages_clang[@]}")
      ;;
    -h | --help) sed -n '2,/^set/{/^#/s/^# \{0,1\}//p}' "$0" && exit 0 ;;
    *) say "unknown option $1; --help names those there are" && exit 2 ;;
  esac
  shift
done
if [[ ${#modules[@]} -gt 0 && -n $full${chosen[*]} ]]; then
  say '--module cannot be combined with --group or --full' && exit 2
fi
if [[ -n $core && -n $full${chosen[*]}${modules[*]} ]]; then
  say '--core cannot be combined with --module, --group or --full' && exit 2
fi
[ -z "${STARLING_TEST_DATA:-}" ] || STARLING_TEST_DATA=$(realpath "$STARLING_TEST_DATA")

# any_of NAME…: a regular expression that matches exactly these names.
any_of() {
  local IFS='|'
  echo "^($*)\$"
}
# A group under a sanitizer has a build of its own.
sanitized=() plain=()
[ -z "$full" ] || chosen=("${groups[@]}")
for name in "${chosen[@]}"; do
  if [ -n "${sanitized_targets[$name]:-}" ]; then sanitized+=("$name"); else plain+=("$name"); fi
done
if [ -n "$full" ]; then
  selection=()
elif [ ${#chosen[@]} -gt 0 ]; then
  selection=(--label-regex "$(any_of "${chosen[@]}")")
else
  selection=(--label-exclude "$(any_of "${groups[@]}")")
fi
if [ ${#modules[@]} -gt 0 ]; then
  selection+=(--label-regex "$(IFS='|' && echo "^tests/(${modules[*]})/")")
  for name in "${modules[@]}"; do targets+=("${name%%/*}_tests"); done
fi
for name in "${chosen[@]}"; do
  if [ ${#presets[@]} -eq 0 ] && needs_optimised "$name"; then presets=(release); fi
  read -ra words <<<"${group_packages[$name]}"
  packages+=("${words[@]}")
  read -ra words <<<"${group_options[$name]}"
  options+=("${words[@]}")
done
[ ${#presets[@]} -gt 0 ] || presets=(quick)
[[ ${#sanitized[@]} -eq 0 || ${#plain[@]} -gt 0 ]] || presets=()
[ "${chosen[*]}" != benchmarks ] || targets=(starling)  # optimised tests take long to compile

# run_sanitized GROUP
run_sanitized() {
  local preset=asan libraries=() part others
  if [ "$1" = tsan ]; then
    preset=tsan
    tests/sanitizers/build_caf.sh build/tsan_caf
    for part in core io openssl; do
      libraries+=("-DCAF_${part}_LIBRARY=$PWD/build/tsan_caf/libcaf_$part.a")
    done
  fi
  configure $preset -DSTARLING_TESTS=ON "${libraries[@]}"
  read -ra words <<<"${sanitized_targets[$1]}"
  build $preset "${words[@]}"
  mapfile -t others < <(printf '%s\n' "${groups[@]}" | grep -vx "$1")
  ctest --test-dir build/$preset --output-on-failure --parallel "$(nproc)" --no-tests=error \
    --no-label-summary --label-regex "^$1\$|${sanitized_labels[$1]:-^$1\$}" \
    --label-exclude "$(any_of "${others[@]}")"
}

require_toolchains c++ cmake node python
install_missing "${packages[@]}"
use_python
export LSAN_OPTIONS=suppressions=$PWD/tests/sanitizers/leaks.txt:print_suppressions=0
export TSAN_OPTIONS=suppressions=$PWD/tests/sanitizers/races.txt UBSAN_OPTIONS=print_stacktrace=1
# Hugging Face's client raises OverflowError on a timeout of more than 24 days.
[ "${HF_HUB_ETAG_TIMEOUT:-0}" -le 86400 ] || export HF_HUB_ETAG_TIMEOUT=86400
for preset in "${presets[@]}"; do
  if [ "$preset" = tidy ]; then
    build tidy
  elif [ -n "$core" ]; then
    configure "$preset" "${options[@]}"
    build "$preset" core_tests
    OPENBLAS_NUM_THREADS=1 OPENBLAS_CORETYPE=HASWELL env -C "build/$preset/tests" ./core_tests \
      --test-suite-exclude="$(IFS=, && echo "${groups[*]}")"
  else
    configure "$preset" "${options[@]}"
    [ "$preset" != release ] || configure_optimised
    build "$preset" "${targets[@]}"
    [[ $preset != quick || ! -f build/quick/bin/starling ]] || link_quick_build
    ctest --test-dir "build/$preset" --output-on-failure --parallel "$(nproc)" \
      --no-tests=error --no-label-summary "${selection[@]}"
  fi
done
for name in "${sanitized[@]}"; do run_sanitized "$name"; done
