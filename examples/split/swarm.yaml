# Four nodes hold one transformer between them. Put a text next to this file as book.txt, or
# run: starling run swarm.yaml --set data.path=FILE
swarm: {name: split, nodes: 4}
split: {parts: 4}
rounds: {max: 10}
model: {kind: transformer-tiny}
strategy: {kind: adamw, learning_rate: 0.002, batch: 16, micro_batches: 16, local_steps: 5}
data: {kind: text, path: book.txt}
evaluation: {samples: 32}
