"""The guide's study, through a federation of Parquet, Stata and PostgreSQL, against R."""
import json
import os
import re
import sys

import pandas as pd
from federation.consortium import ROOT, THREE, until
from numpy.testing import assert_allclose

STUDY = ROOT / "examples/study/study.yaml"
COHORT = "d <- subset(d, nodes > 0); d$years <- d$dtime / 365.25;"


def test_one_approval_at_each_site_gives_the_results_of_r(sites, postgresql, r):
    sites.run_program(sys.executable, STUDY.with_name("export.py"), postgresql)
    sites.found(())
    for path in sorted((sites.folder / "sites").iterdir()):
        sites.add(path.stem, data={"path": str(path), "factors": {}}, approve="manual",
                  statistics="standard")
    sites.start("study", sites.starling, "program", "run", STUDY, "--data", "patients", "--as",
                "lab", "--report", "paper")
    sites.approve(until(lambda: sites.http("runs")["runs"])[0]["id"], *THREE)
    status, printed = sites.processes["study"].wait(), (sites.folder / "study.log").read_text()
    assert status == 0, printed
    sites.call("verify", "paper", "--signer", sites.signer)
    found = json.loads((sites.folder / "paper/results.json").read_text())["analyses"]

    def columns(analysis, table, *names):
        return pd.DataFrame(found[analysis][table])[list(names)].dropna().values.T

    def same(values, code):
        assert_allclose(values.ravel(), r(COHORT + code), rtol=1e-6)

    def within(bounds, code):
        truth = r(COHORT + code)
        assert all(bounds[0] - 1e-12 <= truth) and all(truth <= bounds[1] + 1e-12)

    by_group = "sapply(c({}), function(f) sapply(d[c('age', 'nodes')], tapply, d$hormon, f))"
    same(columns("table1", "summary", "mean", "standard_deviation"), by_group.format("mean, sd"))
    within(columns("table1", "summary", "median_min", "median_max"), by_group.format("median"))
    same(columns("table1", "histogram", "count"), "lapply(d[c('size', 'grade')], table, d$hormon)")
    within(columns("curves", "survival", "survival_min", "survival_max"),
           "summary(survfit(Surv(years, death) ~ hormon, d), times = 1:10)$surv")
    grid = tuple(sorted({row["time"] for row in found["curves"]["common_grid"]}))
    same(columns("curves", "common_grid", "survival", "standard_error"),
         f"g <- c{grid}; t <- g[findInterval(pmin(d$years, 10), g, left.open = TRUE) + 1];"
         "summary(survfit(Surv(t, death & years <= 10) ~ hormon, d), g)[c('surv', 'std.err')]")
    model = ("f <- coxph(Surv(years, death) ~ hormon + I(age/10) + size + grade + log(nodes) +"
             "log(pgr + 1) + strata(site), d, subset = year <= 1990); v <- subset(d, year > 1990);"
             "v$x <- predict(f, v); refit <- coxph(Surv(years, death) ~ x + strata(site), v);")
    same(columns("adjusted", "coefficients", "estimate", "standard_error"),
         model + "c(coef(f), sqrt(diag(vcov(f))))")
    same(columns("adjusted", "proportional_hazards", "p_value"),
         model + "cox.zph(f, 'log')$table[, 3]")
    same(columns("validation", "validation", "value"), model + "concordance(refit)$concordance")
    same(columns("validation", "recalibration", "estimate"), model + "coef(refit)")

    secret = os.environ["PGPASSWORD"].encode()
    assert not any(secret in one.read_bytes() for one in sites.folder.rglob("*") if one.is_file())
    guide = (ROOT / "docs/guides/study.md").read_text()
    assert STUDY.read_text() in guide
    for block in re.findall("```text\n(.*?)```", guide, re.S):
        assert all(line in printed for line in block.splitlines()), printed


def test_a_data_set_with_a_budget_gives_only_private_statistics(sites):
    sites.found(data={"epsilon": 2.5})
    words = ("program", "run", "summary", "--columns", "age", "--data", "patients", "--as", "lab")
    private = (*words, "--epsilon", "2", "--bounds", "age=0,100")
    assert "with --epsilon" in sites.call(*words, status=1)
    assert "count noise" in sites.call(*private)
    assert "budget" in sites.call(*private, status=1)
