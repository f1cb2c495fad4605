# The three hospitals with secure aggregation: each sees the mean of the three updates, and no
# update of another. There is no server, so they vote to stay on one common model.
swarm: {name: hospitals, nodes: 3, seed: 7}
topology: {kind: mesh}
coordination: {mode: vote}
secure_aggregation: {enabled: true}
rounds: {max: 60}
model: {kind: mlp, layers: [auto, 16, auto]}
strategy: {kind: sgd, learning_rate: 0.03, batch: 16, local_steps: 10}
data: {kind: csv, path: "data/{host}.csv", test_fraction: 0.5}
hosts:
  list:
    - {name: north, address: "127.0.0.1:7611", nodes: 1}
    - {name: south, address: "127.0.0.1:7612", nodes: 1, columns: [sugar: 0.0555]}
    - {name: west, address: "127.0.0.1:7613", nodes: 1}
