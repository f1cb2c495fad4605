# A private training declares its classes and scales, from public knowledge.
rounds: {max: 20}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.3, local_steps: 2}
data: {kind: csv, name: patients, label: heart}
privacy:
  epsilon: 3
  sample_rate: 0.2
  rows: 150
  classes: [well, ill]
  columns:
    - {name: age, mean: 55, deviation: 15}
    - {name: pressure, mean: 130, deviation: 20}
    - {name: smoker, words: ["no", "yes"]}
