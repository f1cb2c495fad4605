# For --code: the model and the training are in Python.
topology: {kind: mesh}
rounds: {max: 10}
data: {name: patients}
