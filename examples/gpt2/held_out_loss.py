"""Prints each model's loss on texts/held_out.txt, which no host has, as transformers computes it.

Usage: python held_out_loss.py FOLDER…
"""
import pathlib
import sys

import torch
import transformers

LENGTH = 64  # data.length of swarm.yaml


def held_out_loss(folder: str) -> float:
    """Returns the mean cross-entropy in nats per token."""
    text = (pathlib.Path(__file__).parent / "texts/held_out.txt").read_text(encoding="utf-8")
    tokens = torch.tensor(transformers.AutoTokenizer.from_pretrained(folder).encode(text))
    pieces = tokens.unfold(0, LENGTH + 1, LENGTH)
    model = transformers.AutoModelForCausalLM.from_pretrained(folder)
    with torch.no_grad():
        return float(model(pieces, labels=pieces).loss)


if __name__ == "__main__":
    for name in sys.argv[1:]:
        print(f"{held_out_loss(name):.3f} {name}")
