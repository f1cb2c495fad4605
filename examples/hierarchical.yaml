# Hierarchical aggregation of 64 nodes: eight aggregators with eight nodes each, and a root.
swarm:
  name: hierarchical
  nodes: 64
  seed: 7

topology:
  kind: hierarchical
  layers: 2
  branching: 8

rounds:
  max: 40

model:
  kind: mlp
  layers: [784, 128, 10]

strategy:
  kind: sgd
  learning_rate: 0.1
  batch: 32
  local_steps: 10

data:
  kind: digits
  samples: 30000
  partition: {kind: iid}

# Each level averages its updates, weighted by their number of training examples.
aggregation:
  rule: mean
