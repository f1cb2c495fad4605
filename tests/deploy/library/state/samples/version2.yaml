swarm: {name: version2, nodes: 3}
topology: {kind: star}
rounds: {max: 8}
objective: {kind: function, name: sphere, dimension: 2}
strategy: {kind: pso, particles: 2}
checkpoint: {every: 4, path: version2.checkpoint}
