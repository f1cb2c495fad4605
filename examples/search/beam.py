#!/usr/bin/env python3
"""A simulator of a cantilever of hollow tubes. It reads a point and prints its outputs."""
import json
import math
import sys

MATERIALS = {"steel": (200e9, 7850.0), "aluminium": (69e9, 2700.0), "titanium": (114e9, 4430.0)}

point = json.load(sys.stdin)
modulus, density = MATERIALS[point["material"]]
outer = point["radius"]
inner = max(0.0, outer - point["wall"])
mass = point["tubes"] * density * point["length"] * math.pi * (outer**2 - inner**2)
inertia = point["tubes"] * math.pi / 4 * (outer**4 - inner**4)
deflection = 2000.0 * point["length"] ** 3 / (3 * modulus * inertia)
print(json.dumps({"value": mass, "bend": deflection / 0.01 - 1}))
