"""One of two ranks of torch.distributed.pipelining, with the work of examples/split/lora_stage.py.

Usage: gloo_pipeline.py FOLDER RANK BLOCKS_OF_RANK_1 STEPS BATCH
"""
import os
import statistics
import sys
import time

import peft
import torch
import transformers
from torch.distributed import pipelining

rank, last_blocks, steps, batch = map(int, sys.argv[2:])


class Half(torch.nn.Module):
    def __init__(self):
        super().__init__()
        # The file is mapped, so the other half is never read.
        whole = transformers.AutoModelForCausalLM.from_pretrained(sys.argv[1], dtype="auto")
        self.body, self.head = whole.model, whole.lm_head if rank else torch.nn.Identity()
        if rank:
            self.body.layers, self.body.embed_tokens = self.body.layers[-last_blocks:], None
        else:
            self.body.layers, self.body.norm = self.body.layers[:-last_blocks], torch.nn.Identity()
        self.float()
        peft.inject_adapter_in_model(peft.LoraConfig(r=8, target_modules=["q_proj", "v_proj"]),
                                     self)

    def forward(self, inputs):
        name = "inputs_embeds" if rank else "input_ids"
        return self.head(self.body(**{name: inputs}, use_cache=False).last_hidden_state)


def loss(outputs, targets):
    return torch.nn.functional.cross_entropy(outputs.flatten(0, 1), targets.flatten())


torch.set_num_threads(1)
torch.manual_seed(0)
torch.distributed.init_process_group("gloo", "file://" + os.path.abspath("store"), rank=rank,
                                     world_size=2)
tokens = torch.randint(1000, (batch, 129))
half = Half().train()
optimizer = torch.optim.AdamW([one for one in half.parameters() if one.requires_grad], lr=1e-3)
schedule = pipelining.Schedule1F1B(pipelining.PipelineStage(half, rank, 2, torch.device("cpu")),
                                   batch, loss)
seconds = []
for _ in range(steps):
    began = time.perf_counter()
    if rank:
        schedule.step(target=tokens[:, 1:].contiguous(), return_outputs=False)
    else:
        schedule.step(tokens[:, :-1].contiguous())
    optimizer.step()
    optimizer.zero_grad()
    seconds.append(time.perf_counter() - began)
if rank == 0:
    print(f"gloo: {statistics.median(seconds[1:]):.2f} s per step")
torch.distributed.destroy_process_group()
