# Four hosts fine-tune GPT-2 with DiLoCo, each on its own text. The last one, dog, is Byzantine.
#
# Download the model, then: starling run swarm.yaml --start-from FOLDER --report out
# The first host also aggregates. See docs/guides/pretrained.md for separate machines.
swarm: {name: gpt2, nodes: 4, seed: 7}
topology: {kind: star}
rounds: {max: 3}
model: {kind: pretrained}
strategy: {kind: adamw, learning_rate: 0.0001, batch: 1, local_steps: 4, clip: 1}
server: {kind: nesterov, learning_rate: 0.7, momentum: 0.9}
data: {kind: text, path: "texts/{host}.txt", length: 64, test_fraction: 0.1}
aggregation: {rule: trimmed_mean, byzantine: 1}
adversaries: {count: 1, attack: sign_flip, scale: 10}
hosts:
  list:
    - {name: ant, address: "127.0.0.1:7621", nodes: 1}
    - {name: bee, address: "127.0.0.1:7622", nodes: 1}
    - {name: cat, address: "127.0.0.1:7623", nodes: 1}
    - {name: dog, address: "127.0.0.1:7624", nodes: 1}
