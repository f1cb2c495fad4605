"""A Flower app that writes down when its rounds end and when its clients work."""
import importlib
import json
import time

import numpy as np
from flwr.app import ArrayRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

client = ClientApp()
server = ServerApp()


@client.train()
def train(message, context):
    began, cpu_began = time.monotonic(), time.thread_time()
    arrays, config = message.content["arrays"], context.run_config
    if config["task"] == "cnn":
        arrays = importlib.import_module("cnn_task").train(
            arrays, context.node_config["partition-id"], config["size"])
    else:
        arrays = ArrayRecord([array + 1 for array in arrays.to_numpy_ndarrays()])
    metrics = MetricRecord({"num-examples": 1, "began": began, "ended": time.monotonic(),
                            "cpu": time.thread_time() - cpu_began})
    return Message(RecordDict({"arrays": arrays, "metrics": metrics}), reply_to=message)


@server.main()
def main(grid, context):
    config, rounds = context.run_config, []

    def note_round(contents, _weighted_by):
        """FedAvg calls it when the arrays are aggregated."""
        rounds.append({"ended": time.monotonic(), "server_process_cpu": time.process_time(),
                       "clients": [dict(content["metrics"]) for content in contents]})
        return MetricRecord()

    if config["task"] == "cnn":
        arrays = importlib.import_module("cnn_task").initial_arrays()
    else:
        arrays = ArrayRecord([np.zeros(config["size"], np.float32)])
    strategy = FedAvg(fraction_evaluate=0.0, train_metrics_aggr_fn=note_round)
    result = strategy.start(grid, arrays, config["num-server-rounds"])
    norm = np.linalg.norm(np.concatenate([a.ravel() for a in result.arrays.to_numpy_ndarrays()]))
    with open(config["output"], "w") as file:
        json.dump({"rounds": rounds, "norm": float(norm)}, file)
