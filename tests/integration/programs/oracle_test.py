#!/usr/bin/env python3
"""The bundled programs give what statsmodels, R, scikit-learn and XGBoost give on the pooled rows.

Usage: oracle_test.py STARLING [UNITTEST OPTION]…

The data come from these packages: `randhie` (RAND Health Insurance Experiment) from statsmodels,
`rotterdam` (Rotterdam tumour bank) from R's survival, and `digits` (UCI) from scikit-learn.
"""
import functools
import io
import os
import re
import subprocess

os.environ["OPENBLAS_NUM_THREADS"] = "1"

import numpy as np  # noqa: E402
import pandas as pd  # noqa: E402
import scipy.stats  # noqa: E402
import statsmodels.api as sm  # noqa: E402
import xgboost  # noqa: E402
from sklearn import cluster, datasets, decomposition, metrics  # noqa: E402

from program_case import NO_CELL_RULE, ProgramCase, column, main  # noqa: E402

SITES = 5
SIZES = ("--levels", "size=<=20,20-50,>50")
VISITS = "lncoins + idp + lpi + fmde + physlm + disea + hlthg + hlthf + hlthp"
FAMILIES = {"gaussian": sm.families.Gaussian, "binomial": sm.families.Binomial,
            "poisson": sm.families.Poisson}


def from_r(expression):
    """Evaluates to a data frame. `d` is `rotterdam` with the site of each row."""
    script = (f"library(survival); d <- rotterdam; d$site <- (seq_len(nrow(d)) - 1) %% {SITES};"
              f"write.csv({expression}, row.names = FALSE)")
    text = subprocess.run(["Rscript", "-e", script], check=True, capture_output=True, text=True)
    return pd.read_csv(io.StringIO(text.stdout), float_precision="round_trip")


@functools.cache
def rotterdam():
    table = from_r("d")
    return table.assign(size=pd.Categorical(table["size"], ["<=20", "20-50", ">50"]))


def randhie():
    table = sm.datasets.randhie.load_pandas().data
    return table.assign(visited=(table.mdvis > 0).astype(int))


class Oracle(ProgramCase):
    def deal(self, table, count=SITES):
        (self.folder / "sites").mkdir(exist_ok=True)
        for site in range(count):
            table[site::count].to_csv(self.folder / f"sites/s{site}.csv", index=False)

    def close(self, found, expected, tolerance, scale=None):
        """Relative to each expected value, or to `scale`. Prints the largest error."""
        found, expected = np.asarray(found, float), np.asarray(expected, float)
        self.assertEqual(found.shape, expected.shape)
        error = np.max(np.abs(found - expected) / (scale or np.maximum(np.abs(expected), 1e-300)))
        print(f"{self._testMethodName}: error {error:.1e}, at most {tolerance:.0e}")
        self.assertLessEqual(error, tolerance)

    def predicted(self, table):
        table.to_csv(self.folder / "new.csv", index=False)
        return pd.DataFrame(self.predict("new.csv")).astype(float)


class Regression(Oracle):
    def check(self, table, formula, family, *more, pooled=None, **arguments):
        found = self.fit("glm", "--formula", formula, "--family", family, *more)
        model = sm.GLM.from_formula(pooled or formula, table, family=FAMILIES[family](),
                                    **arguments)
        # statsmodels takes its standard errors from the weights of the iteration before the last.
        fit = model.fit(tol=1e-13, maxiter=25)
        fit = model.fit(start_params=fit.params, maxiter=2, use_t=family == "gaussian")
        rows = pd.DataFrame(found["coefficients"]).set_index("name")
        self.assertEqual(rows.index[0], "Intercept")
        names = [name.replace("np.", "").replace(" ** ", "^") for name in fit.params.index]
        self.assertCountEqual(rows.index, names)
        rows = rows.loc[names]
        self.close([rows.estimate, rows.standard_error], [fit.params, fit.bse], 1e-8)
        self.close(rows[["lower", "upper"]], fit.conf_int(), 1e-7)
        self.close(rows.p_value + 1e-290, fit.pvalues + 1e-290, 1e-6)
        self.close(found["deviance"], fit.deviance, 1e-10)
        self.assertEqual(found["rows"], fit.nobs)
        return found, fit

    def test_logistic_and_poisson_models_of_randhie(self):
        table = randhie()
        self.deal(table)
        for response, family in (("visited", "binomial"), ("mdvis", "poisson")):
            found, _ = self.check(table, f"{response} ~ {VISITS}", family)
            print(family, found["messages_per_site"], "rounds")
            self.assertLessEqual(found["messages_per_site"], 15)

    def test_models_of_rotterdam_with_an_uncentred_year(self):
        self.deal(rotterdam())
        for response, family in (("death", "binomial"), ("nodes", "poisson"), ("er", "gaussian")):
            found, _ = self.check(rotterdam(), f"{response} ~ year + age + size + pgr + hormon",
                                  family, *SIZES)
            print(family, found["messages_per_site"], "rounds")
            self.assertLessEqual(found["messages_per_site"], 15)

    def test_interactions_functions_and_missing_values_and_their_predictions(self):
        table = rotterdam().assign(age=lambda t: t.age.mask(t.index % 17 == 0))
        self.deal(table)
        formula = "death ~ size * age + C(grade) + I(age ** 2) + np.sqrt(nodes) + np.log(rtime)"
        found, fit = self.check(table, formula, "binomial", *SIZES, "--levels", "grade=2,3")
        self.assertEqual(found["dropped_rows"], table.age.isna().sum())
        self.close(self.predicted(table.dropna()).probability, fit.fittedvalues, 1e-8)

    def test_a_rate_with_an_offset(self):
        self.deal(rotterdam())
        self.check(rotterdam(), "death ~ age + offset(log(dtime))", "poisson",
                   pooled="death ~ age", offset=np.log(rotterdam().dtime))

    def test_two_of_ten_sites_that_flip_their_labels_are_dropped(self):
        table = rotterdam().sample(frac=1, random_state=1).reset_index(drop=True)
        flips = (table.index % 10).isin([3, 7])
        self.deal(table.assign(death=table.death.mask(flips, 1 - table.death)), 10)
        found, _ = self.check(table[~flips], "death ~ age + nodes + pgr", "binomial",
                              "--byzantine", "2")
        self.assertEqual([row["site"] for row in found["sites"] if row["used"] == "no"],
                         ["s3", "s7"])


