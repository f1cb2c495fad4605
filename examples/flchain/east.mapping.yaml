variables:
  age: Alter
  sex: {values: {w: F}}
  kappa: {factor: 0.1, unit: mg/dL}
  lambda: {factor: 0.1, unit: mg/dL}
