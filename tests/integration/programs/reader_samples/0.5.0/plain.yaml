swarm: {nodes: 2}
topology: {kind: star}
rounds: {max: 4}
data: {kind: csv, path: patients.csv, label: y, columns: [came, dose]}
