# Three hospitals train one model, and each reads only its own table. `starling run` runs all three
# in one process. On separate machines, each runs `starling node` with its own --data.
swarm: {name: hospitals, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 60}
model: {kind: mlp, layers: [auto, 16, auto]}
strategy: {kind: sgd, learning_rate: 0.03, batch: 16, local_steps: 10}
data: {kind: csv, path: "data/{host}.csv", test_fraction: 0.5}
hosts:
  list:
    - {name: north, address: "127.0.0.1:7611", nodes: 1}
    # This site records blood sugar in mg/dl; the factor converts it to mmol/l.
    - {name: south, address: "127.0.0.1:7612", nodes: 1, columns: [sugar: 0.0555]}
    - {name: west, address: "127.0.0.1:7613", nodes: 1}
