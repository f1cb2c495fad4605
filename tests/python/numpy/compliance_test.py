"""The section `compliance` from Python."""
import json
import os
import subprocess

import pytest
import starling
from members import Counter, mesh


def command(*words):
    subprocess.run([os.environ["STARLING_PROGRAM"], *words], check=True, capture_output=True)


def test_the_model_of_python_clients_is_encrypted_and_their_rounds_are_logged(tmp_path):
    key, report, out = tmp_path / "files.key", tmp_path / "run", tmp_path / "out"
    command("keygen", "--checkpoint", "-o", key)
    swarm = mesh(name="canary", compliance={"encrypt": True, "key": key, "log_access": True,
                                            "retention_days": 30})
    with pytest.warns(UserWarning, match="not what they load"):
        result = swarm.train(Counter, rounds=2, report=report)
    assert not any(b"canary" in file.read_bytes() for file in report.iterdir())
    assert any("not checked" in note for note in starling.verify(report).notes)
    found = starling.verify(report, key=key)
    assert found and any("files were decrypted" in note for note in found.notes)
    with pytest.raises(RuntimeError, match="starling decrypt"):
        starling.load(report)
    with pytest.raises(ValueError, match="starling decrypt"):
        mesh().train(Counter, rounds=1, start_from=report)

    command("decrypt", report, "--key", key, "-o", out)
    result.save(tmp_path / "copy")
    assert (tmp_path / "copy").read_bytes() == (out / "model.safetensors").read_bytes()
    assert (tmp_path / "copy").stat().st_mode & 0o777 == 0o600
    records = map(json.loads, (out / "audit-log.decrypted.jsonl").read_text().splitlines())
    assert [one["round"] for one in records if one.get("purpose") == "train"] == [1, 2]


def test_a_prediction_is_logged_or_refused(tmp_path):
    table, run = tmp_path / "rows.csv", tmp_path / "run"
    table.write_text("x,label\n" + "".join(f"{row / 7},c{row % 2}\n" for row in range(80)))
    starling.Swarm(nodes=2, rounds={"max": 2}, model={"kind": "softmax"},
                   data={"kind": "csv", "path": table},
                   compliance={"log_access": True}).train(report=run)
    model = starling.load(run)
    (tmp_path / "run.access").touch()
    assert model.classes == ["c0", "c1"]
    with pytest.raises(RuntimeError, match="cannot be logged"):
        model.predict(table)
    starling.load(run, access_log=tmp_path / "uses").predict(table)
    (tmp_path / "run.access").unlink()
    model.predict(table)
    model.probabilities({"x": [1.5]})
    for log, sources in ("uses", [str(table)]), ("run.access", [str(table), "examples in memory"]):
        records = map(json.loads, (tmp_path / log / "audit-log.jsonl").read_text().splitlines())
        assert [one["source"] for one in records if one["type"] == "access"] == sources


def test_settings_that_could_not_take_effect_are_rejected(tmp_path):
    with pytest.raises(ValueError, match="compliance.encrypt"):
        mesh(compliance={"encrypt": True}).train(Counter, rounds=1)
    with pytest.raises(ValueError, match="compliance.retention_days"):
        mesh(compliance={"retention_days": 1}).train(Counter, rounds=1)
    with pytest.raises(ValueError, match="cannot be read"):
        starling.verify(tmp_path, key=tmp_path / "none")
