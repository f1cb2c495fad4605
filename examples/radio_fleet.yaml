# Four Cortex-M boards in QEMU and three servers train on 8 x 8 digits, over LoRa and BLE.
#
# One board reboots, one is Byzantine and one goes silent. deploy/firmware/build.sh builds their
# firmware images.
swarm: {name: radio_fleet, nodes: 7, seed: 7}
# The gateway aggregates the four agents into one update. A second aggregator has the servers.
topology: {kind: hierarchical, layers: 2, branching: 4}
rounds: {max: 20, deadline: 12s}
model: {kind: mlp, layers: [64, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.3, batch: 16, local_steps: 100, schedule: cosine}
data: {kind: digits, side: 8, samples: 20000}
aggregation: {rule: trimmed_mean, byzantine_ratio: 0.25}
radio:
  speed: 10000  # at 51 bytes per packet and a 1 % duty cycle, a round takes hours
  shared_medium: true
  agents:
    - {name: field, port: "qemu:mps2-an385", arithmetic: fixed, link: lora, loss: 0.1,
       coding: int4, top_k: 600, reboots_in: 8}
    - {name: barn, port: "qemu:mps2-an386", link: lora, loss: 0.1, adaptive: true,
       coding: int4, top_k: 600, silent_from: 15}
    - {name: door, port: "qemu:mps2-an500", profile: embedded_alloc, link: ble, loss: 0.02}
    - {name: shed, port: "qemu:mps2-an500", profile: embedded_alloc, link: ble, lies: true}
