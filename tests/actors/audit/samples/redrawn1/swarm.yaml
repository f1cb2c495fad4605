swarm:
  name: swarm
  nodes: 5
  seed: 7
topology:
  kind: star
rounds:
  max: 2
  mode: synchronous
  quorum: 1
  deadline: 2s
  deadlines_missed_max: 3
  sample: 1
  until_loss_below: 0
  until_accuracy: 0
  until_return: never
  patience: 0
  min_delta: 0
  staleness_max: 10
  staleness_exponent: 0.5
  buffer: 1
  mixing: 0.6
  deadline_deviations: 3
  fedbuff: false
coordination:
  mode: gossip
  byzantine: most
  wait: 500ms
objective:
  kind: none
environment:
  kind: none
model:
  kind: softmax
strategy:
  kind: sgd
  learning_rate: 0.1
  momentum: 0
  weight_decay: 0
  batch: 32
  local_steps: 10
  local_epochs: 0
  micro_batches: 1
  clip: 0
  trainable: []
  class_weights: none
  device: cpu
  schedule: constant
  step_size: 30
  gamma: 0.1
  t_max: 0
  eta_min: 0
  warmup_rounds: 0
  local_steps_max: 0
  personal: []
  ditto: 0
data:
  kind: digits
  samples: 200
  side: 28
  test_fraction: 0.2
  partition:
    kind: iid
aggregation:
  rule: krum
  byzantine: 1
  byzantine_ratio: 0
  before: []
  bucket: 2
  norm_max: 10
  trusted: own
  threads: 1
  changes: []
  detect: none
  verify:
    best: true
    share: 0.05
  weights:
    samples: true
    staleness: true
    reputation: false
    topology: false
  reputation:
    enabled: false
    quarantine_below: 0.2
    parole: 10
    forgetting: 0.9
    path: ""
  by_loss:
    drop: 0
    examples: 256
    step: 0.25
    penalty: 0
    leave_one_out: false
server:
  kind: plain
  learning_rate: 1
  every_level: false
exchange:
  fragments: 1
  overlap: false
  shards: auto
  compression: none
  compression_down: auto
privacy:
  epsilon: 0
  delta: 1e-05
  unit: row
  ledger: ""
  clip: 1
  clip_quantile: 0.5
  sample_rate: 0.02
  rows: 0
  noise_multiplier: 0
  shared_noise: false
  danger_seeded_noise: false
  classes: []
  columns: []
  public_test_set: false
secure_aggregation:
  enabled: false
  bucket_size: auto
  threshold: auto
  colluders: auto
  range: auto
adversaries:
  count: 1
  attack: sign_flip
  in_every_draw: false
  in_bucket: own_update
  scale: 1
links:
  kind: in_process
  emulate:
    loss: 0
    duplicate: 0
    reorder: 0
    latency: 0s
    jitter: 0s
    bandwidth: 0bit/s
    partitions: []
population:
  spawn: []
  retire: []
  move: []
checkpoint:
  every: 0
  path: ""
  key: ""
  passphrase: ""
compliance:
  encrypt: false
  key: ""
  passphrase: ""
  log_access: false
  retention_days: 0
faults:
  absent: 0
  work: 0s
  slow: 0
  slow_factor: 10
  absences: []
  crashes: []
evaluation:
  every: 1
  samples: 0
  threshold: 0
  positive: ""
supervision:
  restarts_max: 5
  window: 1min
heartbeat:
  interval: 0s
radio:
  agents: []
  region: eu868
  megahertz: 0
  speed: 1
  key: ""
  images: ""
  mqtt:
    user: ""
    password_file: ""
    ca_file: ""
    cert_file: ""
    key_file: ""
hosts:
  list: []
  start_within: 1min
  finish_within: 10s
  return_within: 1min
  heartbeat: 1s
  silence_max: 5s
  queue_max: 134217728
  buffer_max: 0
  compression: none
  bandwidth: 1Gbit/s
  beacon: ""
  policy: order
  ask_gateway: true
  keep_majority: false
  bans: ""
  ban_after: 0
  peers_max: 0
program:
  file: ""
  hash: ""
  policy: ""
  approvals: ""
  log: ""
  noise: 0
