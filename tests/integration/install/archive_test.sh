#!/usr/bin/env bash
# The archive runs in a bare Debian 12 and a bare Debian 13, and trains the same model in both.
# Usage: archive_test.sh BUILD_FOLDER      after packages_test.sh. Exit status 77: see bare_root.sh.
set -euo pipefail
build=$1
here=$(dirname "$(readlink -f "$0")")
"$here/bare_root.sh" possible

releases=(12 13)
[ "$("$here/bare_root.sh" own_release)" = 12 ] || releases=(13)  # what 13 builds needs its glibc
export OUTSIDE=$build/packages
for release in "${releases[@]}"; do
  "$here/bare_root.sh" make_once "$build/bare/debian$release" "$release"
  "$here/bare_root.sh" run "$build/bare/debian$release" "$build/bare/unpacked" \
    <"$here/archive_in_root.sh" | tee "$build/bare/archive$release.log"
done

hashes=$(for release in "${releases[@]}"; do
  grep -E '^ *"model_hash": "[0-9a-f]{64}"' "$build/bare/archive$release.log"
done)
echo "$hashes"
[ "$(wc -l <<<"$hashes")" -eq ${#releases[@]} ]
[ "$(sort --unique <<<"$hashes" | wc -l)" -eq 1 ]
