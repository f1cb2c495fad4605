#!/usr/bin/env bash
# Touches FILE.stamp if a header in the precompiled FILE was replaced since. Ninja does not notice
# an upgraded package, whose files keep the date of their release, but clang then rejects FILE.
# Usage: changed_headers.sh FILE
set -euo pipefail
if [[ -f $1 && -f $1.d && -f $1.stamp ]]; then
  # Without -r, read joins the lines of the dependency file and keeps escaped spaces in a name.
  # shellcheck disable=SC2162
  read -a words <"$1.d"
  changed=$(find -H "${words[@]:1}" -maxdepth 0 -cnewer "$1" 2>&1) && [ -z "$changed" ] && exit
fi
touch "$1.stamp"
