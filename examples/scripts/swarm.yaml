# One file for `starling run`, `starling node` and `starling federation submit`.
swarm: {nodes: 3}
topology: {kind: star}
rounds: {max: 5}
