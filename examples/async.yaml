# Asynchronous rounds: each node aggregates the updates it has, and stale ones get less weight.
swarm:
  name: async
  nodes: 10
  seed: 7

topology:
  kind: gossip
  fanout: 3

rounds:
  max: 100
  mode: asynchronous
  staleness_max: 8          # updates that are more rounds behind are rejected
  staleness_exponent: 0.5   # weight (1 + staleness)^-0.5

model:
  kind: mlp
  layers: [784, 64, 10]

strategy:
  kind: sgd
  learning_rate: 0.1
  batch: 32
  local_steps: 10

data:
  kind: digits
  samples: 20000
  partition: {kind: iid}

aggregation:
  rule: mean

# A round's work takes 20 ms, and three times as long on two of the nodes.
faults:
  work: 20ms
  slow: 2
  slow_factor: 3
