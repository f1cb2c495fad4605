"""TRL tunes LoRA adapters of a chat model. A site's file holds its number of records."""
import pathlib

import datasets
import peft
import starling
import torch
import transformers
import trl

NAME = "HuggingFaceTB/SmolLM2-135M-Instruct"


def records(count):
    return datasets.Dataset.from_list([{"messages": [
        {"role": "system", "content": "Add."},
        {"role": "user", "content": f"{7 * row} + {count}" + " now" * (row % 3)},
        {"role": "assistant", "content": f"Starlings say {7 * row + count}."}]}
        for row in range(count)])


def base_model(small):
    if not small:
        return transformers.AutoModelForCausalLM.from_pretrained(NAME, dtype=torch.float32)
    torch.manual_seed(0)
    return transformers.LlamaForCausalLM(transformers.LlamaConfig(
        vocab_size=49152, hidden_size=32, intermediate_size=32, num_hidden_layers=1,
        num_attention_heads=2))


if __name__ == "__main__":
    place = starling.this_node()
    count = int(pathlib.Path(place.data_path).read_text())
    transformers.set_seed(0)
    trainer = trl.SFTTrainer(
        base_model(place.config.get("small") or place.alone),
        trl.SFTConfig("output", max_steps=8, per_device_train_batch_size=2, learning_rate=2e-3,
                      gradient_accumulation_steps=place.config.get("accumulate", 1),
                      warmup_steps=3, bf16=False, use_cpu=True, report_to="none",
                      save_strategy="no", disable_tqdm=True),
        train_dataset=records(count), eval_dataset=records(5),
        processing_class=transformers.AutoTokenizer.from_pretrained(NAME),
        peft_config=peft.LoraConfig(task_type="CAUSAL_LM", lora_dropout=0.1))
    starling.attach(trainer)
    trainer.train()
    trainer.save_model(f"final-{place.number}")
