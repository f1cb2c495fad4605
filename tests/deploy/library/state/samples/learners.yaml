swarm: {name: learners, nodes: 2, seed: 7}
topology: {kind: mesh}
rounds: {max: 4}
model: {kind: softmax}
strategy: {kind: sgd, batch: 8, local_steps: 1}
data: {kind: digits, samples: 60, side: 8}
checkpoint: {every: 2, path: learners.checkpoint}
