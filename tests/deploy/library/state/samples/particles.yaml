swarm: {name: particles, nodes: 3, seed: 7}
topology: {kind: ring}
rounds: {max: 6}
objective: {kind: function, name: sphere, dimension: 2}
strategy: {kind: pso, particles: 2}
checkpoint: {every: 3, path: particles.checkpoint}
