"""Swarms whose measured peak memory is compared with what `starling describe` estimates."""
import json
import os
import pathlib
import subprocess

import hosts

MIB = 1 << 20
# An MLP of 33 MiB. Each case overrides keys of this file.
SWARM = """\
swarm: {nodes: 4}
topology: {kind: mesh}
rounds: {max: 4, deadline: 10min}
model: {kind: mlp, layers: [784, 11000, 10]}
strategy: {kind: sgd, batch: 2, local_steps: 1, learning_rate: 0.001}
data: {kind: digits, samples: 200}
evaluation: {every: 2, samples: 2}
checkpoint: {automatic: false}  # these runs end before the first one by time
"""
STAR = "topology.kind=star"
TEXT = "data.kind=text data.path=book.txt evaluation.samples=1 rounds.max=2"
ALONE = f"{STAR} swarm.nodes=1"
SEARCH = "objective.kind=function objective.dimension=20000 rounds.max=3"
IN_ONE_PROCESS = {
    "one node": "swarm.nodes=1",
    "mesh": "",
    "mesh of 2": "swarm.nodes=2",
    "mesh of 8": "swarm.nodes=8 evaluation.every=0",
    "mesh, always evaluated": "evaluation.every=1",
    "ring": "topology.kind=ring swarm.nodes=6",
    "gossip": "topology.kind=gossip swarm.nodes=6",
    "star": STAR,
    "tree": "topology.kind=hierarchical swarm.nodes=8",
    "sampled": f"{STAR} swarm.nodes=12 rounds.sample=0.25 rounds.max=8",
    "asynchronous star": f"{STAR} rounds.mode=asynchronous rounds.max=12",
    "vote": "coordination.mode=vote",
    "momentum": f"{STAR} strategy.momentum=0.9",
    "adamw": f"{STAR} strategy.kind=adamw",
    "sharded adam": "strategy.kind=adam strategy.sharded=true",
    "fedprox": f"{STAR} strategy.kind=fedprox",
    "scaffold": f"{STAR} strategy.kind=scaffold swarm.nodes=3",
    "ditto": f"{STAR} strategy.ditto=0.1",
    "personal": f"{STAR} strategy.personal=[layers.1]",
    "trainable": "strategy.trainable=[layers.1]",
    "micro-batches": f"{STAR} strategy.micro_batches=2",
    "server adam": f"{STAR} server.kind=adam",
    "diloco": "server.kind=nesterov",
    "shards": "exchange.shards=on server.kind=adam",
    "fragments": "exchange.fragments=4",
    "overlap": f"{STAR} exchange.overlap=true",
    "compression": f"{STAR} exchange.compression=int8",
    "median": "aggregation.rule=median adversaries.count=1",
    "centered clipping": f"{STAR} aggregation.rule=centered_clipping",
    "foolsgold": f"{STAR} aggregation.rule=foolsgold",
    "bucketing": f"{STAR} swarm.nodes=6 aggregation.rule=median aggregation.before=[bucketing]",
    "checkpoints": f"{STAR} swarm.nodes=2 strategy.momentum=0.9 checkpoint.every=2 "
                   "checkpoint.path=checkpoint",
    "data": f"{ALONE} model.kind=softmax data.samples=60000",
    "small models": "topology.kind=gossip swarm.nodes=300 model.layers=[784,64,10] "
                    "data.samples=2000",
    "many nodes": "topology.kind=gossip swarm.nodes=50000 model.kind=softmax data.side=2 "
                  "data.partition.kind=resampled data.partition.examples=2",
    "resnet-8": f"{ALONE} model.kind=resnet-8 strategy.batch=512 data.samples=700 rounds.max=2",
    "transformer": f"{ALONE} {TEXT} model.kind=transformer-tiny strategy.batch=64",
    "bf16": f"{ALONE} {TEXT} model.kind=transformer-tiny strategy.batch=64 model.precision=bf16",
    "recompute": f"{ALONE} {TEXT} model.kind=transformer-tiny strategy.batch=64 "
                 "model.recompute=true",
    "gpt-small": f"{STAR} {TEXT} swarm.nodes=2 model.kind=gpt-small strategy.kind=adamw "
                 "data.length=128",
    "particles": f"{SEARCH} strategy.kind=pso strategy.particles=100",
    "evolution": f"{SEARCH} strategy.kind=differential_evolution strategy.particles=100",
}
LARGE = {  # 8 GiB and a minute
    "gpt-large": f"{ALONE} {TEXT} model.kind=gpt-large strategy.batch=1 data.length=128 "
                 "model.recompute=true strategy.kind=adamw",
}
# The nodes of each host, and the overrides. In a star, the first host is the coordinator.
ON_HOSTS = {
    "hosts, full exchange": ([1, 1, 1], "exchange.shards=off"),
    "hosts, shards": ([1, 1, 1, 1], ""),
    "hosts, robust shards": ([1] * 5, "exchange.shards=on aggregation.rule=trimmed_mean "
                                      "aggregation.byzantine=1 server.kind=nesterov"),
    "hosts of two nodes": ([2, 2, 2], "strategy.kind=adamw"),
    "hosts, ring": ([1, 1, 1, 1], "topology.kind=ring"),
    "hosts, int8": ([1, 1, 1], "hosts.compression=int8"),
    "hosts, star": ([0, 1, 1, 1], STAR),
    "hosts, star of whole updates": ([0, 1, 1, 1], f"{STAR} exchange.shards=off server.kind=adam"),
}


def flags_of(overrides, threads):
    return [f"--threads={threads}", *(f"--set={one}" for one in overrides.split())]


def write_files(folder):
    (folder / "swarm.yaml").write_text(SWARM, encoding="utf-8")
    (folder / "book.txt").write_text("the cat sat on the mat. " * 4000, encoding="utf-8")


def estimate(starling, folder, flags):
    done = subprocess.run([starling, "describe", "swarm.yaml", "--json", *flags], cwd=folder,
                          stdout=subprocess.PIPE, check=True, env=hosts.clean_environment())
    return json.loads(done.stdout)


def peak_of(process):
    """Waits for a process that must succeed, and returns its peak resident bytes."""
    _, status, used = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        raise subprocess.CalledProcessError(process.returncode, process.args)
    return used.ru_maxrss * 1024


def in_one_process(starling, folder, overrides, threads):
    """Returns the estimate and the measured peak."""
    folder, flags = pathlib.Path(folder), flags_of(overrides, threads)
    write_files(folder)
    with subprocess.Popen([starling, "run", "swarm.yaml", "--quiet", *flags], cwd=folder,
                          env=hosts.clean_environment()) as run:
        measured = peak_of(run)
    return estimate(starling, folder, flags)["memory"], measured


def on_hosts(starling, folder, case, threads):
    """Returns the estimate and the measured peak of each host."""
    nodes, overrides = case
    folder, flags = pathlib.Path(folder), flags_of(f"{overrides} swarm.nodes={sum(nodes)}", threads)
    write_files(folder)
    addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(len(nodes))]
    fleet = hosts.Fleet(starling, folder, addresses)
    fleet.nodes = dict(zip(fleet.names, nodes))
    if nodes[0] == 0:
        fleet.roles["a"] = "coordinator"
    fleet.write(SWARM + "hosts:\n  silence_max: 2min\n")
    try:
        fleet.start(more=flags)
        measured = [peak_of(fleet.running[name]) for name in fleet.names]
    finally:
        fleet.close()
    return list(zip(estimate(starling, folder, flags)["hosts"].values(), measured))
