# Ten nodes, two of them Byzantine, train a small residual network on MNIST.
#
# Put the four MNIST files, raw or gzipped, in the directory mnist next to this file, or run:
# starling run resnet.yaml --set data.path=DIR
swarm: {name: resnet, nodes: 10, seed: 7}
topology: {kind: mesh}
rounds: {max: 45}
model: {kind: resnet-8}
strategy: {kind: adam, learning_rate: 0.005, batch: 32, local_steps: 30, schedule: cosine}
data: {kind: idx, path: mnist}
aggregation: {rule: trimmed_mean, byzantine: 2}
adversaries: {count: 2, attack: sign_flip}
evaluation: {every: 15}
