# Four firmware agents train one model: two in int8 over LoRa, and two in fp16 over WiFi.
swarm: {name: mixed_precision, nodes: 4, seed: 1}
topology: {kind: star}
rounds: {max: 100, deadline: 12s}
model: {kind: mlp, layers: [64, 32, 10]}
# An agent holds 96 samples and trains on one at a time. With these settings, so does a server.
strategy: {kind: sgd, learning_rate: 0.05, batch: 1, local_steps: 96, schedule: cosine}
data: {kind: digits, side: 8, samples: 20000}
radio:
  speed: 10000  # LoRa may transmit for only 1 % of the time
  agents:
    - {name: field, port: native, profile: embedded_alloc, drift: 0,
       coding: int8, link: lora, data_rate: 5, loss: 0.1}
    - {name: orchard, port: native, profile: embedded_alloc, drift: 0,
       coding: int8, link: lora, data_rate: 5, loss: 0.1}
    - {name: barn, port: native, profile: embedded_alloc, drift: 0,
       coding: fp16, link: wifi, loss: 0.02}
    - {name: house, port: native, profile: embedded_alloc, drift: 0,
       coding: fp16, link: wifi, loss: 0.02}
