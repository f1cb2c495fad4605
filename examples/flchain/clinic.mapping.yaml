variables:
  sex: {values: {Female: F, Male: M}}
  creatinine: {missing: [-9]}
