"""A swarm that runs a federated program."""
import numpy as np
import pytest

import starling
import starling.programs as sp


@pytest.fixture
def sections(tmp_path):
    random = np.random.default_rng(3)
    (tmp_path / "sites").mkdir()
    for name in ("east", "north", "west"):
        np.savetxt(tmp_path / "sites" / f"{name}.csv", random.normal(size=(40, 2)), delimiter=",",
                   header="x,y", comments="")
    sp.bundled("glm", formula="y ~ x").save(tmp_path / "study.onnx")
    return {"program": tmp_path / "study.onnx", "data": {"kind": "csv", "path": tmp_path / "sites"}}


def test_a_swarm_returns_the_pooled_fit(sections):
    rows = np.vstack([np.loadtxt(table, delimiter=",", skiprows=1)
                      for table in sections["data"]["path"].iterdir()])
    slope, intercept = np.polyfit(rows[:, 0], rows[:, 1], 1)
    program = starling.Swarm(**sections).train().figures["program"]
    assert program["sites"] == ["east", "north", "west"]
    estimates = [row["estimate"] for row in program["results"]["coefficients"]]
    assert estimates == pytest.approx([intercept, slope], rel=1e-10)


def test_what_a_program_would_ignore_is_rejected(sections):
    with pytest.raises(ValueError, match="rounds.max"):
        starling.Swarm(**sections).train(rounds=3)
    with pytest.raises(ValueError, match="federated program"):
        starling.Swarm(**sections).train(lambda node: starling.NumPyClient())


def test_a_breach_raises(sections, tmp_path):
    (tmp_path / "policy.yaml").write_text("smallest_cell: 41\n")
    sections["program"] = {"file": sections["program"], "policy": tmp_path / "policy.yaml"}
    with pytest.raises(starling.RunFailed, match="site"):
        starling.Swarm(**sections).train()