class Survival(Oracle):
    def test_cox_with_both_methods_for_ties(self):
        self.deal(rotterdam().assign(months=lambda t: t.dtime // 30))
        terms = "age + meno + grade + nodes + pgr + er + hormon + chemo"
        for time, ties, more in (("dtime", "efron", ""), ("months", "efron", " + year + size"),
                                 ("months", "breslow", "")):
            formula = f"Surv({time}, death) ~ {terms}{more}"
            # One site has only four patients in a cell of the Hessian.
            found = self.fit("cox", "--formula", formula, "--ties", ties, "--smallest-cell", 0,
                             *(SIZES if more else ()))
            fit = from_r(f"{{d$months <- d$dtime %/% 30; f <- coxph({formula} + strata(site), d,"
                         f"ties = '{ties}', eps = 1e-13, toler.chol = 1e-14);"
                         "data.frame(b = coef(f), se = sqrt(diag(vcov(f))), l = f$loglik[2],"
                         "ratio = 2 * diff(f$loglik))}")
            rows = pd.DataFrame(found["coefficients"])
            self.close([rows.estimate, rows.standard_error], [fit.b, fit.se], 1e-8)
            self.close([found["log_likelihood"], found["likelihood_ratio"]],
                       [fit.l[0], fit.ratio[0]], 1e-10)
            print("cox", found["messages_per_site"], "rounds")
            self.assertLessEqual(found["messages_per_site"], 10)

    def test_kaplan_meier_and_the_log_rank_test_on_a_yearly_grid(self):
        self.deal(rotterdam())
        found = self.fit("kaplan_meier", "--formula", "Surv(dtime, death) ~ size", *SIZES,
                         "--grid", "365:4380:365", *NO_CELL_RULE)
        model = "Surv(pmin(ceiling(dtime / 365), 12), death & dtime <= 4380) ~ size, d"
        fit = from_r(f"data.frame(summary(survfit({model}), times = 1:12)"
                     "[c('surv', 'std.err', 'lower', 'upper', 'n.risk', 'n.event')])")
        rows = pd.DataFrame(found["survival"])
        self.close(rows[["survival", "standard_error", "lower", "upper", "at_risk", "events"]],
                   fit, 1e-12)
        test = from_r(f"data.frame(survdiff({model})[c('chisq', 'exp')])")
        self.close([found["log_rank"], *column(found["groups"], "expected")],
                   [test.chisq[0], *test.exp], 1e-12)


class Descriptive(Oracle):
    def test_summary_histogram_and_welchs_test(self):
        table = rotterdam().assign(age=lambda t: t.age.mask(t.index % 17 == 0) + 1e6)
        self.deal(table)
        edges = np.arange(20, 96, 5) + 1e6
        found = self.fit("summary", "--columns", "age", "--by", "chemo", "--levels", "chemo=0,1",
                         "--breaks", "age=1000020:1000095:5", *NO_CELL_RULE)
        groups = [table.age[table.chemo == level] for level in (0, 1)]
        rows = pd.DataFrame(found["summary"])
        self.close(rows[["count", "missing", "mean", "standard_deviation"]],
                   [[x.count(), x.isna().sum(), x.mean(), x.std()] for x in groups], 1e-10)
        self.close(rows["median"], [x.median() for x in groups], 1, scale=5)  # one bin
        self.assertEqual(column(found["histogram"], "count"), [
            count for x in groups for count in np.histogram(x.dropna(), [0, *edges, 2e6])[0]])
        test = scipy.stats.ttest_ind(groups[1].dropna(), groups[0].dropna(), equal_var=False)
        self.close([found["t_tests"][0][key] for key in ("statistic", "p_value")], test[:2], 1e-6)

    def test_the_chi_squared_test(self):
        self.deal(rotterdam())
        found = self.fit("crosstab", "--columns", "size,death", *SIZES, "--levels", "death=0,1")
        counts = pd.crosstab(rotterdam()["size"], rotterdam().death)
        self.assertEqual([list(row.values())[1:] for row in found["counts"]],
                         counts.values.tolist())
        self.close([found["chi_squared"], found["p_value"], found["degrees"]],
                   scipy.stats.chi2_contingency(counts)[:3], 1e-10)


class Learning(Oracle):
    def digits(self):
        table = pd.DataFrame(datasets.load_digits().data).add_prefix("p")
        self.deal(table)
        return table, ("--columns", ",".join(table), *NO_CELL_RULE)

    def test_kmeans_from_the_same_start(self):
        table, words = self.digits()
        # Off the integers, so that no row is equally near two centres.
        start = table.values[:10] + np.random.default_rng(1).normal(0, 0.01, (10, 64))
        found = self.fit("kmeans", *words, "--clusters", 10,
                         *("--start=" + ",".join(map(str, centre)) for centre in start))
        fit = cluster.KMeans(10, init=start, n_init=1, tol=0).fit(table.values)
        self.close(pd.DataFrame(found["centres"]).iloc[:, 2:].T, fit.cluster_centers_, 1e-9, 1)
        self.close(found["inertia"], fit.inertia_, 1e-9)
        self.assertEqual(list(self.predicted(table).cluster), list(fit.labels_ + 1))

    def test_pca(self):
        table, words = self.digits()
        found = self.fit("pca", *words, "--components", 20)
        fit = decomposition.PCA(20, svd_solver="full").fit(table.values)
        self.close(column(found["components"], "variance"), fit.explained_variance_, 1e-9)
        self.close(self.predicted(table).abs(), abs(fit.transform(table.values)), 1e-9, 1)

    def test_boosted_trees_are_within_a_hundredth_of_xgboosts_auc(self):
        table = randhie()
        test, train = table[table.index % 4 == 0], table[table.index % 4 != 0]
        self.deal(train)
        inputs = VISITS.split(" + ")
        low, high = train[inputs].min(), train[inputs].max()
        # XGBoost has only bins at quantiles, so it gets the inputs already in equal ones.
        equal = np.floor((table[inputs] - low) / (high - low) * 64).clip(0, 63)
        for words, settings, given in (
                ((), {"tree_method": "exact"}, table[inputs]),
                (("--bins", 64), {"tree_method": "hist", "max_bin": 64}, table[inputs]),
                (("--bins", 64, "--binning", "equal"), {"tree_method": "exact"}, equal)):
            self.fit("boosted_trees", "--formula", f"visited ~ {VISITS}", "--family", "binomial",
                     "--trees", 50, "--depth", 4, "--rate", 0.3, *words, *NO_CELL_RULE)
            ours = metrics.roc_auc_score(test.visited, self.predicted(test).probability)
            fit = xgboost.XGBClassifier(n_estimators=50, max_depth=4, learning_rate=0.3, n_jobs=1,
                                        **settings).fit(given.loc[train.index], train.visited)
            theirs = metrics.roc_auc_score(test.visited,
                                           fit.predict_proba(given.loc[test.index])[:, 1])
            print(f"AUC {ours:.4f} with {words}, XGBoost {theirs:.4f} with {settings}")
            self.assertGreaterEqual(ours, theirs - 0.01)


class Report(Oracle):
    def test_chromium_finds_a_line_for_each_term_and_group(self):
        self.deal(rotterdam())
        for words, title in ((("cox",), "Forest plot"),
                             (("kaplan_meier", "--grid", "1825,3650"), "Survival curves")):
            self.fit(*words, "--formula", "Surv(dtime, death) ~ size", *SIZES, *NO_CELL_RULE,
                     "--report", "report")
            page = subprocess.run(
                ["chromium", "--headless", "--no-sandbox", "--disable-background-networking",
                 f"--user-data-dir={self.folder / 'profile'}", "--dump-dom",
                 (self.folder / "report/report.html").as_uri()],
                check=True, capture_output=True, text=True, timeout=120).stdout
            figure = re.search(f'<svg[^>]*aria-label="{title}".*?</svg>', page, re.S)[0]
            self.assertEqual(figure.count('class="line '), 2 if title == "Forest plot" else 3)
            self.assertNotIn("nan", figure)
            self.assertIn("&gt;50", page)


if __name__ == "__main__":
    main()
