"""Models that release 0.4.0 trains predict the same here, for each format and type of column."""
import decimal
import io
import lzma
import os
import pathlib
import sqlite3
import subprocess

import numpy as np
import pandas as pd
import pyreadstat
import pytest
from federation.consortium import ROOT
from numpy.testing import assert_allclose

DATA = pathlib.Path(os.environ.get("STARLING_TEST_DATA", ROOT / "../shared/data"))
RELEASED = DATA.parent / "compat/9fc7fca9/starling.xz"
SWARM = "swarm: {nodes: 2}\nrounds: {max: 3}\nstrategy: {kind: sgd, learning_rate: 0.02}\n"
LABELS = {"smoker": {1: "Yes", 2: "No"}, "grade": {1: "low", 2: "middle", 3: "high"},
          "pain": {0: "None", 9: "Worst"}, "ill": {1: "Yes", 2: "No"}}


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    if not RELEASED.exists():
        pytest.skip(f"{RELEASED} is missing")
    program = tmp_path_factory.mktemp("released") / "starling"
    program.write_bytes(lzma.decompress(RELEASED.read_bytes()))
    program.chmod(0o755)
    return program


def patients(rows=400):
    draw = np.random.default_rng(5)
    days = pd.to_timedelta(draw.integers(0, 12, rows) * 30, "D")
    table = pd.DataFrame({
        "id": np.arange(rows) + 1000, "age": draw.integers(20, 90, rows),
        "weight": draw.normal(75, 12, rows).round(1).astype("f4"),
        "sugar": np.where(draw.random(rows) < 0.1, np.nan, draw.normal(5, 1, rows).round(3)),
        "insured": draw.random(rows) < 0.5, "answer": draw.choice(["yes", "no", None], rows),
        "town": pd.Categorical(draw.choice(["Köln", "Oslo", "Bern"], rows)),
        "icd": draw.choice(["0389", "389", "4280"], rows),
        "dose": [f"{one} mg" for one in draw.integers(1, 99, rows)],
        "came": (pd.Timestamp("2024-01-01") + days).date,
        "seen": pd.Timestamp("2024-01-01 23:30") + days,
        "stay": pd.to_timedelta(draw.integers(1, 23 * 60, rows), "min"),
        "smoker": draw.integers(1, 3, rows), "grade": draw.integers(1, 4, rows),
        "pain": draw.integers(0, 10, rows)})
    risk = (table.age - 55) / 20 + table.insured + table.grade - 2 + draw.normal(size=rows)
    return table.assign(ill=np.where(risk > 0.5, 1, 2), cost=(100 + 20 * risk).round(2),
                        ward=np.array(["east", "west", "north"])[np.digitize(risk, [0, 1])])


def plain(table):
    """For formats that have only numbers and texts."""
    return table.assign(came=table.came.astype(str), seen=table.seen.astype(str),
                        weight=table.weight.astype(float).round(1), town=table.town.astype(str),
                        stay=(table.stay.dt.total_seconds() / 3600).round(2))


def for_readstat(table):
    return table.assign(town=table.town.astype(str), answer=table.answer.fillna(""),
                        insured=table.insured.astype(int),
                        stay=(pd.Timestamp(0) + table.stay).dt.time)


def for_parquet(table):
    return table.assign(zoned=table.seen.dt.tz_localize("America/New_York"),
                        price=[decimal.Decimal(int(age)) / 8 for age in table.age[::-1]])


def write_sqlite(table, name):
    with sqlite3.connect("registry.db") as database:
        plain(table).to_sql("patients", database, index=False)
    pathlib.Path(name).write_text("-- database: registry.db\nSELECT * FROM patients ORDER BY id;")


def write_postgresql(table, name, address):
    types = ("int, age smallint, weight real, sugar numeric, insured boolean, answer text, "
             "town varchar(9), icd text, dose text, came date, seen timestamptz, stay interval, "
             "smoker int, grade int, pain bigint, ill int, cost float8, ward text")
    subprocess.run(
        ["psql", address, "-v", "ON_ERROR_STOP=1", "-c", f"CREATE TABLE released (id {types})",
         "-c", "COPY released FROM STDIN CSV"], text=True, check=True,
        input=table.to_csv(header=False, index=False))
    pathlib.Path(name).write_text(f"-- database: {address}\nSELECT * FROM released ORDER BY id;")


