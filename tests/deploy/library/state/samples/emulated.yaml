swarm: {name: emulated, nodes: 3}
topology: {kind: mesh}
rounds: {max: 8, quorum: 0.6, wait_for_emulation: true}
objective: {kind: function, name: sphere, dimension: 2}
strategy: {kind: pso, particles: 2}
faults: {work: 2s, slow: 1, slow_factor: 3}
links: {emulate: {latency: 4s}}
checkpoint: {every: 4, path: emulated.checkpoint}
