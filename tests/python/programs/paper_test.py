"""What a paper needs agrees with R on the pooled rows, under the policy `standard`."""
import numpy as np
import pandas as pd
import pytest
import starling.programs as sp
from numpy.testing import assert_allclose
from sklearn import ensemble, metrics
from statsmodels.stats.meta_analysis import combine_effects

pytestmark = pytest.mark.filterwarnings("ignore")
MORE = """d$w <- 0.5 + d$pid %% 7 / 4; d$months <- d$dtime %/% 30 + 1
d$family <- paste(d$site, d$pid %/% 12); d$entry <- (d$months * (d$pid %% 4)) %/% 5
d$surgery <- as.Date('1980-01-01') + d$pid; d$end <- d$surgery + d$dtime
d$coded <- ifelse(d$pid %% 11 == 0, -9, d$er); library(splines);"""
SIZES = {"size": ["<=20", "20-50", ">50"]}
EXACT = "control = glm.control(1e-14, 100)"


@pytest.fixture
def table(r, tmp_path):
    r(MORE + "write.csv(d, 'all.csv')")
    return pd.read_csv(tmp_path / "all.csv")


def run(table, name, policy="standard", **options):
    if "size" in options.get("formula", ""):
        options["levels"] = {**SIZES, **options.get("levels", {})}
    return sp.bundled(name, **options).run(dict(list(table.groupby("site"))), policy=policy)


def estimates(fit):
    return [*fit.tables["coefficients"]["estimate"],
            *np.ravel(list(fit.tables["covariance"].values())[1:])]


def same(found, expected):
    assert_allclose(found, expected, rtol=1e-6, atol=1e-14)


@pytest.mark.parametrize("formula, family, options, arguments", [
    ("death ~ ns(age, knots = c(45, 55, 65), Boundary.knots = c(30, 80))", "binomial", {}, ""),
    ("death ~ ns(age, knots = 50, Boundary.knots = c(20, 95)) * chemo", "binomial", {}, ""),
    ("death ~ I(age/10) + I(age > 65) + log(pgr + 1) + cut(nodes, c(-1, 0, 3, Inf))", "binomial",
     {"where": 'size %in% c("<=20", "20-50") & !(year < 1985)'},
     "subset = size != '>50' & year >= 1985,"),
    ("nodes ~ year + I(year^2)", "poisson", {"weights": "w"}, "weights = w,"),
    ("log(er + 1) ~ age + size", "gaussian", {"weights": "w"}, "weights = w,"),
    ("cbind(nodes, pgr) ~ age + meno", "binomial", {}, ""),
    ("death ~ age + site", "binomial",
     {"derive": {"site": "site()"}, "levels": {"site": ["north", "south", "west"]}}, ""),
    ("death ~ coded", "binomial", {"missing": {"coded": -9}}, "subset = coded >= 0,")])
def test_glm(table, r, formula, family, options, arguments):
    fit = run(table, "glm", formula=formula, family=family, **options)
    model = f"glm({formula}, {family}, d, {arguments} {EXACT})"
    same([*estimates(fit), *map(fit.facts.get, ("aic", "deviance", "residual_degrees"))],
         r(f"{MORE} f <- {model}; f <- update(f, start = coef(f));"
           "c(coef(f), vcov(f), AIC(f), deviance(f), df.residual(f))"))
    predicted, = fit.predict(table[table.site == "west"].query("coded >= 0"),
                             site="west" if "site" in formula else "").values()
    same(predicted, r(f"{MORE} predict({model}, subset(d, site == 'west' & coded >= 0), 'resp')"))


@pytest.mark.parametrize("options, covariance", [
    ({}, "vcov(f)"), ({"robust": True}, "sandwich::sandwich(f)"),
    ({"cluster": "family"}, "sandwich::vcovCL(f, d$family, type = 'HC0', cadjust = FALSE)")])
