#!/usr/bin/env python3
"""Thirty boards on one LoRa channel, beside a medium for each: measure.py STARLING"""
import json
import pathlib
import subprocess
import sys
import tempfile

BOARDS, ROUNDS = 30, 12
NETWORK, SOFTMAX = "{kind: mlp, layers: [64, 32, 10]}", "{kind: softmax}"
SWARM = """swarm: {{nodes: {boards}, seed: 7}}
topology: {{kind: {topology}}}
rounds: {{max: {rounds}, deadline: 2min}}
model: {model}
strategy: {{kind: sgd, learning_rate: 0.3, batch: 16, local_steps: 10}}
data: {{kind: digits, side: 8, samples: 3000}}
radio:
  speed: 1000
  shared_medium: {shared}
  agents:
"""
AGENT = "    - {{name: b{}, port: native, link: lora, data_rate: 5, loss: 0.1, drift: 0}}\n"


def measure(topology, model, shared):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        text = SWARM.format(boards=BOARDS, rounds=ROUNDS, topology=topology, model=model,
                            shared=str(shared).lower())
        (folder / "swarm.yaml").write_text(text + "".join(map(AGENT.format, range(BOARDS))))
        subprocess.run([sys.argv[1], "run", folder / "swarm.yaml", "--virtual-time", "--quiet",
                        "--json", folder / "result.json"], check=True, stdout=subprocess.DEVNULL)
        result = json.loads((folder / "result.json").read_text())

    def total(counter):
        return sum(agent.get(counter, 0) for agent in result["agents"].values())

    airtime = total("gateway_airtime_milliseconds") / 1000
    print(f"{topology:13}{model:35}{'shared' if shared else 'separate':9}"
          f"{total('updates')} of {BOARDS * ROUNDS} updates, {100 * result['accuracy']:.1f} %, "
          f"gateway on air for {airtime:.0f} s")


if __name__ == "__main__":
    for case in (("gossip", NETWORK), ("ring", NETWORK), ("hierarchical", NETWORK),
                 ("hierarchical", SOFTMAX)):
        measure(*case, shared=True)
        measure(*case, shared=False)
