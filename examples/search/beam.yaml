# The lightest beam that bends by at most 10 mm. Each evaluation runs a program.
swarm: {name: beam}
objective:
  kind: process
  command: [python3, beam.py]
  variables:
    - {name: radius, low: 0.01, high: 0.06}
    - {name: wall, kind: logarithmic, low: 0.0005, high: 0.01}
    - {name: tubes, kind: integer, low: 1, high: 4}
    - {name: material, values: [steel, aluminium, titanium]}
    - {name: length, value: 1.5}
  constraints: [bend]
  evaluations: 300
  time_limit: 10s
