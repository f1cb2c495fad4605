"""A script gets its node's table as statistics read it, wherever it runs."""
import json
import sqlite3

import numpy as np
import pytest
import starling
from script_runs import Folder, consortium

# Half of the patients are 70 years old, with a sugar of 6; the others are 50, with 5.
PATIENTS = [(50, "f", 5.0), (70, "f", 6.0), (50, "m", 5.0), (70, "m", 6.0)] * 10
MAPPING = {"sugar": {"column": "Glukose", "factor": 0.05},
           "sex": {"values": {"w": "f"}}}
GERMAN = "age;sex;Glukose\n" + "".join(
    f"{age};{sex.replace('f', 'w')};{20 * sugar:.0f},0\n" for age, sex, sugar in PATIENTS)
PLAIN = "age,sex,sugar\n" + "".join(f"{age},{sex},{sugar}\n" for age, sex, sugar in PATIENTS)
SCALED = "age,sex,sugar\n" + "".join(f"{age},{sex},{2 * sugar}\n" for age, sex, sugar in PATIENTS)


@pytest.fixture
def folder(tmp_path):
    found = Folder(tmp_path, "table_script.py", (0, 0), rounds={"max": 1})
    (tmp_path / "sites/north").write_text(PLAIN)
    (tmp_path / "sites/south").write_text(GERMAN)
    (tmp_path / "sites/south.mapping.yaml").write_text(json.dumps({"variables": MAPPING}))
    return found


def test_a_script_alone_gets_numbers_dates_and_texts(tmp_path, monkeypatch):
    (tmp_path / "t.csv").write_text("n;code;day;smoker\n1,5;0389;2024-05-17;yes\nNA;389;;no\n"
                                    "3;;1970-01-02;NA\n")
    monkeypatch.setenv("STARLING_DATA", str(tmp_path / "t.csv"))
    table = starling.this_node().table()
    assert list(table) == ["n", "code", "day", "smoker"]
    np.testing.assert_array_equal(table["n"], [1.5, np.nan, 3])
    np.testing.assert_array_equal(table["day"],
                                  np.array(["2024-05-17", "NaT", "1970-01-02"], "datetime64[D]"))
    assert table["code"].tolist() == ["0389", "389", None]
    assert table["smoker"].tolist() == ["yes", "no", None]
    (tmp_path / "t.csv").unlink()
    with pytest.raises(ValueError, match="t.csv"):
        starling.this_node().table()
    monkeypatch.delenv("STARLING_DATA")
    with pytest.raises(RuntimeError, match="has no data"):
        starling.this_node().table()


def test_a_rehearsal_applies_the_mapping_the_cohort_and_the_choice_of_columns(folder):
    result = folder.run()
    assert result["metrics"]["sugar"] == pytest.approx(5.5)
    assert (result["nodes"], result["metrics"]["women"], result.get("warnings")) == (2, 0.5, None)
    result = folder.run("data.where=age >= 60", "data.columns=[-sex]")
    assert (result["metrics"]["sugar"], result["metrics"]["columns"]) == (pytest.approx(6), 2)
    assert "no effect" not in folder.said


def test_a_table_that_does_not_fit_the_dictionary_ends_the_run(folder):
    folder.run("data.variables={sex: {levels: [f, x]}}", status=1)
    assert "data.variables" in folder.said and "'m'" in folder.said


def test_hosts_get_their_own_tables(folder):
    folder.sections["data"] = {"kind": "csv", "path": "unused.csv", "where": "sugar < 5.5"}
    for result in folder.on_hosts():
        assert result["metrics"]["sugar"] == pytest.approx(5)


def test_a_script_that_reads_the_raw_file_despite_a_mapping_or_a_cohort_fails(folder):
    (folder.path / "sites/south").write_text(SCALED)
    (folder.path / "sites/south.mapping.yaml").write_text("variables: {sugar: {factor: 0.5}}")
    assert "south without its mapping" in folder.run("--config=raw=true", status=1)["detail"]
    result = folder.run("--config=raw=true", "data.where=age>60", status=1)
    assert "without data.where" in result["detail"]


def test_sites_give_the_mapped_table_and_warn_of_the_raw_file(folder):
    (folder.path / "sites/south.mapping.yaml").unlink()
    with folder.federation({"factors": {}}) as sites:
        def offer(**data):
            sites.grant("south", {}, {"path": str(folder.path / "sites/south"), "factors": {},
                                      **data}, python=folder.environment["STARLING_INTERPRETER"])

        offer(variables=MAPPING)
        found = sites.verified(sites.train("--where=age >= 60"))
        assert (found["figures"]["sugar"], found["figures"]["examples"]) == (pytest.approx(6), 40)
        assert (found["figures"]["women"], found["notes"]) == (0.5, [])
        (folder.path / "sites/south").write_text(SCALED)
        offer(factors={"sugar": 0.5})
        assert sites.verified(sites.train())["figures"]["sugar"] == pytest.approx(5.5)
        note, = sites.verified(sites.train("--config=raw=true"))["notes"]
        assert note.startswith("south: the code has read the raw file")
        run = sites.submit("--script", folder.script, "--data=patients", "--config=another=text",
                           file=folder.path / "swarm.yaml")
        for name, is_warned in ("north", False), ("south", True):
            consortium.until(lambda: run in sites.call("site", "pending", name))
            assert ("the raw file" in sites.call("site", "pending", name)) == is_warned


@pytest.mark.skipif(not consortium.has_user_namespaces(), reason="code cannot be isolated here")
def test_an_isolated_script_gets_the_permitted_columns_of_a_query(folder):
    with sqlite3.connect(folder.path / "clinic.db") as database:
        database.execute("CREATE TABLE patients (age REAL, sex TEXT, sugar REAL)")
        database.executemany("INSERT INTO patients VALUES (?, ?, ?)", PATIENTS)
    (folder.path / "patients.sql").write_text("-- database: clinic.db\nSELECT * FROM patients\n")
    data = {"path": str(folder.path / "patients.sql"), "factors": {}, "columns": ["age", "sugar"]}
    with folder.federation(data) as sites:
        figures = sites.verified(sites.train())["figures"]
        assert (figures["sugar"], figures["columns"], figures["has_file"]) == (5.5, 2, 0)
        sites.ends(sites.train("--where=sex == 'f'"), "denied", "'sex' may not be used")
        sites.grant("south", {}, data, isolation="off")
        sites.ends(sites.train(), "denied", "code would see all columns")
