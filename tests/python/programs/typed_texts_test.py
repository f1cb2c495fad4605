"""A typed source's text is a text, and its numbers are numbers, in every format."""
import decimal
import os
import pathlib
import sqlite3
import subprocess

import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pyreadstat
import pytest
import starling.programs as sp

TABLE = pd.DataFrame({"icd": ["0389", "389", "389.0"] * 40, "sign": ["+", "-"] * 60,
                      "land": ["NA", "DE", "DE", None] * 30, "dose": [1.5, 2.0] * 60})
SHARES = {'icd == "0389"': 1 / 3, 'icd %in% c(389)': 1 / 3, 'sign == "+"': 1 / 2,
          'is.na(land)': 1 / 4, 'dose == "2.0"': 1 / 2, 'dose %in% c(1.5, 2)': 1}
STUDY = ("derive:\n" + "".join(f"  y{i}: {one}\n" for i, one in enumerate(SHARES)) +
         "analyses: {all: {program: summary, columns: [y0, y1, y2, y3, y4, y5]}}")


def check(command, file, *flags):
    pathlib.Path("study.yaml").write_text(STUDY)
    rows = command("program", "run", "study.yaml", "--data", file, *flags,
                   "--json", "-")["analyses"]["all"]["summary"]
    assert [row["count"] for row in rows] == [120] * 6, file
    assert [row["mean"] for row in rows] == pytest.approx([*SHARES.values()]), file


def test_files(command, duckdb):
    coded = TABLE.astype(dict.fromkeys(["icd", "sign", "land"], "category"))
    TABLE.to_parquet("plain.parquet")
    coded.to_parquet("dictionary.parquet")
    TABLE.assign(dose=[decimal.Decimal("1.50"), decimal.Decimal("2.00")] * 60).to_parquet(
        "decimal.parquet")
    TABLE.to_parquet("folder.parquet", partition_cols=["icd", "sign", "dose"])
    for file in pathlib.Path().glob("*.parquet"):
        check(command, file)
        check(command, file, "--set", "data.reader=1")
    coded.to_stata("labels.dta", write_index=False)
    for write, file in ((pyreadstat.write_dta, "t.dta"), (pyreadstat.write_sav, "t.sav"),
                        (pyreadstat.write_xport, "t.xpt")):
        write(TABLE.fillna(""), file)
        check(command, file)
    check(command, "labels.dta")


def test_queries(command, postgresql):
    TABLE.to_sql("t", sqlite3.connect("t.db"))
    TABLE.to_csv("t.csv", index=False)
    subprocess.run(["psql", "-q", postgresql, "-c", "CREATE TABLE texts "
                    "(icd varchar(9), sign char(3), land text, dose numeric(4, 2))",
                    "-c", r"\copy texts FROM t.csv CSV HEADER"], check=True)
    for database, table in ("t.db", "t"), (postgresql, "texts"):
        pathlib.Path("t.sql").write_text(f"-- database: {database}\nSELECT * FROM {table}")
        check(command, "t.sql")
        check(command, "t.sql", "--set", "data.reader=1")


def test_data_frames(command):
    pathlib.Path("study.yaml").write_text(STUDY)
    for frame in TABLE, TABLE.astype(object), TABLE.astype("category"), pa.table(TABLE):
        found = sp.bundled("study.yaml").run({"a": frame}).analyses["all"].tables["summary"]
        assert list(found["mean"]) == pytest.approx([*SHARES.values()])


def test_a_part_without_values_does_not_change_a_column_to_texts(command, duckdb):
    os.mkdir("t.parquet")
    TABLE[:60].assign(dose=None).astype({"dose": "string"}).to_parquet("t.parquet/a.parquet")
    pq.write_table(pa.table(TABLE[60:]), "t.parquet/b.parquet")
    found = command("program", "run", "summary", "--data", "t.parquet", "--columns", "y",
                    "--derive", 'y=dose == "2.0"', "--json", "-")["summary"][0]
    assert (found["count"], found["mean"]) == (60, 0.5)
