"""PyTorch stages, against the unsplit model."""
import contextlib
import runpy
import subprocess

import peft
import pytest
import torch
import transformers

import starling
from script_runs import APPS, PROGRAM, Folder
from starling._torch.stage_unit import Unit

ROWS = runpy.run_path(APPS / "split_script.py")["ROWS"]
Causal = transformers.AutoModelForCausalLM


def two_stages(path, rounds):
    return Folder(path, "split_script.py", swarm={"nodes": 2}, split={"parts": 2},
                  topology={"kind": "mesh"}, rounds={"max": rounds},
                  strategy={"batch": 7, "micro_batches": 3, "local_steps": 1, "clip": 0.5})


def export(path, form, *runs):
    out = path / ("joined_" + runs[0])
    subprocess.run([PROGRAM, "export", *runs, "--format", form, "-o", out], cwd=path, check=True)
    return out


def saved_decoder(path, kind):
    torch.manual_seed(2)
    own = ({"attn_pdrop": 0, "embd_pdrop": 0, "resid_pdrop": 0} if kind == "gpt2" else
           {"intermediate_size": 24, "num_key_value_heads": 1, "head_dim": 8,
            "tie_word_embeddings": kind == "llama"})
    model = Causal.from_config(transformers.AutoConfig.for_model(
        kind, vocab_size=50, hidden_size=16, num_hidden_layers=3, num_attention_heads=2,
        initializer_range=0.2, **own))
    model.save_pretrained(path / "base", max_shard_size="10KB")
    return model


def loss_of(model, rows):
    return model(input_ids=rows, labels=rows).loss


@pytest.mark.parametrize("kind", ["gpt2", "llama", "mistral", "qwen2", "qwen3"])
def test_three_steps_equal_those_of_transformers(tmp_path, kind):
    model = saved_decoder(tmp_path, kind)
    result = two_stages(tmp_path, 3).run("--config=folder=base", "--report=run")
    optimizer = torch.optim.SGD(model.parameters(), lr=0.5)
    for _ in range(3):
        optimizer.zero_grad()
        loss_of(model, ROWS[:7]).backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 0.5)
        optimizer.step()
    joined = Causal.from_pretrained(export(tmp_path, "transformers", "run"))
    torch.testing.assert_close(joined.state_dict(), model.state_dict(), atol=1e-5, rtol=0)
    assert result["loss"] == pytest.approx(loss_of(model, ROWS[7:]).item(), abs=1e-5)


def test_peft_loads_the_adapters_although_stage_0_trains_nothing(tmp_path):
    model = saved_decoder(tmp_path, "llama")
    before = loss_of(model, ROWS[:7]).item()
    result = two_stages(tmp_path, 3).run("--config=folder=base", "--config=lora=true",
                                         "split.blocks=[0, 3]", "--report=run")
    tuned = peft.PeftModel.from_pretrained(model, export(tmp_path, "transformers", "run"))
    assert loss_of(tuned, ROWS[:7]).item() < before - 0.05
    assert result["loss"] == pytest.approx(loss_of(tuned, ROWS[7:]).item(), abs=1e-5)


def test_hosts_a_crash_and_a_resume_with_another_cut_give_the_same_bits(tmp_path):
    folder = two_stages(tmp_path, 6)
    result = starling.Swarm(tmp_path / "swarm.yaml", script={"file": str(folder.script)}
                            ).train(report=tmp_path / "calm")
    assert [one["micro_batches"] for one in result.figures["stages"]] == [18, 18]
    saving = ("checkpoint.every=2", "checkpoint.path=checkpoint",
              "faults.crashes=[{node: 1, round: 4}]")
    folder.run(*saving, "rounds.max=4", "split.blocks=[2, 1]", "--virtual-time")
    folder.run(*saving, "split.blocks=[0, 3]", "--resume=checkpoint", "--report=resumed")
    folder.names = [".", "."]
    folder.on_hosts()
    calm, *others = (starling.load(export(tmp_path, "safetensors", *runs)).state_dict()
                     for runs in (["calm"], ["resumed"], ["a", "b"]))
    for other in *others, result.state_dict(), starling.load(tmp_path / "calm").state_dict():
        torch.testing.assert_close(other, calm, atol=0, rtol=0)


def test_the_example_runs_as_the_guide_says(tmp_path):
    source = APPS.parents[2]
    subprocess.run([PROGRAM, "run", source / "examples/split/lora.yaml", "--report=out",
                    f"--config=text={source}/examples/gpt2/texts/bee.txt", "--config=length=8",
                    f"--config=model={source}/tests/conformance/gpt2/model"],
                   cwd=tmp_path, env=two_stages(tmp_path, 1).environment, check=True)
    assert (export(tmp_path, "transformers", "out") / "adapter_model.safetensors").exists()


def test_what_cannot_be_split_is_named(tmp_path):
    folder = two_stages(tmp_path, 1)
    folder.run("--config=batch_norm=true", status=1)
    assert "cannot have batch normalisation" in folder.said
    folder.run("--config=counter=true", status=1)
    assert "will lack frozen parameters and buffers" in folder.said
    assert "training changes the buffer" in folder.said
    folder.run("split.parts=1", status=1)
    assert "split.parts of 2 or more" in folder.said


def test_a_checkpoint_of_another_base_model_is_rejected(tmp_path):
    model, folder = saved_decoder(tmp_path, "llama"), two_stages(tmp_path, 2)
    saving = ("--config=folder=base", "--config=lora=true", "checkpoint.every=1",
              "checkpoint.path=checkpoint")
    folder.run(*saving)
    folder.run(*saving, "rounds.max=3", "--resume=checkpoint")
    model.model.layers[2].mlp.up_proj.weight.data += 1
    model.save_pretrained(tmp_path / "base", max_shard_size="10KB")
    folder.run(*saving, "rounds.max=4", "--resume=checkpoint", status=2)
    assert "the checkpoint is of another model, which differs in the weights in" in folder.said


def test_a_block_rejects_the_state_of_one_with_other_frozen_parameters():
    first, other = (Unit({"blocks.0": torch.nn.Linear(2, 2).requires_grad_(False)}) for _ in "ab")
    first.restore(bytes(first.save()))
    with pytest.raises(ValueError, match="other frozen parameters in blocks.0"):
        other.restore(bytes(first.save()))


def test_hosts_with_different_base_models_reject_each_other(tmp_path):
    model = saved_decoder(tmp_path, "llama")
    model.model.layers[2].mlp.up_proj.weight.data += 1
    model.save_pretrained(tmp_path / "other", max_shard_size="10KB")
    fleet = two_stages(tmp_path, 2).started_hosts(["--config=folder=base", "--config=lora=true"],
                                                  ["--config=folder=other", "--config=lora=true"])
    with contextlib.closing(fleet):
        assert fleet.wait_for_line("a", lambda line: "differ in the weights in model-" in line)
