"""DistilBERT with LoRA and row privacy: in a Trainer under Starling, or alone with Opacus.

It notes the processor time at each step.
"""
import os
import time

import opacus
import peft
import starling
import torch
import transformers
from torch.optim.optimizer import register_optimizer_step_post_hook

torch.manual_seed(0)
model = peft.get_peft_model(
    transformers.AutoModelForSequenceClassification.from_pretrained(
        "distilbert/distilbert-base-uncased"),
    peft.LoraConfig(task_type="SEQ_CLS", target_modules=["q_lin", "v_lin"])).train()
records = [{"input_ids": torch.randint(1000, 9000, [16]).tolist(), "labels": row % 2}
           for row in range(640)]
seen, began = [], time.process_time()
model.register_forward_pre_hook(lambda _, __, named: seen.append(len(named["input_ids"])),
                                with_kwargs=True)


def note(*_):
    with open(os.environ["STAMPS"], "w") as stamps:
        print(time.process_time() - began, sum(seen), file=stamps)


register_optimizer_step_post_hook(note)
if starling.this_node().alone:
    model, optimizer, data = opacus.PrivacyEngine().make_private(
        module=model, optimizer=torch.optim.AdamW(p for p in model.parameters() if p.requires_grad),
        data_loader=torch.utils.data.DataLoader(records, 64,
                                                collate_fn=transformers.default_data_collator),
        noise_multiplier=1, max_grad_norm=1, poisson_sampling=False)
    for batch in [*data, *data]:
        optimizer.zero_grad()
        model(**batch).loss.backward()
        optimizer.step()
else:
    trainer = transformers.Trainer(model, transformers.TrainingArguments(
        "output", report_to="none", use_cpu=True, save_strategy="no"), train_dataset=records)
    starling.attach(trainer)
    trainer.train()
