# DiLoCo on three machines without a server; two of the nine nodes are Byzantine.
#
# The inner optimizer is AdamW, the outer one is Nesterov momentum, and nodes exchange updates
# every 50 steps. `starling run` tries it in one process. `starling provision` creates keys and
# start scripts for the machines: see docs/guides/deploy.md.
swarm: {name: diloco, nodes: 9, seed: 7}
topology: {kind: mesh}
rounds: {max: 20}
model: {kind: mlp, layers: [784, 64, 10]}
strategy: {kind: adamw, learning_rate: 0.002, batch: 32, local_steps: 50}
server: {kind: nesterov, learning_rate: 0.7, momentum: 0.9}
data: {kind: digits, samples: 20000}
aggregation: {rule: trimmed_mean, byzantine: 2}
adversaries: {count: 2, attack: sign_flip, scale: 4}
hosts:
  compression: delta+int4
  list:
    - {name: ant, nodes: 3, address: "ant.example:7600"}
    - {name: bee, nodes: 3, address: "bee.example:7600"}
    - {name: cat, nodes: 3, address: "cat.example:7600"}
