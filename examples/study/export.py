"""Deals the Rotterdam tumour bank to three sites. Needs R's survival, pandas, pyarrow and psql.

Usage: export.py postgresql://USER@HOST/DATABASE
"""
import io
import pathlib
import subprocess
import sys

import pandas as pd  # type: ignore[import-untyped]

text = subprocess.check_output(
    ["Rscript", "-e", "write.csv(survival::rotterdam, row.names = FALSE)"], text=True)
table = pd.read_csv(io.StringIO(text), dtype={"size": "category"})
north, south, west = (table[table.pid % 3 == site] for site in range(3))
folder = pathlib.Path("sites")
folder.mkdir()
north.to_parquet(folder / "north.parquet", index=False)
south.to_stata(folder / "south.dta", write_index=False)
columns = ", ".join(f"{name} {'text' if name == 'size' else 'float8'}" for name in table)
subprocess.run(["psql", sys.argv[1], "-v", "ON_ERROR_STOP=1",
                "-c", f"CREATE TABLE tumours ({columns})", "-c", "COPY tumours FROM STDIN CSV"],
               input=west.to_csv(header=False, index=False), text=True, check=True)
(folder / "west.sql").write_text(
    f"-- database: {sys.argv[1]}\nSELECT * FROM tumours ORDER BY pid;\n")
