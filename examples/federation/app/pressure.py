"""A Flower app that predicts blood pressure from age. A site gives its table as `data-path`."""
import numpy as np
from flwr.app import ArrayRecord, Context, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import Grid, ServerApp
from flwr.serverapp.strategy import FedAvg

client = ClientApp()
server = ServerApp()


@client.train()
def train(message: Message, context: Context) -> Message:
    table = np.genfromtxt(str(context.node_config["data-path"]), delimiter=",", names=True)
    inputs = np.column_stack([np.ones(len(table)), (table["age"] - 55) / 15])
    weights, = message.content.array_records["arrays"].to_numpy_ndarrays()
    weights = weights - 0.5 * (inputs @ weights - table["pressure"]) @ inputs / len(table)
    return Message(RecordDict({"arrays": ArrayRecord([weights]),
                               "metrics": MetricRecord({"num-examples": len(table)})}),
                   reply_to=message)


@server.main()
def main(grid: Grid, context: Context) -> None:
    result = FedAvg(fraction_evaluate=0).start(grid, ArrayRecord([np.zeros(2)]),
                                               num_rounds=int(context.run_config["rounds"]))
    np.savetxt("weights.txt", result.arrays.to_numpy_ndarrays()[0])
