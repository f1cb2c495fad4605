"""A real Lightning Trainer, from one process to a federation."""
import sys

import lightning
import pytest
import torch
from script_runs import APPS, Folder, distance, killed_and_resumed, saved_tensors

sys.path.append(str(APPS))
import segment_script  # noqa: E402


@pytest.mark.parametrize("rounds", [3, 4])  # of whole epochs, and not
def test_lightning_at_one_node_equals_the_script_alone(tmp_path, rounds):
    folder = Folder(tmp_path, "segment_script.py", [20], rounds={"max": rounds})
    folder.alone(STARLING_DATA="sites/north")
    alone = torch.load(tmp_path / "final-0.pt")
    folder.run("checkpoint.every=1", "checkpoint.path=saved", "rounds.until_loss_below=100")
    folder.run("--resume", "saved", "--report", "run")
    assert distance(alone, saved_tensors(tmp_path / "run")) == 0
    assert distance(alone, torch.load(tmp_path / "final-0.pt")) == 0


def test_lightning_segments_in_all_three_ways(tmp_path):
    folder = Folder(tmp_path, "segment_script.py", (32, 8), rounds={"max": 6})
    result = folder.run("--report", "run")
    assert [one["examples"] for one in result["site_figures"]] == [32, 8]
    assert {one["model_hash"] for one in folder.on_hosts()} == {result["model_hash"]}
    with folder.federation() as sites:
        fetched, figures = killed_and_resumed(sites, "--config=pause=0.1")
        assert distance(saved_tensors(fetched), saved_tensors(tmp_path / "run")) == 0
        module = segment_script.Segmenter()
        module.load_state_dict(saved_tensors(fetched))
    trainer = lightning.Trainer(accelerator="cpu", logger=False, enable_checkpointing=False)
    own = [trainer.validate(module, segment_script.Squares(count))[0] for count in (32, 8)]
    for name in "dice", "auroc":
        assert [one["metrics"][name] for one in result["site_figures"]] == pytest.approx(
            [one[name] for one in own], abs=1e-5)
        assert figures[name] == pytest.approx(0.8 * own[0][name] + 0.2 * own[1][name], abs=1e-5)
    assert figures["dice"] > 0.8


@pytest.mark.parametrize("flags", [
    ("strategy.kind=scaffold", "--ranks", "2", "--config=devices=2"),
    ("privacy.epsilon=8", "strategy.local_steps=3", "--config=steps=12")])
def test_lightning_has_ranks_corrections_and_privacy(tmp_path, flags):
    folder = Folder(tmp_path, "segment_script.py", [64])
    result = folder.run(*flags)
    assert result["rounds"] == 4 and result["samples"] > 0
    assert result["privacy"]["steps"] == 12 if "privacy" in flags[0] else result["loss"] < 0.3


def test_a_trainer_that_is_too_short_is_rejected(tmp_path):
    folder = Folder(tmp_path, "segment_script.py", [8])
    folder.run("strategy.local_steps=10", status=1)
    assert "stops after 12 steps, and 4 rounds need 40" in folder.said
