"""Parquet, Stata, SPSS, SAS, queries and pipes give what the same rows give as CSV."""
import os
import pathlib
import sqlite3
import subprocess

import numpy as np
import pandas as pd
import pytest
import starling.programs as sp

MODEL = ("program", "run", "glm", "--family", "binomial", "--levels", 'arm=placebo,"a, ü"',
         "--formula", 'died ~ dose + arm + I(date(day) - date("1950-01-01"))', "--json", "-")


@pytest.fixture
def table(command):
    draw = np.random.default_rng(1)
    rows = pd.DataFrame({
        "id": [f"P{i}" for i in range(90)], "dose": draw.integers(1, 800, 90) / 8,
        "arm": pd.Categorical(draw.choice(["placebo", "a, ü"], 90)),
        "day": pd.to_datetime(draw.integers(-9000, 9000, 90), unit="D"),
        "died": draw.integers(0, 2, 90)})
    rows.loc[::7, "dose"] = None
    rows.to_csv("rows.csv", index=False)
    return rows


def check(command, name, given=None):
    def outcome(path):
        fit = command(*MODEL, "--data", path, "--report", "fit", given=given)
        pathlib.Path("swarm.yaml").write_text(
            f"data: {{kind: csv, path: {path}, label: died, columns: [dose, arm]}}\n"
            "swarm: {nodes: 2}\nrounds: {max: 2}\nmodel: {layers: [auto, auto]}")
        command("run", "swarm.yaml", "--virtual-time", "--report", "net", given=given)
        return fit["coefficients"], *(command("predict", model, path, "--id", "id", given=given)
                                      for model in ("fit", "net"))

    expected = outcome("rows.csv")
    assert expected[2].splitlines()[-1].startswith("P89,")
    assert outcome(name) == expected


def test_files_from_pandas(command, table, duckdb):
    table.to_parquet("rows.parquet")
    table.to_stata("new.dta", version=118, convert_dates={"day": "td"}, write_index=False)
    table.to_stata("old.dta", write_index=False)
    for name in "rows.parquet", "new.dta", "old.dta":
        check(command, name)
        pathlib.Path("cut").write_bytes(pathlib.Path(name).read_bytes()[:1500])
        assert "cannot be read" in command(*MODEL, "--data", "cut", status=2)
    check(command, "/dev/stdin", pathlib.Path("rows.parquet").read_bytes())


def test_a_model_reads_a_plain_parquet_folder_as_one_table(command, table, duckdb):
    os.mkdir("parts")
    table[:40].to_parquet("parts/a.parquet")
    table[40:].to_parquet("parts/b")
    check(command, "rows.csv")
    for words in ("predict", "net", "--id", "id"), ("predict", "fit"), ("predict", "net"):
        assert command(*words, "parts") == command(*words, "rows.csv")
    assert (command("evaluate", "net", "parts").replace("parts", "rows.csv")
            == command("evaluate", "net", "rows.csv"))


def test_without_duckdb_the_error_has_the_command_and_python_uses_pyarrow(command, table,
                                                                          monkeypatch):
    table.to_parquet("rows.parquet")
    for name in "HOME", "CONDA_PREFIX":
        monkeypatch.setenv(name, os.getcwd())
    assert "-c conda-forge libduckdb" in command(*MODEL, "--data", "rows.parquet", status=2)
    found = sp.bundled("summary", columns="dose").run({"a": "rows.parquet"}).tables["summary"]
    assert found["mean"] == pytest.approx(table.dose.mean())


def test_files_from_r_with_labels_and_missing_codes(command, table, r, monkeypatch):
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    r("""library(haven); t <- read.csv('rows.csv'); t$day <- as.Date(t$day)
      write_xpt(t, 'rows.xpt'); write_sas(t, 'rows.sas7bdat'); t$arm <- factor(t$arm)
      t$dose[is.na(t$dose)] <- tagged_na('a'); write_dta(t, 'rows.dta')
      t$dose <- labelled_spss(ifelse(is.na(t$dose), 999, t$dose), c(refused = 999), 999)
      write_sav(t, 'rows.sav'); t$died <- labelled(t$died, c(alive = 0L, dead = 1L))
      write_sav(t, 'coded.sav', 'zsav'); 0""")
    for name in "rows.xpt", "rows.sas7bdat", "rows.dta", "rows.sav":
        check(command, name)
    for levels in (), ("--levels", "died=0,1"), ("--levels", "died=alive,dead"):
        assert (command(*MODEL, *levels, "--data", "coded.sav")["coefficients"]
                == command(*MODEL, "--data", "rows.csv")["coefficients"])


def test_labels_and_codes_are_never_mixed(command, r):
    r("""library(haven); x <- rep(1:3, c(5, 10, 20)); write_dta(data.frame(
      a = labelled(x, c('0' = 1L, '1' = 2L, '2+' = 3L)),
      b = labelled(x, c(none = 1L, some = 2L, unknown = 3L))), 't.dta'); 0""")
    words = ("program", "run", "summary", "--columns", "a,b", "--data", "t.dta", "--json", "-")
    for levels in "a=1,2,3", "a=0,1,2+":
        found = command(*words, "--levels", levels)
        assert [row["count"] for row in found["histogram"]] == [5, 10, 20]
        assert found["summary"][1]["mean"] == pytest.approx(25 / 15)
    assert "declare its levels" in command(*words, status=2)


def test_the_index_of_pandas_is_no_column(command, table, duckdb):
    table[["dose", "died"]].sample(frac=1, random_state=1).to_parquet("t.parquet")
    assert "index" not in command("program", "run", "glm", "--formula=died~.", "--data=t.parquet")


def write_query(database, query="SELECT * FROM t;"):
    pathlib.Path("rows.sql").write_text(f"-- database: {database}\n{query}\n")


def test_queries_only_read(command, table, postgresql, monkeypatch):
    table.to_sql("t", sqlite3.connect("rows.db"), index=False)
    subprocess.run(["psql", postgresql, "-c",
                    "CREATE TABLE t (id text, dose numeric, arm text, day date, died int)",
                    "-c", r"\copy t FROM rows.csv CSV HEADER"], check=True)
    for database in "rows.db", postgresql:
        for query in "DELETE FROM t RETURNING *", "COMMIT; DELETE FROM t", "SELECT no FROM t", "":
            write_query(database, query)
            assert "a query that gives rows" in command(*MODEL, "--data", "rows.sql", status=2)
        write_query(database)
        check(command, "rows.sql")
    command(*MODEL, "--data", "-", given=pathlib.Path("rows.sql").read_bytes(), status=2)
    secret = os.environ["PGPASSWORD"]
    assert not any(secret.encode() in file.read_bytes() for file in pathlib.Path().glob("*/*"))
    monkeypatch.setenv("PGPASSWORD", secret + "x")
    for address in (postgresql, postgresql.replace("@", f":{secret}@"),
                    f"{postgresql}?password={secret}"):
        write_query(address)
        said = command(*MODEL, "--data", "rows.sql", status=2)
        assert "password" in said and secret not in said
