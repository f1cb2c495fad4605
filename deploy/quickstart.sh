#!/usr/bin/env bash
# Installs missing packages on Debian 12 or 13, builds Starling, and trains a digit classifier on
# ten nodes, two of them Byzantine. The results are in runs/quickstart; earlier ones move aside.
# Usage: deploy/quickstart.sh [--core] [OPTION OF "starling run"]…
#   --core  stop at the result, and do not go on to build build/release/bin/starling.
#           Options of "starling run" need that program, so it is then built first.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

core='' options=()
for word in "$@"; do
  case $word in
    --core) core=yes ;;
    -h | --help) sed -n '2,/^set/{/^#/s/^# \{0,1\}//p}' "$0" && exit 0 ;;
    *) options+=("$word") ;;
  esac
done
set -- "${options[@]}"

print_next_steps() {
  cat >&2 <<END

Next:
  runs/quickstart/report.html     the report of this run; open it in a browser
  build/quick/bin/starling-core   has the commands run, config, report and verify
  deploy/quickstart.sh            runs it again, and builds build/release/bin/starling
  tests/run.sh --core             tests the core
  tests/run.sh                    builds the whole program and runs the tests
  docs/guides/getting-started.md  shows how to write your own swarm file
END
}

require_toolchains c++ cmake
install_missing "${packages_build[@]}" "${packages_quick[@]}"
report=(--report runs/quickstart)
[[ " $* " != *" --report"* ]] || report=()
run=(run examples/quickstart.yaml "${report[@]}" "$@")

# The core is enough for this swarm, so the result comes before the modules are compiled.
if [[ -n $core || ! -f build/release/bin/starling ]] && [ $# -eq 0 ]; then
  configure_quick
  build quick starling-core
  build/quick/bin/starling-core "${run[@]}"
  [ -z "$core" ] || { print_next_steps && exit 0; }
  say 'the run is done; now the whole program, build/release/bin/starling' && run=()
fi
[ $# -eq 0 ] || say "$* goes to \"starling run\", so the whole program is built first; see --help"
build_program
if build/release/bin/starling version | grep -q 'quick build'; then
  say 'build/release/bin/starling is a quick build; deploy/build.sh builds the optimised one'
fi
[ ${#run[@]} -eq 0 ] || exec build/release/bin/starling "${run[@]}"
