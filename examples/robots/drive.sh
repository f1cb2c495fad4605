#!/usr/bin/env bash
# Trains fleet.yaml, exports its policy to ONNX, and drives a simulated robot with it over DDS.
# Fails unless at least 80 % of the trips arrive and at most 14 % collide.
# Usage: drive.sh [MODEL]
# MODEL is a run directory, its model.safetensors, or an .onnx file. STARLING names the program.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
if [[ $# -gt 1 || ${1:-} == -* ]]; then
  echo "usage: $0 [MODEL]" >&2
  exit 2
fi

# The program of this clone or installation, or else the one on PATH.
starling=${STARLING:-}
for candidate in "$here/../../build/release/bin/starling" "$here/../../../../bin/starling"; do
  if [[ -z $starling && -x $candidate ]]; then starling=$candidate; fi
done
starling=${starling:-starling}

# DDS uses only loopback. Where possible, a network namespace also hides this machine's ROS nodes.
if [ -z "${DRIVE_IS_ISOLATED:-}" ] && unshare --map-root-user --net ip link set lo up 2>/dev/null
then
  DRIVE_IS_ISOLATED=1 exec unshare --map-root-user --net \
    sh -ec 'ip link set lo up; exec bash "$@"' sh "$0" "$@"
fi
network=(--discovery localhost --namespace "starling_example_$$")

work=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null || true; wait; rm -rf "$work"' EXIT

model=${1:-$work/run}
if [ $# -eq 0 ]; then
  echo "Training the fleet"
  "$starling" run "$here/fleet.yaml" --virtual-time --quiet --report "$model" >/dev/null
fi
if [[ $model != *.onnx ]]; then
  "$starling" export "$model" -o "$work/policy.onnx"
  model=$work/policy.onnx
fi

echo "Driving a simulated robot over DDS"
"$starling" ros drive "$model" "${network[@]}" 2>"$work/drive.log" &
"$starling" ros simulate --trips 50 --lockstep "${network[@]}" >"$work/result" &
if ! wait -n; then  # the driver ends first only if it fails
  tail -n 5 "$work/drive.log" >&2
  exit 1
fi

cat "$work/result"
read -r trips _ arrived _ collided _ <"$work/result"
if ((100 * arrived < 80 * trips || 100 * collided > 14 * trips)); then
  echo "expected at least 80 % of the trips to arrive, and at most 14 % to collide" >&2
  exit 1
fi
