# Gradient-free training: 51 particles on three nodes minimise the loss of an MLP with 1,210
# parameters on 8 x 8 digits. It takes two to four minutes; 20 rounds show that it works.
swarm: {name: small_digits, nodes: 3, seed: 1}
topology: {kind: gossip, fanout: 1}
rounds: {max: 12000, deadline: 0s}
model: {kind: mlp, layers: [64, 16, 10]}
data: {kind: digits, side: 8, samples: 3000}
objective: {kind: training_loss, width: 1}
strategy: {kind: pso, particles: 17}
# There are no Byzantine nodes and evaluations are expensive, so reported values are not verified.
aggregation: {rule: best, verify: {best: false, share: 0}}
evaluation: {every: 600}
