# It has no hosts and no paths: each site that offers `patients` runs one node.
swarm: {name: heart, seed: 7}
rounds: {max: 30}
model: {kind: mlp, layers: [auto, 16, auto]}
strategy: {kind: sgd, learning_rate: 0.03, batch: 16, local_steps: 10}
data: {kind: csv, name: patients, label: heart}
