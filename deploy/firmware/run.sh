#!/usr/bin/env bash
# Builds the agent for a board and has it learn in QEMU, beside two nodes of a local swarm.
# Usage: deploy/firmware/run.sh BOARD [OPTION OF starling run]…
#   BOARD   stm32f405, rv32imc, mps2-an500 (Cortex-M7), mps2-an386 (M4) or mps2-an385 (M3)
set -euo pipefail
root=$(realpath "$(dirname "$(readlink -f "$0")")/../..")
case ${1:--h} in
  -*) sed -n '2,/^set/{/^#/s/^# \{0,1\}//p}' "$0" && exit 0 ;;
esac
"$root/deploy/firmware/build.sh" "$1"
(
  cd "$root"
  source deploy/packages.sh
  require_toolchains c++
  install_missing "${packages_build[@]}" "${packages_quick[@]}"
  build_program
)
exec "$root/build/release/bin/starling" run "$root/examples/radio_fleet.yaml" \
  --set swarm.nodes=3 --set topology.kind=star \
  --set "radio.agents=[{name: board, port: 'qemu:$1', profile: embedded_alloc}]" "${@:2}"