def test_negative_binomial_and_robust_errors(table, r, options, covariance):
    formula = "nodes ~ age + size"
    for family, fact, model, figure in (
            ("negative_binomial", "theta", f"MASS::glm.nb({formula}, d, w, {EXACT})", "f$theta"),
            ("gaussian", "r_squared", f"lm({formula}, d, weights = w)", "summary(f)$r.squared")):
        fit = run(table, "glm", formula=formula, family=family, weights="w", **options)
        same([*estimates(fit), fit.facts[fact], fit.facts["aic"]],
             r(f"{MORE} f <- {model}; c(coef(f), {covariance}, {figure}, AIC(f))"))
    poisson = run(table, "glm", formula=formula, family="poisson", **options)
    assert any("dispersion" in text for text in poisson.warnings) == (not options)


@pytest.mark.parametrize("formula, options, arguments", [
    ("Surv(months, death) ~ year + size", {}, ""),
    ("Surv(as.Date(end) - as.Date(surgery), death == 1) ~ age + strata(size, meno)", {}, ""),
    ("Surv(entry, months, death) ~ age + size + strata(grade)", {"weights": "w", "robust": True},
     "weights = w, cluster = pid,"),
    ("Surv(months, death) ~ age + nodes", {"cluster": "family", "ties": "breslow"},
     "cluster = family, ties = 'breslow',")])
def test_cox(table, r, formula, options, arguments):
    fit = run(table, "cox", formula=formula, test_hazards="identity", **options)
    same([*estimates(fit), fit.facts["aic"], *fit.tables["proportional_hazards"]["chi_squared"]],
         r(f"{MORE} f <- coxph({formula} + strata(site), d, {arguments} eps = 1e-13,"
           "toler.chol = 1e-14); c(coef(f), vcov(f), AIC(f), cox.zph(f, 'identity')$table[, 1])"))


def test_cox_with_the_square_of_a_year(table, r):
    formula = "Surv(dtime, death) ~ year + I(year^2)"
    same(estimates(run(table, "cox", formula=formula)),
         r(f"f <- coxph({formula} + strata(site), d); c(coef(f), vcov(f))"))


def test_predicted_survival(table, r):
    formula = "Surv(months, death) ~ age + nodes + strata(size)"
    found = run(table, "cox", formula=formula, grid=[36, 60]).predict(
        {"age": [50], "nodes": [2], "size": [">50"]}, site="south")
    same([*found["survival_36"], *found["survival_60"]], r(
        f"{MORE} f <- coxph({formula} + strata(site), d); summary(survfit(f, data.frame(age = 50,"
        "nodes = 2, size = '>50', site = 'south')), times = c(36, 60))$surv"))


def test_estimates_by_site_and_their_heterogeneity(table, r):
    table["site"] = np.where(table.year < 1988, "early", np.where(table.meno, "late", "young"))
    fit = run(table, "glm", formula="death ~ nodes", family="binomial", by_site=True)
    own = pd.DataFrame(fit.tables["site_coefficients"]).query("name == 'nodes'")
    same(own[["estimate", "standard_error"]].values.ravel(), r(
        "lapply(split(d, ifelse(d$year < 1988, 1, 3 - d$meno)), function(s)"
        f"coef(summary(glm(death ~ nodes, binomial, s, {EXACT})))[2, 1:2])"))
    own = pd.DataFrame(fit.tables["site_coefficients"]).query("name == 'Intercept'")
    meta = combine_effects(own.estimate.values, own.standard_error.values ** 2, method_re="dl")
    same([fit.tables["heterogeneity"][name][0]
          for name in ("q", "i_squared", "tau_squared", "random_effects", "standard_error")],
         [meta.q, meta.i2, meta.tau2, meta.mean_effect_re, meta.sd_eff_w_re])


