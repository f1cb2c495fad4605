swarm: {name: sites, nodes: 2, seed: 7}
topology: {kind: mesh}
rounds: {max: 6, deadline: 20s}
model: {kind: softmax}
data: {kind: csv, path: sites, test_fraction: 0.5}
checkpoint: {every: 1, path: sites.checkpoint}
