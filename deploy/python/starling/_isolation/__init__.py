"""Runs a `client.py` or a Flower app in a site's sandbox, and the runtime outside of it."""
