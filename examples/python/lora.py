"""Three hosts fine-tune distilgpt2 with LoRA. One sends poisoned updates; the median outvotes it.

Needs torch, transformers and peft. Run: python lora.py [--rule mean] [--output FOLDER]
"""
import argparse
import itertools
import json
import pathlib
import random
import shutil
import subprocess
import sys
from typing import Any

import starling

MODEL = "distilbert/distilgpt2"
HOSTS = ("ant", "bee", "cat")  # the last one is the adversary


def field_notes(node):
    """Returns a host's own sentences, for training and held out. No two hosts share one."""
    birds = ("heron", "robin", "swift", "crow", "gull", "owl")
    places = ("river", "barn", "bridge", "orchard", "tower", "marsh")
    notes = [f"Sighting: {count} {bird}s near the {place}, flying {direction}."
             for count, bird, place, direction
             in itertools.product(range(2, 8), birds, places, ("north", "south", "east", "west"))]
    random.Random(0).shuffle(notes)
    own = notes[node::len(HOSTS)]
    return own[:12], own[-12:]


def run_host(name, output):
    import peft
    import torch
    import transformers
    from starling.pytorch import Member

    torch.manual_seed(0)
    torch.set_num_threads(max(1, torch.get_num_threads() // len(HOSTS)))  # they share a machine
    transformers.logging.set_verbosity_error()
    transformers.logging.disable_progress_bar()
    tokenizer = transformers.AutoTokenizer.from_pretrained(MODEL)
    tokenizer.pad_token = tokenizer.eos_token
    model = peft.get_peft_model(
        transformers.AutoModelForCausalLM.from_pretrained(MODEL),
        peft.LoraConfig(task_type="CAUSAL_LM", r=4, target_modules=["c_attn"], fan_in_fan_out=True))
    adapters = [one for one in model.parameters() if one.requires_grad]
    collate = transformers.DataCollatorForLanguageModeling(tokenizer, mlm=False)
    parts: list[Any] = [list(map(tokenizer, notes)) for notes in field_notes(HOSTS.index(name))]
    train, test = (torch.utils.data.DataLoader(part, batch_size=4, collate_fn=collate)
                   for part in parts)
    member = Member(model, torch.optim.AdamW(adapters, lr=0.01), train, test)
    before, _, _ = member.evaluate(member.get_parameters({}), {})

    folder = output / "hosts" / name
    result = starling.Swarm(folder / "swarm.yaml").train(
        member, host=name, key=folder / "node.key", progress=None if name == HOSTS[0] else False)
    if name != HOSTS[-1]:
        model.load_state_dict(result.state_dict())
        model.save_pretrained(output / name)  # the adapters alone
        print(f"{name}: held-out loss {before:.2f} -> {result.loss:.2f}; "
              f"sent {result.figures['bytes_sent']:,} bytes; "
              f"adapters {sum(one.nbytes for one in adapters):,} bytes, "
              f"model {sum(one.nbytes for one in model.parameters()):,} bytes", flush=True)


def run_all(arguments):
    """Makes keys for the hosts, and starts a process for each."""
    arguments.output.mkdir(parents=True, exist_ok=True)
    (arguments.output / "swarm.yaml").write_text(json.dumps({
        "swarm": {"name": "lora", "nodes": len(HOSTS)},
        "topology": {"kind": "mesh"},
        "rounds": {"max": 5},
        "aggregation": {"rule": arguments.rule},
        "adversaries": {"count": 1, "attack": "sign_flip", "scale": 10},
        "hosts": {"start_within": "10min",  # the first run downloads the model
                  "list": [{"name": name, "address": f"127.0.0.1:{port}", "nodes": 1}
                           for name, port in zip(HOSTS, arguments.ports)]}}, indent=2))
    program = ["starling"] if shutil.which("starling") else [sys.executable, "-m", "starling"]
    subprocess.run([*program, "provision", "swarm.yaml"], cwd=arguments.output, check=True,
                   stdout=subprocess.DEVNULL)
    hosts = [subprocess.Popen([sys.executable, __file__, "--host", name,
                               "--output", arguments.output]) for name in HOSTS]
    sys.exit(any([host.wait() for host in hosts]))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rule", default="median", help="the aggregation rule")
    parser.add_argument("--output", type=pathlib.Path, default="lora", help="for keys and adapters")
    parser.add_argument("--ports", type=int, nargs=3, default=[7601, 7602, 7603])
    parser.add_argument("--host", choices=HOSTS, help="run only this host, which has its keys")
    given = parser.parse_args()
    if given.host:
        run_host(given.host, given.output)
    else:
        run_all(given)
