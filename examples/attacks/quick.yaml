# Three aggregation rules against three attacks, on synthetic digits. It takes a few seconds.
swarm:
  swarm: {name: quick, nodes: 11}
  topology: {kind: star}
  rounds: {max: 100}
  model: {kind: mlp, layers: [784, 32, 10]}
  strategy: {kind: sgd, learning_rate: 0.02, momentum: 0.9, batch: 16, local_steps: 1}
  data: {kind: digits, samples: 4000}
  evaluation: {every: 20}

byzantine: 3
rules:
  - {name: mean, rule: mean}
  - {name: median, rule: median}
  - {name: krum, rule: krum}
attacks:
  - {name: none, count: 0}
  - {name: sign flip, attack: sign_flip, scale: 4}
  - {name: label flip, attack: label_flip}
partitions:
  - {name: iid, kind: iid}
  - {name: Dirichlet 0.5, kind: dirichlet, alpha: 0.5}
seeds: [1]
average_last: 2
