"""Files that a library misreads are read rightly or rejected."""
import os
import pathlib
import sqlite3
import struct
import subprocess

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pyreadstat
import pytest
import starling.programs as sp


@pytest.fixture
def summary(command):
    """The count and mean of a column, or its counts by level."""
    def of(file, column, *flags, status=0):
        found = command("program", "run", "summary", "--columns", column, "--data", file, *flags,
                        "--smallest-cell=0", "--json", "-", status=status)
        if status:
            return found
        if "--levels" in flags:
            return [row["count"] for row in found["histogram"]]
        return found["summary"][0]["count"], pytest.approx(found["summary"][0]["mean"])

    return of


def test_rows_that_sas_has_deleted_are_left_out(summary):
    files = sorted(pathlib.Path(os.environ.get("STARLING_TEST_DATA", ""), "sas").glob("*.sas7bdat"))
    if not files:
        pytest.skip("STARLING_TEST_DATA has no folder sas")
    for file in files:
        table = pyreadstat.read_sas7bdat(file, disable_datetime_conversion=True)[0]
        x = table.select_dtypes("number").iloc[:, 0]
        assert summary(file, x.name) == (x.count(), x.mean())


def test_a_transport_file_with_two_data_sets_is_rejected(summary):
    for name in "FIRST", "SECOND":
        pyreadstat.write_xport(pd.DataFrame({"AGE": np.arange(60.0)}), name, table_name=name,
                               file_format_version=5)
    first, second = (pathlib.Path(name).read_bytes() for name in ("FIRST", "SECOND"))
    pathlib.Path("t.xpt").write_bytes(first + second[240:])
    assert "(FIRST, SECOND)" in summary("t.xpt", "AGE", status=2)


def test_labels_survive_other_codes_encodings_and_stray_bytes(summary):
    table = pd.DataFrame({"G": np.repeat([1.0, 2, 3, 9], [5, 6, 7, 8]), "M": 13797216000.0})
    labels = {"G": {1: "low", 2: "low", 3: "high"}}
    levels = "G", "--levels", "G=low,high", "--missing", "G=9"
    pyreadstat.write_sav(table.assign(T="ZZZZ"), "t.sav", variable_value_labels=labels,
                         variable_format={"M": "MOYR8"})
    file = pathlib.Path("t.sav")
    file.write_bytes(file.read_bytes().replace(b"ZZZZ", b"Z\xffZZ"))
    assert summary("t.sav", *levels) == [11, 7]
    assert summary("t.sav", "T", "--derive", "T=is.na(T)") == (26, 0)
    assert summary("t.sav", "y", "--derive", "y=year(date(M))") == (26, 2020)
    pyreadstat.write_por(table.assign(X=1.2), "t.por")
    assert summary("t.por", "G", "--where", "X == 1.2") == (26, table.G.mean())
    old = [word.encode("cp1251").decode("latin1") for word in ("жен", "муж", "муж")]
    pd.DataFrame({"sex": pd.Categorical(old)}).to_stata("t.dta", version=117, write_index=False)
    assert summary("t.dta", "sex", "--levels", "sex=жен,муж",
                   "--set", "data.encoding=windows-1251") == [1, 2]


def test_parquet_keeps_names_that_differ_in_case_and_every_nan(summary, duckdb):
    signed_nan, = struct.unpack("<d", bytes.fromhex("000000000000f8ff"))
    table = pa.table({"Age": [1.0, 2, 3], "age": [41, signed_nan, 43]})
    pq.write_table(table, "t.parquet")
    assert (summary("t.parquet", "age"), summary("t.parquet", "Age")) == ((2, 42), (3, 2))
    os.makedirs("sites/west.parquet")
    pq.write_table(table, "sites/west.parquet/part-0.parquet")
    pq.write_table(table, "sites/north.parquet")
    assert summary("sites", "age") == (4, 42)
    os.mkdir("sites/west.parquet/_delta_log")
    assert "_delta_log" in summary("sites", "age", status=2)


def test_parquet_with_the_older_lz4_codec(summary, duckdb):
    x = np.arange(5000) % 7
    pq.write_table(pa.table({"x": x}), "t.parquet", compression="lz4", row_group_size=2000)
    raw, old = b"\x01x\x15\x0e", b"\x01x\x15\x0a"  # the column's name, and then its codec
    file = pathlib.Path("t.parquet")
    assert file.read_bytes().count(raw) == 3
    file.write_bytes(file.read_bytes().replace(raw, old))
    assert pq.read_table(file)["x"].to_pylist() == list(x)
    assert summary(file, "x") == (5000, x.mean())