@pytest.mark.parametrize("smallest", [0, 3, 10])
def test_quartiles_and_curves_lie_within_their_bounds(table, r, smallest):
    table.loc[0, "pgr"] = 10 ** 12
    table["ratio"] = table.age / table.dtime - 0.02
    policy = {"smallest_cell": smallest}
    found = run(table, "summary", policy, columns=["pgr", "nodes", "ratio"], by="size",
                levels=SIZES, quartiles=True, breaks={"nodes": "0:30:3"}, by_site=True).tables
    for row in pd.concat(map(pd.DataFrame, (found["summary"], found["site_summary"]))).itertuples():
        x = table[(table["size"] == row.group) & ((table.site == row.site) | pd.isna(row.site))]
        same(row.mean, x[row.column].mean())
        for name, truth in zip(("lower_quartile", "median", "upper_quartile"),
                               x[row.column].quantile([0.25, 0.5, 0.75])):
            low, high = getattr(row, name + "_min"), getattr(row, name + "_max")
            assert low - 1e-9 <= truth <= high + 1e-9 and (smallest or low == high)
    curves = run(table, "kaplan_meier", policy, formula="Surv(dtime, death) ~ 1").tables
    curve, (median,) = curves["survival"], pd.DataFrame(curves["groups"]).itertuples()
    *truth, middle = r("f <- survfit(Surv(dtime, death) ~ 1, d); c(summary(f, extend = TRUE, times"
                       f"= c{tuple(curve['time'].tolist())})$surv, quantile(f, 0.5)$quantile)")
    assert all(curve["survival_min"] - 1e-12 <= truth)
    assert all(curve["survival_max"] + 1e-12 >= truth)
    assert median.median_min < middle <= median.median_max
    assert smallest > 3 or median.median_max - median.median_min < 0.4 * middle


def test_auc_and_calibration(table, r, tmp_path):
    fit = run(table, "glm", formula="death ~ age + nodes", family="binomial", where="year < 1990")
    fit.save(tmp_path / "model")
    found = run(table, "validate", model=tmp_path / "model", by_site=True).tables
    table["p"] = fit.predict(table)["probability"]
    measures = pd.DataFrame(found["validation"]).set_index("measure")
    auc = metrics.roc_auc_score(table.death, table.p)
    assert auc - 0.02 < measures.value_min["auc"] <= auc <= measures.value_max["auc"] < auc + 0.02
    same(fit.evaluate(table).tables["validation"]["value"][0], auc)
    same(measures.value["brier_score"], metrics.brier_score_loss(table.death, table.p))
    same(pd.DataFrame(found["site_validation"]).query("measure == 'auc'").value,
         [metrics.roc_auc_score(own.death, own.p) for _, own in table.groupby("site")])
    groups = found["calibration"]
    same(np.transpose([groups["observed"], groups["predicted"]]),
         table.groupby(np.digitize(table.p, groups["risk_to"]))[["death", "p"]].mean())
    same(found["recalibration"]["estimate"], r(
        "x <- predict(glm(death ~ age + nodes, binomial, d, subset = year < 1990), d);"
        "coef(glm(d$death ~ x, binomial))"))


@pytest.mark.parametrize("policy", ["standard", {"smallest_cell": 0}])
def test_trees_take_missing_values_and_an_outlier(table, policy):
    table["nodes"] = table.nodes.mask((table.pid % 4 == 0) & (table.death == 0))
    table.loc[5, "rtime"] = 10 ** 12
    fit = run(table, "boosted_trees", policy, formula="death ~ rtime + nodes", family="binomial",
              trees=10, depth=3)
    x = table[["rtime", "nodes"]]
    peer = ensemble.HistGradientBoostingClassifier(max_iter=10, max_depth=3, learning_rate=0.3)
    loss = metrics.log_loss(table.death, fit.predict(table)["probability"])
    same(fit.facts["training_loss"], loss)
    assert loss < metrics.log_loss(table.death, peer.fit(x, table.death).predict_proba(x)) + 0.01
    assert fit.evaluate(table).facts["rows"] == fit.facts["rows"] == len(table)
