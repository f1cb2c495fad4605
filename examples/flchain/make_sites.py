"""Deals R's flchain to five sites, each with its own format, names, codes and units.

Usage: make_sites.py postgresql://USER@HOST/DATABASE

It needs R's survival, pandas, pyarrow, pyreadstat and psql.
"""
import io
import pathlib
import subprocess
import sys

import pandas as pd  # type: ignore[import-untyped]
import pyreadstat  # type: ignore[import-not-found]

text = subprocess.check_output(
    ["Rscript", "-e", "write.csv(survival::flchain, row.names = FALSE)"], text=True)
table = pd.read_csv(io.StringIO(text)).rename(columns={"sample.yr": "year"})
table = table[["age", "sex", "year", "kappa", "lambda", "creatinine", "futime", "death"]]
place = table.index * 1009 % len(table)  # the rows are sorted by age
north, south, east, west, clinic = (
    table[(place >= first) & (place < end)]
    for first, end in ((0, 3000), (3000, 5200), (5200, 6700), (6700, 7774), (7774, 7874)))
folder = pathlib.Path("sites")
folder.mkdir()

north.to_parquet(folder / "north.parquet", index=False)
south.assign(sex=south.sex.map({"M": 1, "F": 2}), creatinine=south.creatinine * 88.4,
             death=2 - south.death).to_stata(
    folder / "south.dta", write_index=False,
    value_labels={"sex": {1: "male", 2: "female"}, "death": {1: "Yes", 2: "No"}})
pyreadstat.write_sav(
    east.assign(sex=east.sex.map({"F": "w", "M": "m"}), kappa=east.kappa * 10,
                **{"lambda": east["lambda"] * 10}).rename(columns={"age": "Alter"}),
    str(folder / "east.sav"))
west = west.drop(columns="creatinine")
columns = ", ".join(f"{name} {'text' if name == 'sex' else 'float8'}" for name in west)
subprocess.run(["psql", sys.argv[1], "-v", "ON_ERROR_STOP=1",
                "-c", f"CREATE TABLE flchain ({columns})", "-c", "COPY flchain FROM STDIN CSV"],
               input=west.to_csv(header=False, index=False), text=True, check=True)
(folder / "west.sql").write_text(f"-- database: {sys.argv[1]}\nSELECT * FROM flchain;\n")
clinic.assign(sex=clinic.sex.map({"F": "Female", "M": "Male"})).fillna(-9).to_csv(
    folder / "clinic.csv", sep=";", decimal=",", index=False)
