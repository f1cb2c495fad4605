"""Sixteen standard analyses of public data, each on random splits into three or six sites.

The data come with lifelines, statsmodels and scikit-learn, which also give the pooled results.
Each function checks one result, and returns False if its main estimate is withheld or too coarse.
"""
import pathlib

import lifelines
import lifelines.datasets as survival
import numpy as np
import pandas as pd
import pytest
import scipy.stats
import starling.programs as sp
import statsmodels.api as sm
from numpy.testing import assert_allclose
from sklearn import cluster, datasets, ensemble, metrics

GBSG = {"horTh": ["no", "yes"], "menostat": ["Pre", "Post"], "tgrade": ["I", "II", "III"]}
FAIR = "y~occupation+occupation_husb+educ+rate_marriage+age+yrs_married+children+religious"


def summary(table, found, by, breaks=None, **_):
    for row in pd.DataFrame(found.tables["histogram"]).query("column != 'age'").itertuples():
        count = (table[table[by] == row.group][row.column] == row.bin).sum()
        assert row.count_min <= count and not count > row.count_max
    rows = pd.DataFrame(found.tables["summary"])
    for row in rows.dropna(subset="mean").itertuples():
        x = table[table[by] == row.group][row.column]
        assert_allclose([row.mean, row.standard_deviation], [x.mean(), x.std()])
        if breaks and row.column in breaks:
            assert row.median_min <= x.median() <= row.median_max < row.median_min + 5
    return rows["median"][:2].notna().all() if breaks else rows["count"].notna().all()


def crosstab(table, found, columns, **_):
    counts = pd.crosstab(*(table[name] for name in columns))
    assert_allclose(found.facts["p_value"], scipy.stats.chi2_contingency(counts)[1])
    return True


def same_fit(found, names, fit):
    rows = pd.DataFrame(found.tables["coefficients"]).set_index("name").loc[names]
    assert_allclose([rows.estimate, rows.standard_error], [fit.params, fit.bse], rtol=1e-6)
    return True


def glm(table, found, formula, family="gaussian", **_):
    model = sm.GLM.from_formula(formula.replace("cbind", "").replace(",", "+"), table,
                                family=getattr(sm.families, family.title())())
    return same_fit(found, model.exog_names, model.fit(model.fit(tol=1e-12).params))


def cox(table, found, formula, **_):
    response, terms = formula.split("~")
    *start, stop, event = response[5:-1].split(",")
    # statsmodels counts a row as at risk at its entry, and R does not.
    model = sm.PHReg.from_formula(f"{stop}~{terms}", table, status=event, strata="site",
                                  entry=table.start.values + 1e-6 if start else None, ties="efron")
    return same_fit(found, model.exog_names, model.fit())


def kaplan_meier(table, found, **_):
    if found.tables["groups"]["sites_left_out"].any():
        return False
    errors = []
    for row in pd.DataFrame(found.tables["survival"]).itertuples():
        own = table[table.sex == int(row.group)]
        exact, on_grid = (lifelines.KaplanMeierFitter().fit(times, own.status).predict(row.time)
                          for times in (own.time, np.ceil(own.time / 180) * 180))
        assert row.at_risk_min <= (own.time > row.time - 180).sum() <= row.at_risk_max
        assert row.survival_min - 1e-9 <= exact <= row.survival_max + 1e-9
        errors.append(abs(row.survival - on_grid) / row.standard_error)
    return max(errors) < 1


def pca(table, found, columns, **_):
    assert_allclose(found.tables["components"]["variance"],
                    np.linalg.eigvalsh(table[columns].corr())[::-1])
    return True


def kmeans(table, found, columns, **_):
    x, unit = table[columns].values, table[columns].std().values
    centres = np.array(list(found.tables["centres"].values())[2:]) / unit
    assert_allclose(centres, cluster.KMeans(3, init=centres).fit(x / unit).cluster_centers_)
    return True


def boosted_trees(table, found, **_):
    x = table[["mean radius", "mean texture"]]
    peer = ensemble.HistGradientBoostingClassifier(
        max_iter=20, max_depth=4, learning_rate=0.3, l2_regularization=1).fit(x, table.target)
    return (metrics.roc_auc_score(table.target, found.predict(x)["probability"])
            > metrics.roc_auc_score(table.target, peer.decision_function(x)) - 0.01)


