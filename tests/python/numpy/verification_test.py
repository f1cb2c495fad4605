"""Run directories that Python writes are signed, and Python verifies them."""
import os
import subprocess

import pytest
import starling
from members import Counter, mesh


def test_a_report_verifies_with_its_key_until_its_model_is_changed(tmp_path):
    peer = subprocess.run([os.environ["STARLING_PROGRAM"], "keygen", "-o", tmp_path / "a.key"],
                          check=True, capture_output=True, text=True).stdout.strip()
    report = tmp_path / "run"
    result = mesh().train(Counter, rounds=2, report=report, signing_key=tmp_path / "a.key")
    found = starling.verify(report, peer)
    assert found and found.signer_trusted and not found.one_time_key
    assert starling.verify(report, "0" * 64).status == "untrusted"
    result.save(tmp_path / "copy")
    assert (tmp_path / "copy").read_bytes() == (report / "model.safetensors").read_bytes()
    (report / "model.safetensors").write_bytes(b"")
    found = starling.verify(report)
    assert not found and [one["file"] for one in found.problems] == ["model.safetensors"]


def test_the_report_of_a_run_that_raises_verifies_too(tmp_path):
    def fail(figures):
        if figures["round"] == 2:
            raise KeyError("stop")

    with pytest.raises(KeyError):
        mesh().train(Counter, rounds=1000, report=tmp_path, on_round=fail)
    assert starling.verify(tmp_path) and (tmp_path / "model.safetensors").exists()


def test_wrong_arguments_are_named(tmp_path):
    assert starling.verify(tmp_path).status == "no_manifest"
    with pytest.raises(ValueError, match="not a peer id"):
        starling.verify(tmp_path, "ant")
    with pytest.raises(ValueError, match="No such file"):
        starling.verify(tmp_path / "none")
    with pytest.raises(TypeError, match="witnesses: expected a list"):
        starling.verify(tmp_path, witnesses="0" * 64)
    with pytest.raises(ValueError, match="pass report="):
        mesh().train(Counter, signing_key="a.key")
