# Ten nodes, two of them Byzantine, train a digit classifier.
swarm:
  name: quickstart
  nodes: 10
  seed: 7            # the same seed gives the same run

# Every node sends to every other, so each receives enough honest updates to outvote the attackers.
topology:
  kind: mesh

# At most 40 rounds. Each round waits for all updates, but goes on without two silent nodes.
rounds:
  max: 40

# 28 × 28 input pixels, one hidden layer, ten classes.
model:
  kind: mlp
  layers: [784, 128, 10]

# Fifty local SGD steps between two exchanges.
strategy:
  kind: sgd
  learning_rate: 0.1
  batch: 32
  local_steps: 50

# Synthetic images generated from the seed, split evenly (IID) among the nodes.
data:
  kind: digits
  samples: 20000
  partition: {kind: iid}

# Starling chooses a defence that withstands two bad nodes, and prints it.
aggregation:
  byzantine: 2

# Nodes 8 and 9 send their update reversed and scaled by four.
adversaries:
  count: 2
  attack: sign_flip
  scale: 4

links:
  kind: in_process
