# Two nodes in one process train gpt-medium, a decoder of 124 million parameters, from scratch.
#
# Put a text of at least 1 MB next to this file as book.txt, or add --set data.path=FILE.
# See how much memory it needs: starling describe medium.yaml
swarm: {name: medium, nodes: 2, seed: 7}
topology: {kind: star}
rounds: {max: 200}
model: {kind: gpt-medium, recompute: true}
strategy:
  kind: adamw
  learning_rate: 0.0006
  schedule: cosine
  warmup_rounds: 10
  clip: 1
  batch: 8
  micro_batches: 8
  local_steps: 5
data: {kind: text, path: book.txt, length: 1024, vocabulary: 4096}
evaluation: {every: 20, samples: 8}
