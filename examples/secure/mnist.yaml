# Twenty nodes in five buckets train on MNIST with differential privacy, while one of them sends
# random words. The aggregator sees only the five bucket means, and a robust rule outvotes the
# spoilt one.
#
#   starling run mnist.yaml --set data.path=DIR
#
# `starling provision mnist.yaml` prepares the same swarm as four processes.
swarm: {name: secure-mnist, nodes: 20, seed: 7}
topology: {kind: star}
rounds: {max: 450}
model: {kind: mlp, layers: [784, 128, 10]}

# Shared noise needs one step of plain SGD in each round.
strategy: {kind: sgd, learning_rate: 2.5, local_steps: 1}
data: {kind: idx, path: mnist, partition: {kind: iid}}  # all hosts have one copy
privacy:
  epsilon: 3
  delta: 1e-5
  clip: 1
  sample_rate: 0.0333333
  rows: 3000
  shared_noise: true
  public_test_set: true

# Buckets of four that survive one dropout and resist one colluder.
secure_aggregation: {enabled: true}
aggregation: {rule: trimmed_mean, byzantine: 1, before: [nnm]}
adversaries: {count: 1, in_bucket: random_words}
evaluation: {every: 50}

# Each bucket has one node of each host.
hosts:
  list:
    - {name: ant, address: "127.0.0.1:7621", nodes: 5}
    - {name: bee, address: "127.0.0.1:7622", nodes: 5}
    - {name: cat, address: "127.0.0.1:7623", nodes: 5}
    - {name: dog, address: "127.0.0.1:7624", nodes: 5}
