# Run it with the program that main.cpp builds: step_limit run swarm.yaml
swarm: {nodes: 4, seed: 7}
topology: {kind: star}
rounds: {max: 10}
model: {kind: softmax}
data: {kind: digits, samples: 2000, side: 14}
step_limit: {enabled: true, max: 0.005}
