"""Real trainers of Lightning and TRL, from one process to a federation."""
import sys

import lightning
import peft
import pytest
import safetensors.torch
import torch
from script_runs import APPS, Folder, consortium

sys.path.append(str(APPS))
import segment_script  # noqa: E402
import tune_script  # noqa: E402


def distance(one, other):
    assert one.keys() == other.keys()
    return max(float((one[name] - other[name]).abs().max()) for name in one
               if one[name].is_floating_point())


def load(folder, name="model"):
    return safetensors.torch.load_file(folder / f"{name}.safetensors")


def killed_and_resumed(sites, *flags):
    run = sites.train("--set=checkpoint.every=1", *flags)
    consortium.until(lambda: list(sites.folder.glob("south/runs/*/checkpoint")), 300)
    sites.kill("south")
    assert sites.state(run)["state"] == "running"
    sites.serve("south")
    return sites.folder / run, sites.verified(run)["figures"]


@pytest.mark.parametrize("rounds", [3, 4])  # of whole epochs, and not
def test_lightning_at_one_node_equals_the_script_alone(tmp_path, rounds):
    folder = Folder(tmp_path, "segment_script.py", [20], rounds={"max": rounds})
    folder.alone(STARLING_DATA="sites/north")
    alone = torch.load(tmp_path / "final-0.pt")
    folder.run("checkpoint.every=1", "checkpoint.path=saved", "rounds.until_loss_below=100")
    folder.run("--resume", "saved", "--report", "run")
    assert distance(alone, load(tmp_path / "run")) == 0
    assert distance(alone, torch.load(tmp_path / "final-0.pt")) == 0


def test_lightning_segments_in_all_three_ways(tmp_path):
    folder = Folder(tmp_path, "segment_script.py", (32, 8), rounds={"max": 6})
    result = folder.run("--report", "run")
    assert [one["examples"] for one in result["site_figures"]] == [32, 8]
    assert {one["model_hash"] for one in folder.on_hosts()} == {result["model_hash"]}
    with folder.federation() as sites:
        fetched, figures = killed_and_resumed(sites, "--config=pause=0.1")
        assert distance(load(fetched), load(tmp_path / "run")) == 0
        module = segment_script.Segmenter()
        module.load_state_dict(load(fetched))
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


def test_trl_at_one_node_equals_the_script_alone(tmp_path):
    folder = Folder(tmp_path, "tune_script.py", [6], script={"adapters_only": True})
    folder.alone(STARLING_DATA="sites/north")
    alone = load(tmp_path / "final-0", "adapter_model")
    small = "--config=small=true"
    folder.run(small, "checkpoint.every=1", "checkpoint.path=saved", "rounds.until_loss_below=100")
    first = folder.run(small, "--resume", "saved", "--report", "run")
    assert distance(alone, load(tmp_path / "run", "adapter_model")) == 0
    again = folder.run(small, "--start-from", "final-0", "script.train=false", "rounds.max=1")
    assert again["loss"] == pytest.approx(first["loss"], rel=1e-6)


def test_trl_clips_rows_in_batches(tmp_path):
    folder = Folder(tmp_path, "tune_script.py", [40])
    result = folder.run("--config=small=true", "privacy.epsilon=8", "privacy.sample_rate=0.2",
                        "strategy.local_steps=2")
    assert result["privacy"]["steps"] == 8 and "one row at a time" not in folder.said


def test_trl_tunes_a_chat_model_in_all_three_ways(tmp_path):
    folder = Folder(tmp_path, "tune_script.py", (12, 6), script={"adapters_only": True})
    result = folder.run("--report", "run")
    assert result["loss"] < result["per_round"][0]["loss"] - 0.5
    assert {one["model_hash"] for one in folder.on_hosts()} == {result["model_hash"]}
    with folder.federation() as sites:
        fetched, figures = killed_and_resumed(sites)
        assert sum(one.stat().st_size for one in fetched.iterdir()) < 5e6
        tuned = peft.PeftModel.from_pretrained(tune_script.base_model(False), fetched)
    assert distance(peft.get_peft_model_state_dict(tuned),
                    load(tmp_path / "run", "adapter_model")) == 0
    assert figures["loss"] == pytest.approx(result["loss"])
