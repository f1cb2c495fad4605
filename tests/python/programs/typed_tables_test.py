"""A random table gives the same results in every format, from every writer, in any time zone."""
import pathlib
import sqlite3
import subprocess

import numpy as np
import pandas as pd
import pyreadstat
import pytest
import starling.programs as sp
import statsmodels.formula.api as smf
from numpy.testing import assert_allclose

ZONES = "UTC", "Pacific/Auckland"
STAGES = ["I", "II, ü", "III"]
NUMBERS = ["x", "single", "n", "days", "local", "stay"]
STUDY = """
derive:
  days: date(day) - date("1960-03-01")
  local: date(moment)
levels: {stage: [I, "II, ü", III]}
analyses:
  all: {program: summary, columns: [x, single, n, days, local, stay, stage]}
  some: {program: summary, columns: [x], where: single > 1.2 & smoker == "yes"}
  model: {program: glm, family: binomial, formula: died ~ smoker + stage + single}
"""


def random_table(seed):
    draw = np.random.default_rng(seed)
    n = draw.integers(250, 400)

    def category(levels):
        return pd.Categorical(draw.choice(levels, n), draw.permutation(levels))

    days = pd.to_datetime(draw.integers(-9000, 19000, n), unit="D")
    instants = pd.to_datetime(draw.integers(10**9, 17 * 10**8, n) // 1800 * 1800, unit="s",
                              utc=True)
    table = pd.DataFrame({
        "x": (draw.normal(size=n) * 10.0 ** draw.integers(-3, 7)).round(9),
        "single": (draw.integers(8, 16, n) / 10).astype("float32"),
        "n": draw.integers(-10**6, 10**6, n).astype("int32"), "empty": np.nan, "day": days,
        "moment": instants.tz_convert(draw.choice(["Europe/Berlin", "America/Lima", "Asia/Tokyo"])),
        "stay": pd.to_timedelta(draw.integers(1, 2000, n) * 6, unit="h"),
        "died": category(["yes", "no"]), "smoker": category(["yes", "no"]),
        "stage": category(STAGES)})
    for name in "x", "single", "day", "moment", "stay", "smoker":
        table[name] = table[name].mask(draw.random(n) < 0.06)
    return table[draw.permutation(table.columns)]


def expected(table):
    rows = table.assign(
        days=(table.day - pd.Timestamp("1960-03-01")).dt.days, stay=table.stay / pd.Timedelta("1D"),
        local=(table.moment.dt.tz_localize(None) - pd.Timestamp(0)).dt.days,
        single=table.single.astype(float).round(1), died=1 * (table.died == "yes"),
        smoker=table.smoker.map({"yes": 1, "no": 0}).astype(float),
        stage=pd.Categorical(table.stage, STAGES))
    some = rows.x[(rows.single > 1.2) & (rows.smoker == 1)]
    fit = smf.logit("died ~ smoker + stage + single", rows).fit(disp=False, tol=1e-12)
    return [*rows[NUMBERS].count(), *rows[NUMBERS].mean(), *rows.stage.value_counts()[STAGES],
            some.count(), some.mean(), *sorted(fit.params)]


def figures(tables):
    def of(analysis, table, column):
        return list(pd.DataFrame(tables[analysis][table])[column])

    return [*of("all", "summary", "count")[:6], *of("all", "summary", "mean")[:6],
            *of("all", "histogram", "count"), *of("some", "summary", "count"),
            *of("some", "summary", "mean"), *sorted(of("model", "coefficients", "estimate"))]


