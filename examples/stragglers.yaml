# Stragglers: three of ten nodes are absent in each round, and one is ten times slower.
swarm:
  name: stragglers
  nodes: 10
  seed: 7

topology:
  kind: mesh

# The deadline adapts to recent arrival times: their median plus four median absolute deviations.
rounds:
  max: 60
  mode: semi_synchronous
  quorum: 0.5
  deadline: 2s
  deadline_deviations: 4
  deadlines_missed_max: 10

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

# Node 9 is also absent in rounds 10 to 19, and node 5's actor crashes once.
faults:
  absent: 0.3
  work: 20ms
  slow: 1
  slow_factor: 10
  absences: [{node: 9, from: 10, until: 20}]
  crashes: [{node: 5, round: 15}]
