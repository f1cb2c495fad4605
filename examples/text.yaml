# Ten nodes, two of them Byzantine, train a small transformer language model on a text file.
#
# Put a text of at least 1 MB next to this file as book.txt (texts/make_calls.py writes one), or
# run: starling run text.yaml --set data.path=FILE
swarm: {name: text, nodes: 10, seed: 7}
topology: {kind: mesh}
rounds: {max: 30}
model: {kind: transformer-tiny}
strategy: {kind: adam, learning_rate: 0.002, batch: 16, local_steps: 10}
data: {kind: text, path: book.txt}
aggregation: {rule: trimmed_mean, byzantine: 2}
adversaries: {count: 2, attack: sign_flip}
evaluation: {every: 10}
