variables:
  age: {type: integer, unit: years, range: [50, 110]}
  sex: {levels: [F, M]}
  kappa: {unit: mg/dL, range: [0, 30]}
  lambda: {unit: mg/dL, range: [0, 30]}
  creatinine: {unit: mg/dL, range: [0.2, 15]}
  futime: {unit: days, range: [0, 6000]}
  death: binary
derive:
  years: futime / 365.25
  flc: kappa + lambda
  age_group: cut(age, c(0, 59, 69, 79, Inf), labels = c("50-59", "60-69", "70-79", "80+"))
sit_out: true
analyses:
  table1:
    program: summary
    columns: [age, age_group, flc, creatinine]
    by: sex
  curves:
    program: kaplan_meier
    formula: Surv(years, death) ~ sex
    grid: 2:12:2
  hazards:
    program: cox
    formula: Surv(years, death) ~ age + sex + log(flc) + log(creatinine)
  risk:
    program: glm
    family: binomial
    where: year == 1996
    formula: death ~ age + sex + log(flc)
  calibration:
    program: validate
    model: risk
    where: year != 1996
