"""TRL's real SFTTrainer, from one process to a federation."""
import sys

import peft
import pytest
from huggingface_hub.constants import HF_HUB_CACHE
from script_runs import APPS, Folder, distance, killed_and_resumed, saved_tensors

sys.path.append(str(APPS))
import tune_script  # noqa: E402


def test_trl_at_one_node_equals_the_script_alone(tmp_path):
    folder = Folder(tmp_path, "tune_script.py", [6], script={"adapters_only": True})
    folder.alone(STARLING_DATA="sites/north")
    alone = saved_tensors(tmp_path / "final-0", "adapter_model")
    small = "--config=small=true"
    folder.run(small, "checkpoint.every=1", "checkpoint.path=saved", "rounds.until_loss_below=100")
    first = folder.run(small, "--resume", "saved", "--report", "run")
    assert distance(alone, saved_tensors(tmp_path / "run", "adapter_model")) == 0
    again = folder.run(small, "--start-from", "final-0", "script.train=false", "rounds.max=1")
    assert again["loss"] == pytest.approx(first["loss"], rel=1e-6)


def test_trl_has_ranks_and_corrections(tmp_path):
    folder = Folder(tmp_path, "tune_script.py", [12])
    result = folder.run("--config=small=true", "--config=accumulate=2", "--ranks", "2",
                        "strategy.kind=scaffold")
    assert result["samples"] == 4 * 12 and result["site_figures"][0]["examples"] == 5
    assert result["loss"] < result["per_round"][0]["loss"]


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
    with folder.federation(models=HF_HUB_CACHE) as sites:
        fetched, figures = killed_and_resumed(sites)
        assert sum(one.stat().st_size for one in fetched.iterdir()) < 5e6
        tuned = peft.PeftModel.from_pretrained(tune_script.base_model(False), fetched)
    assert distance(peft.get_peft_model_state_dict(tuned),
                    saved_tensors(tmp_path / "run", "adapter_model")) == 0
    assert figures["loss"] == pytest.approx(result["loss"])
