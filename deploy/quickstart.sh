#!/usr/bin/env bash
# Installs missing packages on Debian 12 or 13, builds Starling, and trains a digit classifier on
# ten nodes, two of them Byzantine. The results replace those in runs/quickstart.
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
  deploy/quickstart.sh            runs it again, and builds build/release/bin/starling
  tests/run.sh                    builds the whole program and runs the tests
  docs/guides/getting-started.md  shows how to write your own swarm file
END
}

install_missing "${packages_build[@]}"
report=(--report runs/quickstart)
[[ " $* " != *" --report"* ]] || report=()
run=(run examples/quickstart.yaml "${report[@]}" "$@")

# Only what this one swarm needs, so that the result comes early: see cli/first_run/README.md.
if [ $# -eq 0 ] && [[ -n $core || ! -f build/release/bin/starling ]]; then
  configure_quick
  build quick starling_first_run
  status=0
  build/quick/bin/starling_first_run "${run[@]}" || status=$?
  case $status in
    0)
      [ -z "$core" ] || { print_next_steps && exit 0; }
      say 'the run is done; now the whole program, build/release/bin/starling' && run=()
      ;;
    139) say 'this swarm file needs the whole program' ;;
    *) exit $status ;;
  esac
fi
[ $# -eq 0 ] || say "$* goes to \"starling run\", so the whole program is built first; see --help"
build_program
if build/release/bin/starling version | grep -q 'quick build'; then
  say 'build/release/bin/starling is a quick build; deploy/build.sh builds the optimised one'
fi
[ ${#run[@]} -eq 0 ] || exec build/release/bin/starling "${run[@]}"
