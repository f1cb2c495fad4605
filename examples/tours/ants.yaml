# Four ant colonies search for the shortest tour. Each sends its best tour to its neighbours.
swarm: {name: ants, nodes: 4, seed: 7}
topology: {kind: ring}
rounds: {max: 50}
strategy: {kind: ant_colony, variant: max_min, particles: 30}
# Any TSPLIB file with coordinates or distances.
objective: {kind: tsp, path: ring30.tsp, optimum: 6270}
