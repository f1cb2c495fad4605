variables:
  sex: {values: {female: F, male: M}}
  creatinine: {factor: 0.011312217194570135, unit: mg/dL}  # 1 / 88.4, from µmol/L
