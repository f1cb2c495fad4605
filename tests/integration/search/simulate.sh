#!/bin/sh
# A simulator with noise, 5 % crashes and an occasional hang.
# Usage: simulate.sh POINT_NUMBER MODULUS WALL RIBS MATERIAL
# The least feasible value is 1, at a modulus of 8e10, a wall of 0.002, 3 ribs and "7075".
echo "$1" >> "${CALLS:-/dev/null}"
[ $(($1 % 20)) -eq 7 ] && echo "the mesh is degenerate" >&2 && kill -SEGV $$
[ $(($1 % 150)) -eq 33 ] && exec tail -f /dev/null
echo "solving"
LC_ALL=C awk -v number="$1" -v modulus="$2" -v wall="$3" -v ribs="$4" -v material="$5" 'BEGIN {
  value = (modulus / 2e10 - 4) ^ 2 + (log(wall / 0.001) / log(2)) ^ 2 + (ribs - 3) ^ 2
  value += (material == "7075" ? 0 : 2) + 0.001 * sin(number * 12.9898)
  printf "%.17g %.17g\n", value, 1 - wall / 0.002
}'
