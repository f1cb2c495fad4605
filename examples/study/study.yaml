where: nodes > 0
derive:
  years: dtime / 365.25
  therapy: ifelse(hormon == 0, "no hormones", "hormones")
levels:
  size: ["<=20", "20-50", ">50"]
  grade: [2, 3]
analyses:
  table1:
    program: summary
    columns: [age, nodes, size, grade]
    by: therapy
    quartiles: true
  curves:
    program: kaplan_meier
    formula: Surv(years, death) ~ therapy
    grid: 1:10:1
  adjusted:
    program: cox
    where: year <= 1990
    formula: Surv(years, death) ~ therapy + I(age/10) + size + grade + log(nodes) + log(pgr + 1)
    test-hazards: log
    grid: [3, 5]
    by-site: true
  validation:
    program: validate
    model: adjusted
    where: year > 1990
