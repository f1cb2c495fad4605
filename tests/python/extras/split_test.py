"""PyTorch stages, against the unsplit model."""
import contextlib
import runpy
import shutil
import subprocess

import peft
import pytest
import torch
import transformers

import starling
from script_runs import APPS, PROGRAM, Folder
from starling._torch.stage_unit import Unit

ROWS, PADDED = map(runpy.run_path(APPS / "split_script.py").get, ("ROWS", "PADDED"))
Causal = transformers.AutoModelForCausalLM


def two_stages(path, rounds):
    return Folder(path, "split_script.py", swarm={"nodes": 2}, split={"parts": 2},
                  topology={"kind": "mesh"}, rounds={"max": rounds},
                  strategy={"batch": 7, "micro_batches": 3, "local_steps": 1, "clip": 0.5})


def export(path, form, *runs):
    out = path / ("joined_" + runs[0])
    subprocess.run([PROGRAM, "export", *runs, "--format", form, "-o", out], cwd=path, check=True)
    return out


#: What each needs besides the common sizes, and what sets it apart.
DECODERS = {"gpt2": {"attn_pdrop": 0, "embd_pdrop": 0, "resid_pdrop": 0, "n_positions": 6},
            "llama": {"tie_word_embeddings": True}, "mistral": {"sliding_window": 2},
            "qwen2": {}, "qwen3": {}, "gemma": {}, "gemma2": {"sliding_window": 3}, "gpt_neox": {},
            "phi3": {}, "mixtral": {"num_local_experts": 3}, "bloom": {},
            "opt": {"dropout": 0, "ffn_dim": 24, "word_embed_proj_dim": 12}}


def saved_decoder(path, kind, **more):
    torch.manual_seed(2)
    heads = {} if kind in ("gpt2", "gpt_neox", "bloom", "opt") else {
        "intermediate_size": 24, "num_key_value_heads": 1, "head_dim": 8}
    model = Causal.from_config(transformers.AutoConfig.for_model(
        kind, vocab_size=50, hidden_size=16, num_hidden_layers=3, num_attention_heads=2,
        initializer_range=0.2, pad_token_id=0, **heads, **DECODERS.get(kind, {}), **more))
    model.save_pretrained(path / "base", max_shard_size="10KB")
    return model


def loss_of(model, rows):
    return model(input_ids=rows, labels=rows).loss


def padded_loss_of(model, first, last):
    """As the model computes it, but for the last target, which needs no position of its own."""
    tokens, targets = (one[first:last] for one in PADDED)
    mask = (targets != -100).long()
    logits = model(input_ids=tokens, attention_mask=mask | (torch.arange(6) == 0)).logits
    return torch.nn.functional.cross_entropy(logits.flatten(0, 1), targets.flatten())


@pytest.mark.parametrize("kind", DECODERS)
def test_three_steps_on_padded_rows_equal_those_of_transformers(tmp_path, kind):
    model = saved_decoder(tmp_path, kind)
    result = two_stages(tmp_path, 3).run("--config=folder=base", "--config=padded=true",
                                         "--report=run")
    optimizer = torch.optim.SGD(model.parameters(), lr=0.5)
    for _ in range(3):
        optimizer.zero_grad()
        padded_loss_of(model, 0, 7).backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 0.5)
        optimizer.step()
    joined = Causal.from_pretrained(export(tmp_path, "transformers", "run"))
    torch.testing.assert_close(joined.state_dict(), model.state_dict(), atol=1e-5, rtol=0)
    assert result["loss"] == pytest.approx(padded_loss_of(model, 7, 11).item(), abs=1e-5)


@pytest.mark.parametrize("kind, settings, why", [
    ("mixtral", {"output_router_logits": True}, "its auxiliary loss"),
    ("opt", {"layerdrop": 0.1}, "skips blocks at random"),
    ("gemma3n_text", {"vocab_size_per_layer_input": 50, "hidden_size_per_layer_input": 4,
                      "num_kv_shared_layers": 0, "laurel_rank": 2}, "tensor")])
def test_a_decoder_that_needs_more_between_its_blocks_is_rejected(tmp_path, kind, settings, why):
    saved_decoder(tmp_path, kind, **settings)
    with pytest.raises(ValueError, match=f"a {kind}, cannot be split: .*{why}"):
        starling.split.Decoder(tmp_path / "base", 6)


def test_padding_on_the_left_is_rejected(tmp_path):
    saved_decoder(tmp_path, "llama")
    model = starling.split.Decoder(tmp_path / "base", 3)
    tokens, targets = torch.tensor([[0, 5, 6]]), torch.tensor([[-100, 6, 7]])
    for inputs in tokens, {"input_ids": tokens + 1, "attention_mask": tokens.clamp(max=1)}:
        with pytest.raises(ValueError, match="padding before a target"):
            model._inputs(inputs, targets)
    assert model._inputs(tokens + 1, targets).equal(tokens + 1)  # a prompt without a target


def test_hosts_evaluate_and_continue_a_text_with_their_own_parts(tmp_path):
    shutil.copytree(APPS.parents[1] / "conformance/gpt2/model", tmp_path / "base")
    folder = two_stages(tmp_path, 3)
    folder.names = [".", "."]
    trained = folder.on_hosts("--config=folder=base")[0]
    joined = Causal.from_pretrained(export(tmp_path, "transformers", "a", "b"))
    for name in "ab":
        (tmp_path / name).rename(tmp_path / f"trained-{name}")
    fleet = folder.started_hosts(*(
        ["--config=folder=base", f"--start-from=trained-{name}", "--set=split.train=false",
         "--set=split.prompt=The", "--set=split.tokens=4", "--set=split.temperature=0"]
        for name in "ab"))
    with contextlib.closing(fleet):
        assert fleet.wait() == {"a": 0, "b": 0}, fleet.log("a")
        used = fleet.result("a")
    assert (used["rounds"], used["loss"], used["model_hash"]) == (1, trained["loss"],
                                                                  trained["model_hash"])
    tokenizer = transformers.AutoTokenizer.from_pretrained(tmp_path / "base")
    wanted = joined.generate(**tokenizer("The", return_tensors="pt"), max_new_tokens=4,
                             do_sample=False)
    assert used["generated"] == tokenizer.decode(wanted[0])


def test_a_run_that_stops_early_has_the_parameters_of_its_last_round(tmp_path):
    folder = two_stages(tmp_path, 200)
    early = folder.run("rounds.until_loss_below=100")
    assert early["rounds"] == 1
    assert early["model_hash"] == folder.run("rounds.max=1")["model_hash"]
    folder.environment["TMPDIR"] = str(tmp_path / "missing")  # the host then holds them itself
    assert early["model_hash"] == folder.run("rounds.max=1")["model_hash"]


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
