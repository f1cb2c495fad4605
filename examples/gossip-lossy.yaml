# Gossip over unreliable links: lost, duplicated, reordered and delayed messages, and a
# temporary network partition.
swarm:
  name: gossip-lossy
  nodes: 16
  seed: 7

# Each node sends to three random peers per round, and they reply (push-pull).
topology:
  kind: gossip
  fanout: 3
  pull: true

rounds:
  max: 60
  quorum: 0.5
  deadline: 500ms
  deadlines_missed_max: 20

model:
  kind: mlp
  layers: [784, 64, 10]

strategy:
  kind: sgd
  learning_rate: 0.1
  batch: 32
  local_steps: 10

data:
  kind: digits
  samples: 20000
  partition: {kind: dirichlet, alpha: 1}

aggregation:
  rule: mean

links:
  kind: in_process
  emulate:
    loss: 0.1
    duplicate: 0.02
    reorder: 0.05
    latency: 20ms
    jitter: 10ms
    bandwidth: 100Mbit/s
    # From second 2 to second 4, the two halves cannot reach each other.
    partitions:
      - start: 2s
        end: 4s
        groups: [[0, 1, 2, 3, 4, 5, 6, 7], [8, 9, 10, 11, 12, 13, 14, 15]]
