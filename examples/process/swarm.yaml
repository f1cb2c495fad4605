# Each node trains in an external program. Two of the ten nodes are Byzantine.
swarm: {name: process, nodes: 10}
topology: {kind: mesh}
rounds: {max: 30}
strategy:
  kind: process
  command: [python3, learn.py]
aggregation: {rule: trimmed_mean, byzantine: 2}
adversaries: {count: 2, attack: sign_flip}
