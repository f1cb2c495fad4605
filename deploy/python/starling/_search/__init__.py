"""The Python side of `Swarm.minimise`."""
