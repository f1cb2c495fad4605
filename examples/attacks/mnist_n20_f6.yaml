# MNIST with 6 Byzantine nodes of 20: starling attack mnist_n20_f6.yaml --set data.path=DIR
#
# Nodes take one mini-batch step per round, with momentum: v = 0.9 v + g, w -= rate · v. In the
# form m = 0.9 m + 0.1 g, the same learning rate is 0.5. Updates are parameters, so a radius or
# standard deviation that is given for gradients elsewhere is halved here.
swarm:
  swarm: {name: mnist_n20_f6, nodes: 20}
  topology: {kind: star}
  rounds: {max: 600}
  model: {kind: mlp, layers: [784, 100, 10]}
  strategy:
    kind: sgd
    learning_rate: 0.05
    momentum: 0.9
    weight_decay: 0.0001
    batch: 32
    local_steps: 1
  data: {kind: idx, path: mnist}
  evaluation: {every: 50}

byzantine: 6
rules:
  - {name: mean, rule: mean}
  - {name: median, rule: median}
  - {name: trimmed mean, rule: trimmed_mean}
  - {name: meamed, rule: meamed}
  - {name: krum, rule: krum}
  - {name: multi-krum, rule: multi_krum}
  - {name: geometric median, rule: geometric_median}
  - {name: centered clipping, rule: centered_clipping, radius: 0.5, iterations: 3}
  - {name: covariance filter, rule: covariance_filter}
  - {name: dnc, rule: dnc}
  - {name: sign guard, rule: sign_guard}
  - {name: nnm + trimmed mean, before: [nnm], rule: trimmed_mean}
  - {name: nnm + krum, before: [nnm], rule: krum}
  - {name: nnm + geometric median, before: [nnm], rule: geometric_median}
attacks:
  - {name: none, count: 0}
  - {name: label flip, attack: label_flip}
  - {name: label flip × 10, attack: label_flip, scale: 10}
  - {name: sign flip, attack: sign_flip}
  - {name: gaussian 1, attack: gaussian, scale: 1}
  - {name: inner product 3, attack: inner_product, scale: 3}
  - {name: a little is enough, attack: a_little_is_enough}
  - {name: min max, attack: min_max}
  - {name: mimic, attack: mimic}
  - {name: backdoor, attack: backdoor}
partitions:
  - {name: iid, kind: iid}
  - {name: Dirichlet 0.5, kind: dirichlet, alpha: 0.5}
seeds: [1, 2, 3]
average_last: 3
