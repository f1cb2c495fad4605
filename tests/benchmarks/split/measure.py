#!/usr/bin/env python3
"""Pretrained models in stages, on host processes with signatures and TLS.

Usage: PYTHON measure.py PROGRAM CASE FOLDER, where PYTHON has starling, transformers and peft
  lora     SmolLM2-360M in two PyTorch stages, beside torch.distributed.pipelining on gloo
  medium   gpt2-medium with AdamW on five hosts of 4 GiB, of which one is killed and returns
FOLDER holds the downloaded model.
"""
import contextlib
import importlib
import os
import pathlib
import re
import runpy
import statistics
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "examples"
sys.path.insert(0, str(HERE.parents[1] / "integration"))
hosts = importlib.import_module("hosts")
hosts.BLAS_KERNEL, hosts.SECONDS_MAX = {}, 1800
STEPS, BATCH = 5, 8


def make_fleet(count, swarm, inside):
    addresses = [f"localhost:{port}" for port in hosts.free_ports(count)]
    fleet = hosts.Fleet(program, ".", addresses, nodes_each=1, inside=inside)
    cleanup.callback(fleet.close)
    fleet.write(f"swarm: {{nodes: {count}}}\nsplit: {{parts: {count}}}\n{swarm}hosts:\n")
    authority = hosts.Authority(".", "ca")
    for name in fleet.names:
        fleet.flags[name] = ["--report", name, *authority.vouch(name)]
    return fleet


def finish(fleet):
    for name, status in fleet.wait().items():
        assert status == 0, fleet.log(name)


def note_peaks(pid, peaks):
    with contextlib.suppress(OSError, TypeError):  # it has just ended
        folder = pathlib.Path(f"/proc/{pid}")
        peaks[pid] = int(re.search(r"VmHWM:\s*(\d+)", (folder / "status").read_text())[1])
        for children in folder.glob("task/*/children"):
            for child in children.read_text().split():
                note_peaks(child, peaks)


def peak_mebibytes(processes):
    """Waits for them. Each one's figure includes its children."""
    peaks = {one: {} for one in processes}
    while None in [one.poll() for one in peaks]:
        for one, own in peaks.items():
            note_peaks(one.pid, own)
        time.sleep(0.5)
    return [sum(own.values()) >> 10 for own in peaks.values()]


def lora():
    def on_core(number):
        return ["taskset", "-c", str(number), "env", f"STARLING_INTERPRETER={sys.executable}"]

    fleet = make_fleet(2, f"""script:
  file: {EXAMPLES}/split/lora_stage.py
  config: [model={model}]
rounds: {{max: {STEPS}}}
strategy: {{batch: {BATCH}, micro_batches: {BATCH}, local_steps: 1}}
evaluation: {{every: 0, samples: 1}}
""", on_core)
    fleet.start(more=["--data", "book.txt"])
    peaks = peak_mebibytes(fleet.running.values())
    finish(fleet)
    stage, = fleet.result("a")["stages"]
    assert stage["micro_batches"] == STEPS * BATCH
    seconds = [one["seconds"] for one in fleet.result("a")["per_round"][1:-1]]
    print(f"Starling: {statistics.median(seconds):.2f} s per step, {peaks} MiB; the output layer "
          f"is with {stage['blocks']} blocks", flush=True)
    ranks = [subprocess.Popen([*on_core(rank), sys.executable, HERE / "gloo_pipeline.py", model,
                               *map(str, (rank, stage["blocks"], STEPS - 1, BATCH))])
             for rank in range(2)]
    print(f"gloo: {peak_mebibytes(ranks)} MiB")


def medium():
    limited = ["prlimit", f"--data={4 << 30}"]
    fleet = make_fleet(5, f"""model: {{kind: pretrained, folder: {model}}}
rounds: {{max: 4}}
strategy: {{kind: adamw, learning_rate: 0.00003, batch: 5, micro_batches: 5, local_steps: 1}}
data: {{kind: text, path: book.txt, length: 64}}
evaluation: {{samples: 4}}
""", lambda _: limited)
    alone = subprocess.run([*limited, program, "run", "swarm.yaml", "--set=swarm.nodes=1",
                            "--set=split.parts=1", "--set=topology.kind=mesh",
                            "--set=hosts.list=[]"], check=False)
    assert alone.returncode == 2
    for name in fleet.names:
        fleet.flags[name] += ["--set=checkpoint.every=2", f"--set=checkpoint.path={name}.saved"]
    fleet.start()
    assert fleet.wait_for_round("c", 3), fleet.log("c")
    fleet.kill("c")
    fleet.start("c", more=["--resume=c.saved"])
    finish(fleet)
    print(fleet.log("a"), [fleet.result(name)["peak_rss_bytes"] >> 20 for name in fleet.names],
          "MiB", flush=True)
    subprocess.run([*limited, program, "export", *fleet.names, "--format=transformers", "-o",
                    "tuned"], check=True)
    held_out_loss = runpy.run_path(f"{EXAMPLES}/gpt2/held_out_loss.py")["held_out_loss"]
    before, after = held_out_loss(model), held_out_loss("tuned")
    print(f"held-out loss in transformers: {before:.3f} before, {after:.3f} after")
    assert after < before


if __name__ == "__main__":
    program, model = os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[3])
    with contextlib.ExitStack() as cleanup:
        os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory()))
        texts = b"".join(one.read_bytes() for one in sorted(EXAMPLES.glob("gpt2/texts/???.txt")))
        pathlib.Path("book.txt").write_bytes(texts * (3 if sys.argv[2] == "lora" else 1))
        {"lora": lora, "medium": medium}[sys.argv[2]]()
