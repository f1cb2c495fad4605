# Five of twenty nodes send strong Gaussian noise; Multi-Krum excludes their updates.
swarm:
  name: byzantine
  nodes: 20
  seed: 7

topology:
  kind: mesh

rounds:
  max: 40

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

# Tolerates 5 Byzantine nodes (needs n >= 2 f + 3 = 13); averages the 10 most central updates.
aggregation:
  rule: multi_krum
  byzantine: 5
  chosen: 10

adversaries:
  count: 5
  attack: gaussian
  scale: 10
