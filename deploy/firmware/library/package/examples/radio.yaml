# Two boards with the sketch Radio, behind one KISS modem. Set `port` to the modem's serial device.
swarm: {name: radio, nodes: 2}
topology: {kind: star}
rounds: {max: 5, deadline: 2min}
model: {kind: mlp, layers: [2, 16, 2]}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 20}
data: {kind: csv, path: readings.csv, scale: none}
radio:
  key: gateway.key
  megahertz: 869.525
  agents:
    - {name: north, port: /dev/ttyUSB0, modem: kiss, link: lora, data_rate: 5, samples: own, drift: 0}
    - {name: south, port: /dev/ttyUSB0, modem: kiss, link: lora, data_rate: 5, samples: own, drift: 0}
