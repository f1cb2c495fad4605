# shellcheck shell=bash
# Sourced by the examples here. $STARLING names the program, and the first argument the folder for
# the reports.
set -euo pipefail
examples=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# The program of this clone or installation, or else the one on PATH.
starling=${STARLING:-}
for candidate in "$examples"/../../{build/release,../..}/bin/starling; do
  if [[ -z $starling && -x $candidate ]]; then starling=$candidate; fi
done
starling=${starling:-starling}
reports=${1:-$(mktemp -d -t starling-robots-XXXXXX)}
mkdir -p "$reports"

# train NAME [KEY=VALUE]…: runs fleet.yaml on a simulated clock, and prints its result.
train() {
  local name=$1
  shift
  "$starling" run "$examples/fleet.yaml" --virtual-time --quiet --report "$reports/$name" \
    --set "swarm.name=$name" "${@/#/--set=}" >/dev/null
  awk -v name="$name" -v rate="$(figure "$name" collision_rate)" \
    -v arrivals="$(figure "$name" arrivals)" -v bytes="$(figure "$name" bytes_sent)" \
    'BEGIN { printf "%-13s %5.1f %% of trips collide, %4d arrive, %3d MB sent\n",
             name, 100 * rate, arrivals, bytes / 1e6 }'
}

# figure NAME MEMBER: prints a number from that run's run.json.
figure() { sed -nE "/^ +\"$2\": /{s/.*: ([^,]+),?/\1/p;q}" "$reports/$1/run.json"; }

# expect NAME MEMBER OPERATOR BOUND: ends the example unless the comparison holds.
expect() {
  local value
  value=$(figure "$1" "$2")
  awk "BEGIN { exit !($value $3 $4) }" && return
  echo "$1: expected $2 $3 $4, found $value" >&2
  exit 1
}

# Arrivals are checked too, because robots that stand still never collide.
expect_good_fleet() {
  expect "$1" collision_rate '<=' 0.18
  expect "$1" arrivals '>=' 750
}

# compare NAME OTHER…: adds the other runs' returns to the first one's report.
compare() {
  local name=$1
  shift
  "$starling" report "$reports/$name" --compare "${@/#/$reports/}"
}
