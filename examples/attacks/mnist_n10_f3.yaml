# MNIST with 3 Byzantine nodes of 10: starling attack mnist_n10_f3.yaml --set data.path=DIR
#
# This is the setup that other frameworks are measured with, so the results can be compared.
# Momentum here is v = 0.9 v + g, w -= rate · v. In the form m = 0.9 m + 0.1 g, the same learning
# rate is 0.5, and a clipping radius of 1 on m corresponds to 0.5 on parameters. Their "sign flip"
# reverses the mean of the honest updates, which is "inner product 1" here.
swarm:
  swarm: {name: mnist_n10_f3, nodes: 10}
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

byzantine: 3
rules:
  - {name: mean, rule: mean}
  - {name: median, rule: median}
  - {name: trimmed mean, rule: trimmed_mean}
  - {name: krum, rule: krum}
  - {name: multi-krum, rule: multi_krum}
  - {name: geometric median, rule: geometric_median}
  - {name: centered clipping, rule: centered_clipping, radius: 0.5, iterations: 3}
  - {name: covariance filter, rule: covariance_filter}
  - {name: sign guard, rule: sign_guard}
  - {name: nnm + trimmed mean, before: [nnm], rule: trimmed_mean}
  - {name: nnm + krum, before: [nnm], rule: krum}
attacks:
  - {name: none, count: 0}
  - {name: label flip, attack: label_flip}
  - {name: sign flip, attack: sign_flip}
  - {name: a little is enough 1.5, attack: a_little_is_enough, scale: 1.5}
  - {name: inner product 1, attack: inner_product, scale: 1}
  - {name: inner product 2, attack: inner_product, scale: 2}
  - {name: inner product 3, attack: inner_product, scale: 3}
partitions:
  - {name: iid, kind: iid}
  - {name: Dirichlet 0.5, kind: dirichlet, alpha: 0.5}
seeds: [1, 2, 3, 4, 5]
average_last: 3
