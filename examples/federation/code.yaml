# For --code: the model and the training are in Python.
swarm: {edition: 2}
topology: {kind: mesh}
rounds: {max: 10}
data: {name: patients}
