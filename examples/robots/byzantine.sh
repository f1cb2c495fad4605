#!/usr/bin/env bash
# Three of ten robots send -4 times their update. They ruin the mean, but not Multi-Krum.
# shellcheck source=examples/robots/training.sh
source "$(dirname "$(readlink -f "$0")")/training.sh"

attack=(adversaries.count=3 adversaries.attack=sign_flip adversaries.scale=4)
train undefended "${attack[@]}"
train defended "${attack[@]}" aggregation.rule=multi_krum aggregation.byzantine=3
expect undefended arrivals '<' 200
expect_good_fleet defended
compare defended undefended
