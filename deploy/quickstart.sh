#!/usr/bin/env bash
# From a fresh clone on Debian 12 or 13 to ten nodes, two of them Byzantine, that classify digits.
# Usage: deploy/quickstart.sh [OPTION OF "starling run"]…
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

install_missing "${packages_build[@]}"
configure_quick
report=(--report runs/quickstart)
[[ " $* " != *" --report"* ]] || report=()
run=(run examples/quickstart.yaml "${report[@]}" "$@")

# Only what this one swarm needs, so that the result comes early: see cli/first_run/README.md.
if [ $# -eq 0 ] && [ ! -f build/release/bin/starling ]; then
  build release starling_first_run
  status=0
  build/release/bin/starling_first_run "${run[@]}" || status=$?
  case $status in
    0) say 'the run is done; now the whole program, build/release/bin/starling' && run=() ;;
    139) say 'this swarm file needs the whole program' ;;
    *) exit $status ;;
  esac
fi
build release starling
if build/release/bin/starling version | grep -q 'quick build'; then
  say 'build/release/bin/starling is a quick build; deploy/build.sh builds the optimised one'
fi
[ ${#run[@]} -eq 0 ] || exec build/release/bin/starling "${run[@]}"
