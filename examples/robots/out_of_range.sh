#!/usr/bin/env bash
# Three robots leave radio range for a while. The others go on, and the three catch up afterwards.
# shellcheck source=examples/robots/training.sh
source "$(dirname "$(readlink -f "$0")")/training.sh"

gap='{start: 20s, end: 200s, groups: [[0, 1, 2, 3, 4, 5, 6], [7], [8], [9]]}'
train returned faults.work=1s rounds.deadline=2s rounds.mode=semi_synchronous rounds.quorum=0.7 \
  rounds.deadlines_missed_max=1000 "links.emulate.partitions=[$gap]"
expect_good_fleet returned
expect returned samples '<' '0.95 * 10 * 300 * 256'  # they did miss rounds
expect returned accuracy_min '>=' 0.8                # and even the worst robot's policy arrives
echo "$reports/returned/report.html"
