variables:
  creatinine: absent
