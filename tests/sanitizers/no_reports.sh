#!/usr/bin/env bash
# Runs a test, and fails if a sanitizer has reported anything in any process of it, even in one that
# the test kills or expects to fail.
# Usage: no_reports.sh COMMAND…
set -uo pipefail
reports=$(mktemp -d)
trap 'rm -rf "$reports"' EXIT
for name in ASAN UBSAN TSAN; do
  options=${name}_OPTIONS
  export "$options=${!options:-}:log_path=$reports/report"
done
"$@"
status=$?
[ -z "$(ls -A "$reports")" ] || { cat "$reports"/* && exit 1; }
exit $status
