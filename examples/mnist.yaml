# Ten nodes train on MNIST by gossip, over links that emulate a shared wireless network.
swarm:
  name: mnist
  nodes: 10
  seed: 7

# In each round, every node sends its update to two newly sampled peers.
topology:
  kind: gossip
  fanout: 2

# A round waits for all expected updates. Lost ones are requested after a quarter of the deadline.
rounds:
  max: 60
  quorum: 1.0

model:
  kind: mlp
  layers: [784, 128, 10]

strategy:
  kind: sgd
  learning_rate: 0.1
  batch: 32
  local_epochs: 1

# Put the four MNIST files, raw or gzipped, in the directory mnist next to this file, or run:
# starling run mnist.yaml --set data.path=DIR
data:
  kind: idx
  path: mnist
  partition: {kind: iid}

aggregation:
  rule: mean

links:
  kind: in_process
  emulate:
    loss: 0.01
    latency: 5ms
    bandwidth: 54Mbit/s
