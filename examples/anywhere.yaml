# One swarm for one process, for three machines, or with two boards. Set topology.kind to gossip,
# ring or hierarchical: every run ends with one model, model.safetensors.
#
# `starling run` holds all nodes in one process, and `starling provision` prepares the machines.
# For boards in QEMU, remove hosts.list and add this section; see docs/guides/firmware.md.
#
# radio:
#   agents:
#     - {name: door, port: "qemu:mps2-an500"}
#     - {name: barn, port: "qemu:mps2-an386", link: ble}
swarm: {name: anywhere, nodes: 6, seed: 7}
topology: {kind: ring}
rounds: {max: 12, deadline: 10min}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 100}
data: {kind: digits, side: 8, samples: 2000}
hosts:
  list:
    - {name: ant, nodes: 2, address: "ant.example:7600"}
    - {name: bee, nodes: 2, address: "bee.example:7600"}
    - {name: cat, nodes: 2, address: "cat.example:7600"}
