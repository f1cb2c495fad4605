# Three machines train one GPT-style language model, each on a text file that stays local.
#
# `starling provision` creates the keys and start scripts: see docs/guides/deploy.md.
swarm: {name: distributed, nodes: 3, seed: 7}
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
  local_steps: 20
data: {kind: text, path: "{host}.txt", length: 128}
aggregation: {rule: median}
hosts:
  compression: int8
  list:
    - {name: ant, nodes: 1, address: "ant.example:7600"}
    - {name: bee, nodes: 1, address: "bee.example:7600"}
    - {name: cat, nodes: 1, address: "cat.example:7600"}
