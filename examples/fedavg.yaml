# FedAvg as published (McMahan et al., AISTATS 2017): 100 nodes, 10 % sampled per round, one
# local epoch with batch size 10.
swarm:
  name: fedavg
  nodes: 100
  seed: 7

# All nodes send their updates to one aggregator.
topology:
  kind: star

# Stops at 97 % test accuracy, or after 200 rounds.
rounds:
  max: 200
  sample: 0.1
  until_accuracy: 0.97

model:
  kind: mlp
  layers: [784, 200, 200, 10]

strategy:
  kind: sgd
  learning_rate: 0.1
  batch: 10
  local_epochs: 1

# The directory with the four MNIST files, next to this file (or --set data.path=DIR).
# The paper's non-IID split: {kind: labels_per_node, labels: 2}, learning_rate: 0.05, max: 664
data:
  kind: idx
  path: mnist
  partition: {kind: iid}

# Updates are weighted by their number of training examples.
aggregation:
  rule: mean
