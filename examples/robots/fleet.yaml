# Ten robots learn from reward to reach their goals without collisions, over emulated WiFi.
swarm:
  name: fleet
  nodes: 10
  seed: 7

topology:
  kind: mesh

# A lost update is requested again.
rounds:
  max: 300
  deadline: 500ms
  deadlines_missed_max: 20

# Each node drives one robot among nine others, which follow that node's policy.
environment:
  kind: robots
  count: 10
  arena: 8

strategy:
  kind: ppo
  hidden_layers: [32, 32]
  local_steps: 256
  epochs: 4
  batch: 64
  learning_rate: 0.002
  discount: 0.97
  lambda: 0.95
  entropy: 0.01

aggregation:
  rule: mean

links:
  kind: in_process
  emulate:
    loss: 0.01
    latency: 5ms
    jitter: 3ms
    bandwidth: 8Mbit/s

evaluation:
  every: 10
