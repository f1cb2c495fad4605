"""The guide's study of five sites that differ, through a federation, against R."""
import json
import re
import sys
import textwrap

import pandas as pd
from federation.consortium import ROOT, until
from numpy.testing import assert_allclose

EXAMPLE = ROOT / "examples/flchain"
STUDY = (EXAMPLE / "study.yaml", "--data", "patients", "--as", "lab")
PLACES = """d <- flchain; d$years <- d$futime / 365.25; d$flc <- d$kappa + d$lambda
  d$site <- cut(((seq_len(nrow(d)) - 1) * 1009) %% nrow(d), c(0, 3000, 5200, 6700, 7774, 7874),
                c('north', 'south', 'east', 'west', 'clinic'), right = FALSE)
  d$creatinine[d$site == 'west'] <- NA; all <- d;"""


def test_one_check_and_one_submission_give_the_results_of_r(sites, postgresql, r):
    guide = (ROOT / "docs/guides/different-sites.md").read_text()
    (sites.folder / "examples").symlink_to(ROOT / "examples")
    trial = sites.run_program(
        "bash", "-ec", 'starling() { "$0" "$@"; }; DATABASE_URL=$1\n'
        + re.search("run: flchain -->\n```sh\n(.*?)```", guide, re.S)[1].replace(
            "python3", sys.executable), sites.starling, postgresql)
    assert re.search(r"^rows +4350 +3524$", trial, re.M)
    for mapping in sites.folder.glob("sites/*.mapping.yaml"):
        mapping.unlink()
    sites.found(())
    tables = {path.stem: {"path": str(path), "factors": {}}
              for path in sorted((sites.folder / "sites").iterdir())}
    for name, data in tables.items():
        sites.add(name, data=data, approve="manual", statistics="standard")

    sites.start("check", sites.starling, "program", "check", *STUDY)
    sites.approve(until(lambda: sites.http("runs")["runs"])[0]["id"], *tables)
    assert sites.processes["check"].wait() == 1
    printed = (sites.folder / "check.log").read_text()
    assert re.findall(r"^(clinic|east|north|south|west) +(\w+)", printed, re.M) == [
        ("clinic", "creatinine"), ("clinic", "sex"), ("east", "age"), ("east", "kappa"),
        ("east", "lambda"), ("east", "sex"), ("north", "fits"), ("south", "creatinine"),
        ("south", "death"), ("south", "sex"), ("west", "creatinine")], printed
    assert "Female" not in printed + json.dumps(sites.state(sites.http("runs")["runs"][0]["id"]))
    printed += sites.call("site", "check", "clinic", status=1)
    for file in EXAMPLE.glob("*.mapping.yaml"):
        name = file.name.split(".")[0]
        (sites.folder / "next.yaml").write_text(
            "policy: {researchers: [lab], allow: [statistics], statistics: standard}\n"
            f"datasets:\n  patients:\n    path: {tables[name]['path']}\n"
            + textwrap.indent(file.read_text(), "    "))
        (sites.folder / "next.yaml").replace(sites.folder / name / "site.yaml")
        sites.call("site", "check", name)

    sites.start("study", sites.starling, "program", "run", *STUDY, "--report", "paper")
    run = until(lambda: [one for one in sites.http("runs")["runs"] if one["kind"] != "check"])[0]
    sites.approve(run["id"], *tables)
    status = sites.processes["study"].wait()
    printed += (sites.folder / "study.log").read_text()
    assert status == 0, printed
    sites.call("verify", "paper", "--signer", sites.signer)
    found = json.loads((sites.folder / "paper/results.json").read_text())["analyses"]

    def columns(analysis, table, *names):
        return pd.DataFrame(found[analysis][table])[list(names)].dropna().values.T

    def in_r(analysis, code):
        names = found[analysis]["site_names"].split(", ")
        assert r(f"{PLACES} mean(d$site %in% c{tuple(names)})") >= 0.8
        return r(f"{PLACES} d <- subset(d, site %in% c{tuple(names)}); {code}")

    def same(analysis, table, names, code):
        assert_allclose(columns(analysis, table, *names).ravel(), in_r(analysis, code), rtol=1e-6)

    assert found["table1"]["rows"] == 7874 and found["hazards"]["sites_sitting_out"] == "west"
    same("table1", "summary", ["mean", "standard_deviation"],
         "sapply(c(mean, sd), function(f) sapply(d[c('age', 'flc', 'creatinine')], tapply, d$sex,"
         "f, na.rm = TRUE))")
    same("table1", "histogram", ["count"], "table(cut(d$age, c(0, 59, 69, 79, Inf)), d$sex)")
    curves = "summary(survfit(Surv(years, death) ~ sex, d), times = seq({}))${}"
    for name, code in (("at_risk", curves.format("0, 10, 2", "n.risk")),
                       ("survival", curves.format("2, 12, 2", "surv"))):
        low, high = columns("curves", "survival", f"{name}_min", f"{name}_max")
        truth = in_r("curves", code)
        assert all(low - 1e-12 <= truth) and all(truth <= high + 1e-12) and all(high < 1.05 * low)
    estimates = "c(coef(f), sqrt(diag(vcov(f))))"
    same("hazards", "coefficients", ["estimate", "standard_error"],
         "f <- coxph(Surv(years, death) ~ age + sex + log(flc) + log(creatinine) + strata(site),"
         "d);" + estimates)
    model = ("f <- glm(death ~ age + sex + log(flc), binomial, all, subset = sample.yr == 1996,"
             "epsilon = 1e-14);")
    same("risk", "coefficients", ["estimate", "standard_error"], model + estimates)
    same("calibration", "calibration", ["rows", "events", "predicted"],
         model + "v <- subset(d, sample.yr != 1996); p <- predict(f, v, 'response');"
         "g <- cut(p, 0:10 / 10); list(table(g), tapply(v$death, g, sum), tapply(p, g, mean))")

    assert STUDY[0].read_text() in guide
    for block in re.findall("```text\n(.*?)```", guide, re.S):
        assert all(line in printed for line in block.splitlines()), printed
