# MNIST with 5 Byzantine nodes of 23: starling attack mnist_n23_f5.yaml --set data.path=DIR
# Like mnist_n20_f6.yaml, but with few enough Byzantine nodes for Bulyan: 4 f + 3 = 23.
swarm:
  swarm: {name: mnist_n23_f5, nodes: 23}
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

byzantine: 5
rules:
  - {name: mean, rule: mean}
  - {name: median, rule: median}
  - {name: trimmed mean, rule: trimmed_mean}
  - {name: krum, rule: krum}
  - {name: multi-krum, rule: multi_krum}
  - {name: bulyan, rule: bulyan}
  - {name: geometric median, rule: geometric_median}
  - {name: centered clipping, rule: centered_clipping, radius: 0.5, iterations: 3}
  - {name: nnm + trimmed mean, before: [nnm], rule: trimmed_mean}
  - {name: nnm + krum, before: [nnm], rule: krum}
  - name: bucketing + clipping
    before: [bucketing]
    rule: centered_clipping
    radius: 0.5
    iterations: 3
attacks:
  - {name: none, count: 0}
  - {name: label flip, attack: label_flip}
  - {name: label flip × 10, attack: label_flip, scale: 10}
  - {name: sign flip, attack: sign_flip}
  - {name: gaussian 1, attack: gaussian, scale: 1}
  - {name: inner product 4, attack: inner_product, scale: 4}
  - {name: a little is enough, attack: a_little_is_enough}
  - {name: min max, attack: min_max}
  - {name: mimic, attack: mimic}
  - {name: backdoor, attack: backdoor}
partitions:
  - {name: iid, kind: iid}
  - {name: Dirichlet 0.5, kind: dirichlet, alpha: 0.5}
seeds: [1, 2, 3]
average_last: 3
