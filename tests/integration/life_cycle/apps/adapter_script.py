"""Tunes LoRA adapters of a small language model. It logs each step, and can hang within a round."""
import os
import pathlib
import sys
import threading

import peft
import torch
import transformers

LENGTH, TEST_ROWS = 12, 16


def base_model():
    torch.manual_seed(0)
    return transformers.LlamaForCausalLM(transformers.LlamaConfig(
        vocab_size=32, hidden_size=16, intermediate_size=16, num_hidden_layers=1,
        num_attention_heads=2))


def texts(node):
    """The training and test rows. Each site has its own number of them, and its own stride."""
    rows = [(torch.arange(LENGTH) * (node + 1) + row) % 32 for row in range(150 + 90 * node)]
    examples = [{"input_ids": row, "labels": row} for row in rows]
    return examples[TEST_ROWS:], examples[:TEST_ROWS]


class StepLog(transformers.TrainerCallback):
    def on_optimizer_step(self, args, state, control, model, optimizer, **_):
        if all(one.grad is None for one in model.parameters()):
            return  # the budget is spent
        number = sys.modules["starling._script.session"].Session.last_round
        with open("steps", "a") as log:
            print(number, optimizer.param_groups[0]["lr"], file=log)
        if number == int(os.environ["HANG_IN_ROUND"]):
            pathlib.Path("hangs").touch()
            threading.Event().wait()


if __name__ == "__main__":
    import starling  # the test takes the model and the texts from here, without the package

    place = starling.this_node()
    train, test = texts(place.number)
    trainer = transformers.Trainer(
        peft.get_peft_model(base_model(), peft.LoraConfig(task_type="CAUSAL_LM", r=2)),
        transformers.TrainingArguments(
            "output", learning_rate=place.config["rate"], lr_scheduler_type="constant",
            use_cpu=True, report_to="none", save_strategy="no", disable_tqdm=True),
        train_dataset=train, eval_dataset=test, callbacks=[StepLog()])
    starling.attach(trainer)
    trainer.train()
