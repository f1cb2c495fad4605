"""Adds 1 to each parameter."""
import os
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
    weights, = message.content["arrays"].to_numpy_ndarrays()
    return Message(RecordDict({"arrays": ArrayRecord([weights + 1]),
                               "metrics": MetricRecord({"num-examples": 1})}), reply_to=message)


def note(number, arrays):
    if number > 0:
        assert arrays.to_numpy_ndarrays()[0][0] == number
        with open(os.environ["STAMPS"], "a") as stamps:
            print(time.time(), file=stamps)


@server.main()
def main(grid, context):
    FedAvg(fraction_evaluate=0, min_train_nodes=4).start(
        grid, ArrayRecord([np.zeros(context.run_config["size"], np.float32)]),
        num_rounds=context.run_config["rounds"], evaluate_fn=note)
