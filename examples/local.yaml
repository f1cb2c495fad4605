# Four nodes in one process, one of them Byzantine, train a GPT-style language model.
#
# Put a text of at least 1 MB next to this file as book.txt, or run:
# starling run local.yaml --set data.path=FILE
swarm: {name: local, nodes: 4, seed: 7}
topology: {kind: mesh}
rounds: {max: 200}
model: {kind: gpt-small, recompute: true}
strategy:
  kind: adamw
  learning_rate: 0.001
  schedule: cosine
  warmup_rounds: 10
  clip: 1
  batch: 8
  local_steps: 5
data: {kind: text, path: book.txt, length: 128, vocabulary: 4096}
aggregation: {rule: trimmed_mean, byzantine: 1}
adversaries: {count: 1, attack: sign_flip}
evaluation: {every: 20, samples: 100}
