# Ten nodes, two of them Byzantine, train a small convolutional network on MNIST.
#
# Put the four MNIST files, raw or gzipped, in the directory mnist next to this file, or run:
# starling run cnn.yaml --set data.path=DIR
swarm: {name: cnn, nodes: 10, seed: 7}
topology: {kind: mesh}
rounds: {max: 40}
model: {kind: cnn-small}
strategy: {kind: sgd, learning_rate: 0.05, momentum: 0.9, batch: 32, local_steps: 20}
data: {kind: idx, path: mnist}
aggregation: {rule: trimmed_mean, byzantine: 2}
adversaries: {count: 2, attack: sign_flip}
evaluation: {every: 10}
