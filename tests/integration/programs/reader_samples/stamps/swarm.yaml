swarm: {nodes: 2}
topology: {kind: mesh}
rounds: {max: 3}
model: {kind: softmax}
data: {kind: csv, path: t.dta, label: y}
