# Ten nodes without a server. Two are Byzantine: they send their update reversed and scaled by
# ten.
swarm: {name: digits, nodes: 10}
topology: {kind: mesh}
adversaries: {count: 2, attack: sign_flip, scale: 10}
aggregation: {rule: trimmed_mean, byzantine: 2}
