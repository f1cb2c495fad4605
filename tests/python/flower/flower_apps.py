"""Writes small Flower apps, and runs the command."""
import os
import pathlib
import subprocess
import sys
import textwrap

import hosts

HERE = pathlib.Path(__file__).resolve().parent
DIGITS, LEGACY = HERE.parents[2] / "examples/flower", HERE / "apps/legacy"
PROJECT = """\
[project]
name = "small"
version = "1.0"
[tool.flwr.app]
publisher = "tests"
[tool.flwr.app.components]
serverapp = "small_app:server"
clientapp = "small_app:client"
[tool.flwr.app.config]
"""
PRELUDE = """\
import os, threading
import numpy as np
from flwr.app import *
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp, strategy
client, server = ClientApp(), ServerApp()

def reply(message, arrays=None, **metrics):
    records = {"metrics": MetricRecord({"num-examples": 1, **metrics})}
    if arrays is not None:
        records["arrays"] = ArrayRecord([np.asarray(one) for one in arrays])
    return Message(RecordDict(records), reply_to=message)

def model(message):
    return message.content["arrays"].to_numpy_ndarrays()[0]

def to_all(grid, kind, records=None, **options):
    content = RecordDict(records or {})
    return [Message(content, node, kind, **options) for node in grid.get_node_ids()]
"""
# Node n adds n + 1, so three nodes add 2 on average.
ADDING_CLIENT = """
@client.train()
def train(message, context):
    return reply(message, [model(message) + context.node_config["partition-id"] + 1])
"""


def averaging_server(strategy="strategy.FedAvg(fraction_evaluate=0.0)", arguments="num_rounds=2"):
    return f"""
@server.main()
def main(grid, context):
    result = {strategy}.start(grid, ArrayRecord([np.zeros(2)]), {arguments})
    context.state["model"] = result.arrays
    print("model", *(one.tolist() for one in result.arrays.to_numpy_ndarrays()))
"""


def write_app(folder, *code, config=""):
    folder.mkdir(exist_ok=True)
    (folder / "pyproject.toml").write_text(PROJECT + config)
    (folder / "small_app.py").write_text("\n".join([PRELUDE, *map(textwrap.dedent, code)]))
    return folder


def final_model(context):
    return context.state["model"].to_numpy_ndarrays()[0].tolist()


def start_command(*words, cwd=None):
    return subprocess.Popen([sys.executable, "-u", "-m", "starling.flower", *map(str, words)],
                            cwd=cwd, env=hosts.clean_environment(), text=True,
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def finish(process):
    try:
        output, errors = process.communicate(timeout=hosts.SECONDS_MAX)
    finally:
        process.kill()
    return process.returncode, output, errors


def program(*words, cwd):
    return subprocess.run([os.environ["STARLING_PROGRAM"], *words], cwd=cwd, check=True, text=True,
                          capture_output=True, env=hosts.clean_environment()).stdout.strip()
