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
    for name, pooled in ("dice", "dice"), ("auroc", "auroc_mean"):
        assert [one["metrics"][name] for one in result["site_figures"]] == pytest.approx(
            [one[name] for one in own], abs=1e-5)
        assert figures[pooled] == pytest.approx(0.8 * own[0][name] + 0.2 * own[1][name], abs=1e-5)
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


# Four classes, of which each node has two, and all validate on the same rows.
TASK = """
import lightning, starling, torch
from lightning.pytorch import callbacks
from torch.utils.data import DataLoader, TensorDataset
place = starling.this_node()
torch.manual_seed(0)
def rows(y): return TensorDataset(torch.eye(4)[y] + 1 + 0.1 * torch.randn(len(y), 4), y)
TEST, TRAIN = rows(torch.arange(80) % 4), rows(torch.arange(32) % 2 + 2 * place.number)
class Task(lightning.LightningModule):
    def __init__(self): super().__init__(); self.model = torch.nn.Linear(4, 4)
    def training_step(self, batch, _=0):
        return torch.nn.functional.cross_entropy(self.model(batch[0]), batch[1])
    def validation_step(self, batch, _=0): self.log("val_loss", self.training_step(batch))
    def configure_optimizers(self):
        optimizer = torch.optim.SGD(self.parameters(), 0.5)
        plateau = torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer, patience=0, threshold=0.9,
                                                             factor=0.8)
        return [optimizer], [{"scheduler": plateau, "monitor": "val_loss"}]
def say(what): print(what, "%.5f" % task.training_step(TEST.tensors))
trainer = lightning.Trainer(logger=False, enable_progress_bar=False, max_epochs=4, callbacks=[OWN])
starling.attach(trainer)
trainer.fit(task := Task(), DataLoader(TRAIN, 2, shuffle=True), DataLoader(TEST, 80))
say("module")
task.load_state_dict(torch.load(trainer.checkpoint_callback.best_model_path)["state_dict"])
say("checkpoint")
torch.save(TEST.tensors, place.output_path + "/test.pt")
"""
AVERAGING = "callbacks.WeightAveraging(avg_fn=torch.optim.swa_utils.get_ema_avg_fn(0.9))"


@pytest.mark.parametrize("shares, callback", [(True, ""), (True, AVERAGING), (False, AVERAGING)])
def test_the_reported_loss_is_that_of_the_saved_model_and_of_lightning_s_own(tmp_path, shares,
                                                                             callback):
    if callback and not hasattr(lightning.pytorch.callbacks, "WeightAveraging"):
        pytest.skip("this release has no WeightAveraging")
    folder = Folder(tmp_path, "", swarm={"nodes": 2})
    folder.write(TASK.replace("OWN", callback))
    result = folder.run("--report=run", *["script.share_attached=false"] * (not shares))
    saved, (x, y) = saved_tensors(tmp_path / "run"), torch.load(tmp_path / "node-0/test.pt")
    loss = torch.nn.functional.cross_entropy(x @ saved["model.weight"].T + saved["model.bias"], y)
    assert result["loss"] == pytest.approx(float(loss), rel=1e-5)
    assert folder.said.count(f"module {loss:.5f}") == 2
    if not shares:
        assert "a callback swaps in other weights" in folder.said
        return
    assert folder.said.count(f"checkpoint {loss:.5f}") == 2
    saving = ("checkpoint.every=1", "checkpoint.path=saved")
    folder.run(*saving, "rounds.max=2", "strategy.local_epochs=1")
    resumed = folder.run(*saving, "strategy.local_epochs=1", "--resume=saved")
    assert resumed["model_hash"] == result["model_hash"]


def test_early_stopping_is_rejected_before_round_1(tmp_path):
    folder = Folder(tmp_path, "", swarm={"nodes": 1})
    folder.write(TASK.replace("OWN", "callbacks.EarlyStopping('val_loss')"))
    assert not folder.run(status=1)
    assert "EarlyStopping would stop one node" in folder.said
