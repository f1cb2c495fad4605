#!/usr/bin/env bash
# From a fresh clone on Debian 12 to ten nodes that learn to read digits while two of them lie.
# Usage: deploy/quickstart.sh [OPTION OF "starling run"]…
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

install_missing "${packages_build[@]}"
configure_quick
# The command `run` alone, so that the result comes early; the other commands follow it.
build release starling_first_run
report=(--report runs/quickstart)
[[ " $* " != *" --report"* ]] || report=()
build/release/bin/starling_first_run run examples/quickstart.yaml "${report[@]}" "$@"

say 'the run is done; now the other commands of build/release/bin/starling'
build release starling
if build/release/bin/starling version | grep -q 'quick build'; then
  say 'build/release/bin/starling is a quick build; deploy/build.sh builds the optimised one'
fi
