#!/usr/bin/env bash
# clang-format 22 has nothing to change in the lines that are new; a moved file is not new.
# Usage: tests/format.sh [COMMIT]   new since COMMIT; tests/changes.sh has the default
# `git clang-format-22 --extensions cpp,hpp COMMIT` corrects them.
# Exit status 77: this is no Git repository.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tests/changes.sh

[ -e .git ] || { echo 'skipped: without Git, no line is known to be new' && exit 77; }
git diff --find-renames -l0 --unified=0 --no-prefix "${1:-$(base_commit)}" -- '*.cpp' '*.hpp' |
  clang-format-diff-22 -binary clang-format-22
git ls-files -z --others --exclude-standard -- '*.cpp' '*.hpp' |
  xargs -0 --no-run-if-empty clang-format-22 --dry-run -Werror
