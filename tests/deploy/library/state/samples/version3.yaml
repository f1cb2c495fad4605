swarm: {name: version3, nodes: 3}
topology: {kind: mesh}
rounds: {max: 8, quorum: 0.6}
objective: {kind: function, name: sphere, dimension: 2}
strategy: {kind: pso, particles: 2}
faults: {work: 10ms, slow: 1, slow_factor: 3}
links: {emulate: {loss: 0.1, latency: 5ms}}
checkpoint: {every: 4, path: version3.checkpoint}
