# Particle swarm optimisation: thirty particles on a ring minimise the Rastrigin function.
swarm: {name: pso, nodes: 30, seed: 7}
# The topology defines the neighbourhood: a mesh is gbest, a ring is lbest.
topology: {kind: ring}
rounds: {max: 200}
strategy: {kind: pso, variant: constriction}
objective: {kind: function, name: rastrigin, dimension: 2}
