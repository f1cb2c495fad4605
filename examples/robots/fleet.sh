#!/usr/bin/env bash
# Ten robots learn to avoid collisions over emulated WiFi. For comparison, one learns alone.
# shellcheck source=examples/robots/training.sh
source "$(dirname "$(readlink -f "$0")")/training.sh"

train alone swarm.nodes=1
train together
expect_good_fleet together
compare together alone
