"""One stage of a Hugging Face model with LoRA. `--config model=NAME` chooses another model."""
import pathlib

import peft
import torch
import transformers

import starling

node = starling.this_node()
name = node.config.get("model", "HuggingFaceTB/SmolLM2-360M")
length = node.config.get("length", 128)
Examples = list[tuple[torch.Tensor, torch.Tensor]]


def load_examples() -> tuple[Examples, Examples]:
    path = node.data_path or node.config.get("text", "book.txt")
    text = pathlib.Path(path).read_text(encoding="utf-8")
    tokens = torch.tensor(transformers.AutoTokenizer.from_pretrained(name)(text).input_ids)
    examples = [(row[:-1], row[1:]) for row in tokens.unfold(0, length + 1, length)]
    first_held_out = len(examples) * 9 // 10
    return examples[:first_held_out], examples[first_held_out:]


model = starling.split.Decoder(name, length, peft.LoraConfig(r=8, task_type="CAUSAL_LM"))
starling.split.train(model, lambda trained: torch.optim.AdamW(trained, lr=1e-3), load_examples)
