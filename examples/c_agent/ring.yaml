# A ring of two agents in plain C and two server nodes; see README.md.
swarm: {name: c-ring, nodes: 4}
topology: {kind: ring}
rounds: {max: 20, deadline: 20s}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 12}
data: {kind: digits, side: 8}
radio:
  key: gateway.key
  agents:
    - {name: left, port: "unix:left.line", coding: int8, baud: 4000000}
    - {name: right, port: "unix:right.line", coding: int8, baud: 4000000}