def write_everywhere(table, r, postgresql):
    """A format without zones or durations gets the local time and days."""
    days = table.assign(stay=table.stay / pd.Timedelta("1D"))
    plain = days.assign(moment=table.moment.dt.tz_localize(None))
    days.to_csv("files/pandas.csv", index=False)
    days.to_csv("files/pandas_index.tsv", sep="\t")
    days.to_csv("files/pandas_comma.csv.gz", sep=";", decimal=",", index=False)
    plain.assign(single=table.single.astype(float).round(1)).to_json(
        "files/pandas.jsonl", orient="records", lines=True, date_format="iso", double_precision=15)
    table.to_parquet("files/pandas.parquet")
    table.to_parquet("files/folder.parquet", partition_cols=["stage"])
    for version in 114, 118:
        plain.to_stata(f"files/pandas{version}.dta", version=version, write_index=False,
                       convert_dates={"day": "td", "moment": "tc"})

    wide = plain.assign(single=table.single.astype(float).round(1))
    categories = ["died", "smoker", "stage"]
    words = wide.astype(dict.fromkeys(categories, object))
    coded = wide.assign(**{name: (wide[name].cat.codes + 1.0).replace(0, np.nan)
                           for name in categories})
    labels = {name: dict(enumerate(wide[name].cat.categories, 1)) for name in categories}
    pyreadstat.write_sav(coded, "files/readstat.sav", variable_value_labels=labels)
    pyreadstat.write_sav(words, "files/readstat.zsav", compress=True)
    pyreadstat.write_dta(coded, "files/readstat.dta", variable_value_labels=labels)
    pyreadstat.write_xport(words, "files/readstat.xpt")

    wide.to_csv("plain.csv", index=False)
    r("""library(haven); t <- read.csv('plain.csv', na.strings = ''); t$day <- as.Date(t$day)
      t$moment <- as.POSIXct(t$moment, tz = 'UTC'); write.csv2(t, 'files/r.csv')
      write_xpt(t, 'files/r.xpt'); write_sas(t, 'files/r.sas7bdat')
      for (v in c('died', 'smoker', 'stage')) t[[v]] <- factor(t[[v]], unique(t[[v]]))
      write_dta(t, 'files/r.dta'); write_sav(t, 'files/r.sav'); 0""")

    words.to_sql("t", sqlite3.connect("rows.db"), index=False)
    pathlib.Path("files/sqlite.sql").write_text("-- database: ../rows.db\nSELECT * FROM t")
    types = {"x": "float8", "single": "float4", "n": "int", "empty": "numeric", "day": "date",
             "moment": "timestamptz", "stay": "interval", "died": "boolean"}
    columns = ", ".join(f"{name} {types.get(name, 'text')}" for name in table)
    table.to_csv("server.csv", index=False)
    subprocess.run(["psql", "-q", postgresql, "-c", f"DROP TABLE IF EXISTS t; CREATE TABLE t "
                    f"({columns}); ALTER DATABASE postgres SET timezone = '{table.moment.dt.tz}'",
                    "-c", r"\copy t FROM server.csv CSV HEADER"], check=True)
    pathlib.Path("files/server.sql").write_text(f"-- database: {postgresql}\nSELECT * FROM t")


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("seed", range(4))
def test_every_format_gives_what_pandas_gives(seed, command, r, postgresql, duckdb, monkeypatch):
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    pathlib.Path("files").mkdir()
    pathlib.Path("study.yaml").write_text(STUDY)
    table = random_table(seed)
    write_everywhere(table, r, postgresql)
    right, files = expected(table), sorted(pathlib.Path("files").iterdir())
    assert len(files) == 19
    for zone in ZONES:
        monkeypatch.setenv("TZ", zone)
        monkeypatch.setenv("PGTZ", zone)
        for file in files:
            found = command("program", "run", "study.yaml", "--data", file, "--smallest-cell=0",
                            "--json", "-")
            assert_allclose(figures(found["analyses"]), right, rtol=1e-7, err_msg=f"{file} {zone}")
    for source in table, *files:
        found = sp.bundled("study.yaml").run({"a": source}, policy={"smallest_cell": 0})
        assert_allclose(figures({name: one.tables for name, one in found.analyses.items()}), right,
                        rtol=1e-7, err_msg=str(source)[:30])
