# Federated learning on non-IID MNIST: 100 nodes with two classes each, ten sampled per round.
#
# Use it to compare server optimizers, drift correction and personalised layers.
# docs/guides/federated.md lists what to try, such as: --set server.kind=adam
swarm: {name: federated, nodes: 100, seed: 1}
topology: {kind: star}
rounds: {max: 200, sample: 0.1}
model: {kind: mlp, layers: [784, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.05, batch: 10, local_epochs: 1}
# The directory with the four MNIST files, next to this file (or --set data.path=DIR).
data: {kind: idx, path: mnist, partition: {kind: labels_per_node, labels: 2}}
server: {kind: plain}
