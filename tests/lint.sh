#!/usr/bin/env bash
# Linters: clang-format and clang-tidy on the C++ that changed, the others on every file of theirs.
# Usage: tests/lint.sh [COMMIT]   changed since COMMIT; tests/changes.sh has the default
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh
source tests/changes.sh

since=${1:-$(base_commit)}
require_toolchains c++ cmake node python
install_missing "${packages_build[@]}" "${packages_test[@]}" "${packages_clang[@]}" \
  "${packages_lint[@]}"
# The newest flake8 and mypy, with the types of the newest NumPy, Flower and PyTorch.
environment=$(deploy/environment.sh tests/python/requirements/pytorch.txt)
export PATH=$environment/bin:$PATH

mapfile -t changed < <(changed_files "$since" | grep -E '\.[ch]pp$' | grep -v must_not_compile)
mapfile -t python < <(git ls-files '*.py' tests/benchmarks/compare)
typed='^deploy/python/'
mapfile -t python_typed < <(git ls-files '*.py' '*.pyi' | grep "$typed")
mapfile -t python_other < <(git ls-files '*.py' | grep -v -e ^tests/ -e "$typed")
mapfile -t shell < <(git ls-files '*.sh' .ci/run)
mapfile -t script < <(git ls-files '*.js' '*.mjs')

failed=()
# lint NAME COMMAND FILE…: says what runs on how many files, and goes on when it fails.
lint() {
  local name=$1 command=$2
  shift 2
  say "$name: $# files"
  [ $# -eq 0 ] || $command "$@" || failed+=("$name")
}
tidy() {
  # Configured each time, for the files there are now. LibTorch may be missing.
  cmake --preset tidy -DSTARLING_TESTS=ON -DSTARLING_EXAMPLES=ON -DSTARLING_PYTHON=ON \
    -DSTARLING_TORCH=OFF >&2 && tests/tidy.py build/tidy "$since"
}
check_format() { tests/format.sh "$since"; }
check_types() { mypy --config-file tests/python/mypy.ini "$@"; }
# A Flower app is a project of its own, whose modules may have the names of another app's.
check_types_by_project() {
  local project file status=0 rest=("$@") own others
  for project in $(git ls-files '*/pyproject.toml' ':!tests'); do
    own=() others=()
    for file in "${rest[@]}"; do
      if [[ $file == "${project%/*}"/* ]]; then own+=("$file"); else others+=("$file"); fi
    done
    rest=("${others[@]}")
    [ ${#own[@]} -eq 0 ] ||
      MYPYPATH=${project%/*} check_types --explicit-package-bases "${own[@]}" || status=1
  done
  check_types "${rest[@]}" && return $status
}
say "C++ that changed since $(git log -1 --format='%h, %s' "$since")"
lint shellcheck 'shellcheck --external-sources' "${shell[@]}"
lint flake8 'flake8 --max-line-length=100 --extend-ignore=E731' "${python[@]}"
lint 'mypy --strict, on the package' 'check_types --strict' "${python_typed[@]}"
lint 'mypy, on other source' check_types_by_project "${python_other[@]}"
lint eslint 'npm exec --yes --package eslint@10 -- eslint --config tests/eslint.config.mjs' \
  "${script[@]}"
lint clang-format check_format "${changed[@]}"
lint clang-tidy tidy "${changed[@]}"
[ ${#failed[@]} -eq 0 ] || { say "found something: ${failed[*]}" && exit 1; }
