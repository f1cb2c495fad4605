"""Adds 1 to each parameter, through FLARE's Client API."""
import nvflare.client as flare

flare.init()
while flare.is_running():
    weights = flare.receive().params["w"]
    flare.send(flare.FLModel(params={"w": weights + 1}))
