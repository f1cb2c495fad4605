swarm: {nodes: 2}
topology: {kind: star}
rounds: {max: 4}
model: {kind: network, stack: [conv 2, relu, dense auto]}
data: {kind: csv, path: pixels.csv, label: y}
