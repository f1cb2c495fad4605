"""The Python side of `Swarm.minimise` and `Swarm.search`."""
