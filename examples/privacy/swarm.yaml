# Four nodes train with differential privacy for each image. Starling derives the noise.
swarm: {name: private, nodes: 4, seed: 7}
topology: {kind: star}
rounds: {max: 30}
model: {kind: mlp, layers: [196, 32, 10]}
strategy: {kind: sgd, learning_rate: 1, local_steps: 10}
data: {kind: digits, samples: 20000, side: 14}
privacy: {epsilon: 3, delta: 1e-5}
