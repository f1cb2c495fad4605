swarm: {edition: 2, nodes: 2}
topology: {kind: star}
rounds: {max: 4}
model: {kind: softmax}
data: {kind: csv, path: patients.csv, label: y, columns: [came, dose]}
objective: {kind: training_loss}
strategy: {kind: pso}
