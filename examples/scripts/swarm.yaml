# One file for `starling run`, `starling node` and `starling federation submit`.
swarm: {edition: 2, nodes: 3}
topology: {kind: star}
rounds: {max: 5}