def analyses():
    gbsg, wine = survival.load_gbsg2(), datasets.load_wine(as_frame=True).data
    actg = pd.read_csv(pathlib.Path(survival.__file__).with_name("ACTG175.csv"))
    fair = sm.datasets.fair.load_pandas().data.assign(y=lambda t: 1 * (t.affairs > 0))
    one = dict(columns="age,tsize,pnodes,progrec,menostat,tgrade", by="horTh", levels=GBSG)
    return [
        (summary, gbsg, one), (summary, gbsg, dict(one, breaks={"age": "40:70:10"})),
        (crosstab, actg, dict(columns=["arms", "cens"], levels={"arms": range(4), "cens": [0, 1]})),
        (glm, datasets.load_diabetes(as_frame=True, scaled=False).frame,
         dict(formula="target~age+sex+bmi+bp+s1+s2+s3+s4+s5+s6")),
        (glm, fair, dict(formula=FAIR, family="binomial")),
        (glm, fair, dict(formula=FAIR, family="binomial",
                         levels={"occupation": range(1, 7), "occupation_husb": range(1, 7)})),
        (glm, sm.datasets.randhie.load_pandas().data, dict(
            formula="mdvis~lncoins+idp+lpi+fmde+physlm+disea+hlthg+hlthf+hlthp", family="poisson")),
        (glm, sm.datasets.star98.load_pandas().data,
         dict(formula="cbind(NABOVE,NBELOW)~LOWINC", family="binomial")),
        (kaplan_meier, survival.load_lung(),
         dict(formula="Surv(time,status)~sex", levels={"sex": [1, 2]}, grid="180:720:180")),
        (cox, survival.load_rossi(),
         dict(formula="Surv(week,arrest)~fin+age+race+wexp+mar+paro+prio")),
        (cox, gbsg, dict(levels=GBSG, formula="Surv(time,cens)~horTh+age+menostat+tsize+tgrade"
                                              "+pnodes+progrec+estrec")),
        (cox, actg, dict(levels={"arms": range(4)}, formula="Surv(days,cens)~arms+age+wtkg+hemo"
                         "+homo+drugs+karnof+race+gender+symptom+cd40")),
        (cox, survival.load_stanford_heart_transplants(),
         dict(formula="Surv(start,stop,event)~age+transplant")),
        (pca, wine, dict(columns=list(wine), scale=True)),
        (kmeans, wine, dict(columns=list(wine), scale=True, clusters=3)),
        (boosted_trees, datasets.load_breast_cancer(as_frame=True).frame,
         dict(formula="target~`mean radius`+`mean texture`", family="binomial", trees=20))]


def outcomes(shares, seeds, **more):
    results = []
    for check, table, options in analyses():
        program = sp.bundled(check.__name__, **options, **more)
        table = table.assign(**{name: pd.Categorical(table[name], levels)
                                for name, levels in options.get("levels", {}).items()})
        for seed in range(1, seeds + 1):
            order = np.random.default_rng(seed).permutation(len(table))
            table["site"] = np.searchsorted(np.cumsum(shares[:-1]) / 100 * len(table), order,
                                            side="right")
            try:
                found = program.run({f"s{i}": rows for i, rows in table.groupby("site")},
                                    policy="standard")
            except (sp.ProgramFailed, sp.ProgramRejected) as error:
                assert error.kind == "policy" or "the policy of" in str(error)
                results.append(False)
            else:
                rows = table[[f"s{i}" in found.facts["site_names"] for i in table.site]]
                results.append(check(rows, found, **options) and len(rows) >= 0.8 * len(table))
        print(f"{sum(results[-seeds:])} of {seeds}: {check.__name__}, {len(table)} rows")
    print(f"{sum(results)} of {len(results)}")
    return results


@pytest.mark.filterwarnings("ignore")
def test_at_least_140_of_160_give_the_pooled_result_under_standard():
    results = outcomes([50, 30, 20], seeds=10)
    assert sum(results) >= 140 and all(results[-10:])  # the trees are always near their peer


@pytest.mark.filterwarnings("ignore")
def test_at_least_40_of_48_do_on_six_unequal_sites_that_may_sit_out():
    assert sum(outcomes([30, 25, 20, 12, 8, 5], seeds=3, sit_out=True)) >= 40
