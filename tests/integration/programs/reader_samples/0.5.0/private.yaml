swarm: {edition: 2, nodes: 2}
topology: {kind: star}
rounds: {max: 4}
model: {kind: softmax}
data: {kind: csv, path: patients.csv, label: y}
privacy:
  epsilon: 8
  noise_multiplier: 2
  danger_seeded_noise: true
  classes: [ill, well]
  columns: [{name: dose, mean: 20, deviation: 5}]
