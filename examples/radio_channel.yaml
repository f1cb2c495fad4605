# Twelve boards share one LoRa modem and lose a tenth of the packets. The firmware's code runs in
# this process. The gateway sends each round's model once, and repairs what a board has missed.
swarm: {name: radio_channel, nodes: 12, seed: 7}
topology: {kind: hierarchical, layers: 2, branching: 4}
rounds: {max: 20, deadline: 1min}
model: {kind: mlp, layers: [64, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.3, batch: 16, local_steps: 50}
data: {kind: digits, side: 8, samples: 6000}
radio:
  megahertz: 869.525  # with a duty cycle of 10 %
  speed: 10000
  agents:
    - {name: a, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: b, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: c, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: d, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: e, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: f, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: g, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: h, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: i, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: j, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: k, port: native, link: lora, data_rate: 5, loss: 0.1}
    - {name: l, port: native, link: lora, data_rate: 5, loss: 0.1}
