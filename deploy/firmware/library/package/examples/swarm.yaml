# The gateway of both examples. The board is the only node that trains; the gateway evaluates the
# model on readings.csv. Set `port` to the board's serial device.
swarm: {name: contributor, nodes: 1}
topology: {kind: star}
rounds: {max: 5, deadline: 2min}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 20}
data: {kind: csv, path: readings.csv, scale: none}
radio:
  key: gateway.key
  agents:
    - {name: board, port: /dev/ttyUSB0, samples: own, arithmetic: fixed, drift: 0}
