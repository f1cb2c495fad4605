"""Polars and Arrow tables are read by column name, as those of pandas are."""
import numpy as np
import polars
import pyarrow
import pytest

import starling

COLUMNS = {"soil": ["sand", None, "clay"], "extra": [1, 2, 3], "length": [2.5, 7.0, None]}


@pytest.mark.parametrize("make", [polars.DataFrame, pyarrow.table])
def test_a_table_gives_what_its_file_gives(tmp_path, make):
    (tmp_path / "train.csv").write_text("length,soil,kind\n" + "".join(
        f"{i % 9}.5,{('sand', 'clay')[i % 2]},{('ash', 'oak')[i % 9 > 4]}\n" for i in range(90)))
    (tmp_path / "new.csv").write_text("length,soil\n2.5,sand\n7,\n,clay\n")
    starling.Swarm(nodes=2, data={"kind": "csv", "path": tmp_path / "train.csv"}).train(
        rounds=2, report=tmp_path / "run")
    model = starling.load(tmp_path / "run")
    np.testing.assert_array_equal(model.probabilities(make(COLUMNS)),
                                  model.probabilities(tmp_path / "new.csv"))