def test_each_data_frame_has_its_own_mapping(command):
    pathlib.Path("b.yaml").write_text("variables: {x: {column: pounds, factor: 0.5}}")
    frames = {"a": pd.DataFrame({"x": range(10)}), "b": pd.DataFrame({"pounds": range(0, 20, 2)})}
    found = sp.bundled("summary", columns="x").run(
        frames, table_format={"mapping": {"b": "b.yaml"}})
    assert found.tables["summary"]["mean"] == 4.5


def test_queries_mean_what_they_say(summary, postgresql):
    pd.DataFrame({"age": [20, 30, 70], "Consent Withdrawn": [0, 0, 1]}).to_sql(
        "p", sqlite3.connect("t.db"))
    query = pathlib.Path("t.sql")
    query.write_text('-- database: t.db\nSELECT age FROM p WHERE "Consent_Withdrawn" <> 1')
    assert "no such column" in summary(query, "age", status=2)
    port = postgresql.split(":")[2].split("/")[0]
    for address in (f"host=127.0.0.1 port={port} user=steward dbname=postgres",
                    f"postgresql://127.0.0.1:{port}/postgres?user=steward&application_name=a@b"):
        query.write_text(f"-- database: {address}\nSELECT generate_series(1, 3) AS age")
        assert summary(query, "age") == (3, 2)


def test_only_a_view_may_have_a_text_in_double_quotes(summary):
    database = sqlite3.connect("t.db")
    pd.DataFrame({"age": [20, 30, 70], "sex": ["f", "f", "m"]}).to_sql("p", database)
    database.execute('CREATE VIEW women AS SELECT * FROM p WHERE sex = "f"')
    query = pathlib.Path("t.sql")
    query.write_text('-- database: t.db\nSELECT "age" FROM women')
    assert summary(query, "age") == (2, 25)
    query.write_text('-- database: t.db\nSELECT age FROM women WHERE "agee" <> 20')
    assert "no such column: agee" in summary(query, "age", status=2)


def test_a_mapping_converts_a_number_that_has_a_label(summary):
    pyreadstat.write_sav(pd.DataFrame({"y": [0.0, 1, 2, 3]}), "t.sav",
                         variable_value_labels={"y": {0: "None"}})
    for rule, mean in ("factor: 7", 10.5), ("values: {3: 5}", 2):
        pathlib.Path("t.mapping.yaml").write_text(f"variables: {{y: {{{rule}}}}}")
        assert summary("t.sav", "y") == (4, mean)


def warnings_of(file, column):
    return subprocess.run([os.environ["STARLING_PROGRAM"], "program", "run", "summary", "--data",
                           file, "--columns", "y", "--derive", f"y={column}"],
                          check=True, text=True, capture_output=True).stderr


def test_int96_time_stamps_are_instants(summary, duckdb, monkeypatch):
    monkeypatch.setenv("TZ", "America/Lima")
    local = pd.DataFrame({"x": [pd.Timestamp("2021-01-01")] * 20})
    zoned = local.assign(x=local.x.dt.tz_localize("Europe/Berlin"))
    for table, has_schema, year in (zoned, True, 2021), (local, True, 2021), (zoned, False, 2020):
        pq.write_table(pa.table(table), "t.parquet", flavor="spark", store_schema=has_schema)
        assert summary("t.parquet", "y", "--derive", "y=year(date(x))") == (20, year)
        assert ("those of UTC" in warnings_of("t.parquet", "date(x)")) != has_schema


def test_times_and_partly_shown_dates_say_their_unit(command):
    table = pd.DataFrame({"T": [43200.0] * 20, "Y": 22281.0})
    pyreadstat.write_sav(table, "t.sav", variable_format={"T": "TIME8"})
    pyreadstat.write_xport(table, "t.xpt", variable_format={"T": "TIME8.", "Y": "YEAR4."})
    assert "seconds" in warnings_of("t.sav", "T") and "seconds" in warnings_of("t.xpt", "T")
    assert "days since 1960" in warnings_of("t.xpt", "Y")


def test_a_parquet_folder_has_all_its_rows(summary, duckdb):
    for name in "t/year=2026/a.parquet", "t/year=2026/000000_0", "old/a.parquet":
        os.makedirs(os.path.dirname(name), exist_ok=True)
        pq.write_table(pa.table({"x": range(20)}), name)
    os.symlink("../old", "t/year=2023")
    assert summary("t", "year") == (len(pd.read_parquet("t")), 2025)
    os.symlink("year=2026", "t/latest")
    assert summary("t", "year") == (60, 2025)
    assert "left out: latest" in warnings_of("t", "x")
    os.rename("old", "unmounted")
    assert "year=2023 cannot be read" in summary("t", "x", status=2)
