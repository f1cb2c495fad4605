#!/usr/bin/env bash
# Runs a program of libFuzzer on its seeds and on what it found before, which stays in found/NAME
# beside it. An input that breaks a law is written to NAME-crash-HASH there.
# Usage: fuzz.sh PROGRAM SEEDS [OPTION…]
set -euo pipefail
program=$1 seeds=$2
shift 2
name=$(basename "$program" _fuzz)
cd "$(dirname "$program")"
mkdir -p "found/$name"
# libFuzzer's own status for an abort is 77, which CTest would count as skipped.
exec "$program" -seed="${STARLING_FUZZ_SEED:-1}" -max_total_time="${STARLING_FUZZ_SECONDS:-20}" \
  -max_len=4096 -timeout=25 -rss_limit_mb=2048 -verbosity=0 -print_final_stats=1 \
  -error_exitcode=1 -artifact_prefix="$PWD/$name-" "$@" "found/$name" "$seeds"
