#!/usr/bin/env bash
# A ring and a hierarchy teach the fleet as a mesh does, with a fraction of its traffic.
# shellcheck source=examples/robots/training.sh
source "$(dirname "$(readlink -f "$0")")/training.sh"

# A run on a simulated clock uses one core, so the three run side by side.
train mesh &
mesh=$!
train ring topology.kind=ring &
ring=$!
train hierarchy topology.kind=hierarchical topology.branching=5 &
hierarchy=$!
for job in "$mesh" "$ring" "$hierarchy"; do wait "$job"; done
for topology in mesh ring hierarchy; do expect_good_fleet $topology; done
expect ring bytes_sent '<' "$(figure mesh bytes_sent) / 3"
expect hierarchy bytes_sent '<' "$(figure mesh bytes_sent) / 3"
compare mesh ring hierarchy
