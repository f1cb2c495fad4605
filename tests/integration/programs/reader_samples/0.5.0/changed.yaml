swarm: {nodes: 2}
topology: {kind: star}
rounds: {max: 4}
model: {kind: softmax}
data: {kind: csv, path: patients.csv, label: y}
