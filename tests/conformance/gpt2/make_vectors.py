"""Writes a tiny random GPT-2 into model/, with the tokens and logits that transformers gives.

Usage: build/environments/pytorch/bin/python tests/conformance/gpt2/make_vectors.py
"""
import json
import pathlib

import tokenizers
import torch
import transformers

HERE = pathlib.Path(__file__).resolve().parent
TEXTS = ["the Rays of Light", "It's they're we'VE  I'll 'd ''s", "a  b   \n\n c\t\td \r\n e ",
         "x<|endoftext|> the<|endoftext|><|endof", "1704 ½ ٣ 12ab_3", "naïve 光 the\u00a0 the 😀👍🏽",
         "the\u2003\u0085 the\x1c the\x00", "   ", "eeeee ththth"]


def main() -> None:
    trainer = tokenizers.ByteLevelBPETokenizer()
    trainer.train([str(HERE.parents[2] / "examples/gpt2/texts/ant.txt")], vocab_size=299,
                  show_progress=False)
    learned = json.loads(trainer.to_str())["model"]
    tokenizer = transformers.GPT2Tokenizer(vocab={**learned["vocab"], "<|endoftext|>": 299},
                                           merges=[tuple(pair) for pair in learned["merges"]])
    tokenizer.save_pretrained(HERE / "model")
    compact = json.loads((HERE / "model/tokenizer.json").read_text())
    (HERE / "model/tokenizer.json").write_text(json.dumps(compact, ensure_ascii=False) + "\n")
    torch.manual_seed(7)
    model = transformers.GPT2LMHeadModel(transformers.GPT2Config(
        vocab_size=300, n_positions=16, n_embd=8, n_layer=2, n_head=2, n_inner=12,
        bos_token_id=299, eos_token_id=299)).eval()
    with torch.no_grad():
        for parameter in model.parameters():  # no bias stays 0, and no scale 1
            parameter.add_(0.3 * torch.randn_like(parameter))
        logits = model(torch.tensor([tokenizer.encode(TEXTS[0])])).logits[0, -1]
    model.save_pretrained(HERE / "model")
    (HERE / "model/generation_config.json").unlink()
    (HERE / "logits.txt").write_text(" ".join(f"{x:.5f}" for x in logits.tolist()) + "\n")
    (HERE / "tokens.txt").write_text("".join(
        f"{text.encode().hex()} {' '.join(map(str, tokenizer.encode(text)))}\n" for text in TEXTS))


if __name__ == "__main__":
    main()
