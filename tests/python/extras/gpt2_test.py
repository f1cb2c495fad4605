"""GPT-2 against the transformers library: tokens, logits, exports, and examples/gpt2."""
import os
import pathlib
import random
import runpy
import shutil
import subprocess

import huggingface_hub
import numpy as np
import pytest
import starling
import tokenizers
import torch
import transformers

ROOT = pathlib.Path(__file__).resolve().parents[3]
TINY = ROOT / "tests/conformance/gpt2/model"
TEXT = ROOT / "examples/gpt2/texts/ant.txt"
PIECES = [*" \t\n\r\x0b\x0c\x1c\x00\x85\xa0\u2003\u2028\u200b\u3000'sStdm.,-_019½٣é光ßǅʰ\u0301",
          "  ", "\r\n", "'re", "'ve", "'ll", "’s", "the", " The", "<|endoftext|>", "<|", "😀",
          "👩‍👩‍👧", "🇩🇪", "नमस्ते", "مرحبا", "Привет", "안녕", "====", "aaaaa"]


def downloaded(name):
    files = ["config.json", "model.safetensors", "tokenizer*.json", "vocab.json", "merges.txt"]
    return pathlib.Path(huggingface_hub.snapshot_download(name, allow_patterns=files))


def command(*words):
    done = subprocess.run([os.environ["STARLING_PROGRAM"], *map(str, words)], capture_output=True,
                          text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def our_tokens(text, tokenizer, scratch):
    """The pieces of a text leave out a last odd token."""
    (scratch / "text.txt").write_bytes(text.encode())
    parts = starling.load_data("text", path=scratch / "text.txt", length=2, tokenizer=tokenizer)
    return np.concatenate([*(part.inputs.ravel() for part in parts), parts[1].targets[-1:]])


def assert_same_tokens(text, folder, scratch):
    ours = our_tokens(text, folder, scratch)
    theirs = transformers.AutoTokenizer.from_pretrained(folder).encode(text)
    assert len(theirs) - len(ours) in (0, 1)
    np.testing.assert_array_equal(ours, theirs[:len(ours)])


def assert_same_logits(ours, theirs, tokens):
    """Starling gives probabilities: their logarithms are the logits less one constant."""
    model = transformers.AutoModelForCausalLM.from_pretrained(theirs, dtype=torch.float32)
    with torch.no_grad():
        expected = model(torch.tensor(tokens), logits_to_keep=1).logits[:, -1].log_softmax(-1)
    found = np.log(starling.load(ours).probabilities(np.array(tokens, dtype=np.float32)))
    error = np.abs(found - expected.numpy()).max()
    print(f"{ours}: logits differ by {error:.1e}")
    assert error < 1e-3


def random_text(pieces):
    return "a" + "".join(random.Random(7).choices(PIECES, k=pieces))


def test_tokens_of_prose_code_and_random_mixtures(tmp_path):
    files = [*ROOT.glob("docs/guides/*.md"), *ROOT.glob("optimizers/datasets/*/*.cpp")]
    text = random_text(200_000) + "".join(one.read_text(encoding="utf-8") for one in sorted(files))
    folder = downloaded("openai-community/gpt2")
    assert_same_tokens(text, folder, tmp_path)
    for name in "config.json", "vocab.json", "merges.txt":
        shutil.copy(folder / name, tmp_path)
    assert_same_tokens(text[:100_000], tmp_path, tmp_path)


def test_every_character_is_a_letter_or_a_number_where_transformers_says_so(tmp_path):
    """These merges join "a" or "1" with the next byte, if that belongs to the same word."""
    alphabet = sorted(tokenizers.pre_tokenizers.ByteLevel.alphabet())
    merges = [(first, byte) for first in "a1" for byte in alphabet]
    vocabulary = {token: i for i, token in enumerate([*alphabet, *map("".join, merges)])}
    transformers.GPT2Tokenizer(vocab=vocabulary, merges=merges).save_pretrained(tmp_path)
    codes = [*range(0xD800), *range(0xE000, 0x34000)]
    assert_same_tokens("".join(f"a{chr(c)} 1{chr(c)} " for c in codes), tmp_path, tmp_path)


@pytest.mark.parametrize("name", ["openai-community/gpt2", "distilbert/distilgpt2"])
def test_logits_of_the_published_models(name):
    folder = downloaded(name)
    tokens = transformers.AutoTokenizer.from_pretrained(folder).encode(TEXT.read_text() * 2)
    assert_same_logits(folder, folder, [tokens[:1024]])


@pytest.mark.parametrize("dtype, activation, shard, base", [
    (torch.float16, "relu", "1GB", False), (torch.bfloat16, "silu", "4KB", False),
    (torch.float32, "gelu_fast", "8KB", True), (torch.float32, "gelu_pytorch_tanh", "1GB", False)])
def test_logits_of_other_configs_and_files(tmp_path, dtype, activation, shard, base):
    tokenizer = transformers.AutoTokenizer.from_pretrained(TINY)
    tokenizer.add_special_tokens({"pad_token": "[PAD]"})
    tokenizer.add_tokens(["Rays of"])
    tokenizer.save_pretrained(tmp_path)
    torch.manual_seed(7)
    model = transformers.GPT2LMHeadModel(transformers.GPT2Config(
        vocab_size=len(tokenizer), n_positions=9, n_embd=15, n_layer=3, n_head=5,
        activation_function=activation, initializer_range=0.3)).to(dtype)
    (model.transformer if base else model).save_pretrained(tmp_path, max_shard_size=shard)
    assert_same_tokens("the Rays of Light[PAD] <|endoftext|>" * 9, tmp_path, tmp_path)
    assert_same_logits(tmp_path, tmp_path, torch.randint(302, (5, 9)).tolist())


@pytest.mark.parametrize("model, data", [
    ({"kind": "pretrained", "lora": 2}, {}), ({"kind": "gpt-small"}, {"vocabulary": 400})])
def test_transformers_loads_an_export(tmp_path, model, data):
    swarm = starling.Swarm(
        nodes=2, topology={"kind": "mesh"}, model=model, evaluation={"samples": 2},
        strategy={"kind": "adam", "learning_rate": 0.001, "batch": 2, "local_steps": 2},
        data={"kind": "text", "path": TEXT, "length": 8, **data})
    swarm.train(rounds=1, report=tmp_path / "out", start_from=None if data else TINY)
    command("export", tmp_path / "out", "--format=transformers", "-o", tmp_path / "hf")
    _, problems = transformers.GPT2LMHeadModel.from_pretrained(tmp_path / "hf",
                                                               output_loading_info=True)
    assert not any(problems.values())
    assert_same_logits(tmp_path / "out", tmp_path / "hf", [list(range(70, 78))])
    assert_same_tokens(random_text(5_000) + TEXT.read_text(), tmp_path / "hf", tmp_path)
    trained_on, _ = starling.load_data("text", path=TEXT, length=8, **(data or {"tokenizer": TINY}))
    theirs = transformers.AutoTokenizer.from_pretrained(tmp_path / "hf").encode(TEXT.read_text())
    assert trained_on.inputs.ravel().tolist() == theirs[:trained_on.inputs.size]


def test_the_example_lowers_the_held_out_loss(tmp_path):
    folder = downloaded("distilbert/distilgpt2")
    command("run", ROOT / "examples/gpt2/swarm.yaml", "--start-from", folder, "--report",
            tmp_path / "out")
    command("export", tmp_path / "out", "--format=transformers", "-o", tmp_path / "tuned")
    loss = runpy.run_path(str(ROOT / "examples/gpt2/held_out_loss.py"))["held_out_loss"]
    before, after = loss(folder), loss(tmp_path / "tuned")
    print(f"held-out loss {before:.3f} -> {after:.3f}")
    assert after < before
