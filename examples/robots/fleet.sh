#!/usr/bin/env bash
# Ten robots learn to avoid collisions over emulated WiFi, and do better than one that learns alone.
# shellcheck source=examples/robots/training.sh
source "$(dirname "$(readlink -f "$0")")/training.sh"

train alone swarm.nodes=1
train together
expect_good_fleet together
expect together arrivals '>' "$(figure alone arrivals)"
compare together alone