WRITERS = {
    "comma.csv": lambda table, name: plain(table).to_csv(name, index=False),
    "german.csv": lambda table, name: plain(table).to_csv(
        name, index=False, sep=";", decimal=",", encoding="cp1252", na_rep="k.A."),
    "wide.txt": lambda table, name: plain(table).to_csv(
        name, index=False, sep="\t", encoding="utf-16"),
    "packed.csv.gz": lambda table, name: plain(table).to_csv(name, index=False, na_rep="NA"),
    "lines.jsonl": lambda table, name: plain(table).to_json(name, orient="records", lines=True),
    "array.json": lambda table, name: plain(table).to_json(name, orient="records"),
    "book.xlsx": lambda table, name: table.to_excel(name, index=False),
    "file.parquet": lambda table, name: for_parquet(table).to_parquet(name),
    "spark.parquet": lambda table, name: for_parquet(table).to_parquet(
        name, use_deprecated_int96_timestamps=True, store_schema=False),
    "folder.parquet": lambda table, name: for_parquet(table).to_parquet(
        name, partition_cols=["grade"]),
    "stata.dta": lambda table, name: pyreadstat.write_dta(
        for_readstat(table), name, variable_value_labels=LABELS),
    "spss.sav": lambda table, name: pyreadstat.write_sav(
        for_readstat(table), name, variable_value_labels=LABELS, missing_ranges={"age": [89]}),
    "spss.zsav": lambda table, name: pyreadstat.write_sav(
        for_readstat(table), name, variable_value_labels=LABELS, compress=True),
    "spss.por": lambda table, name: pyreadstat.write_por(
        for_readstat(table).replace("Köln", "Bonn"), name),
    "sas.xpt": lambda table, name: pyreadstat.write_xport(for_readstat(table), name),
    "sqlite.sql": write_sqlite,
    "postgresql.sql": None}


def assert_same_predictions(released, model, table):
    old, new = (pd.read_csv(io.BytesIO(subprocess.check_output([program, "predict", model, table])))
                for program in (released, os.environ["STARLING_PROGRAM"]))
    assert list(old) == list(new)
    assert old.select_dtypes(exclude="number").equals(new.select_dtypes(exclude="number"))
    numbers = old.select_dtypes("number")
    assert len(numbers.drop_duplicates()) > 10
    # Both programs compute in float32, and are built with different optimisation.
    assert_allclose(new.select_dtypes("number"), numbers, rtol=1e-5, atol=1e-6)


def train(released, table, label, *settings):
    pathlib.Path("swarm.yaml").write_text(
        SWARM + f"data: {{kind: csv, path: '{table}', label: {label}}}\n")
    subprocess.run([released, "run", "swarm.yaml", "--report", label, *settings], check=True)


@pytest.mark.parametrize("name", WRITERS)
def test_stored_models_predict_the_same(name, released, duckdb, request, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    if name == "postgresql.sql":
        write_postgresql(patients(), name, request.getfixturevalue("postgresql"))
    else:
        WRITERS[name](patients(), name)
    spell = str.upper if name.endswith(".por") else str
    rows = name
    if name == "folder.parquet":  # 0.4.0 predicts only on files
        WRITERS["file.parquet"](patients(), rows := "file.parquet")
    for label, regression in ("ward", "false"), ("ill", "false"), ("cost", "true"):
        train(released, name, spell(label), f"--set=data.regression={regression}")
        assert_same_predictions(released, spell(label), rows)
    formula = spell("cost ~ age + weight + sugar + insured + smoker + pain")
    formula += "" if name == "stata.dta" else spell(" + stay")  # Stata has no durations
    subprocess.run([released, "program", "run", "glm", "--formula", formula, "--data", name,
                    "--report", "glm"], check=True)
    assert_same_predictions(released, "glm", rows)


def test_a_model_on_a_file_that_sas_has_written_predicts_the_same(released, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    train(released, DATA / "sas/b.sas7bdat", "x2", "--set=data.regression=true")
    assert_same_predictions(released, "x2", DATA / "sas/b.sas7bdat")


def test_zoned_int96_stamps_fit_or_are_named(released, duckdb, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for_parquet(patients())[["age", "zoned", "ward"]].to_parquet(
        "zoned.parquet", use_deprecated_int96_timestamps=True)
    train(released, "zoned.parquet", "ward")
    assert_same_predictions(released, "ward", "zoned.parquet")
    for_parquet(patients())[["age", "stay", "zoned", "ward"]].to_parquet(
        "zoned.parquet", use_deprecated_int96_timestamps=True)
    train(released, "zoned.parquet", "ward")
    done = subprocess.run([os.environ["STARLING_PROGRAM"], "predict", "ward", "zoned.parquet",
                           "--set=data.reader=2"], capture_output=True, text=True, check=True)
    assert "'zoned' has words that were not learned from" in done.stderr
