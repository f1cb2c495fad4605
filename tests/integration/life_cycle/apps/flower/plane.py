"""A Flower app. A federation's site names its table in `data-path`."""
import line
from flwr.app import Array, ArrayRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

client, server = ClientApp(), ServerApp()


def record_of(model):
    return ArrayRecord({name: Array(values) for name, values in model.items()})


def model_and_rows(message, context):
    node = context.node_config
    model = {name: array.numpy() for name, array in message.content["arrays"].items()}
    return model, *line.read(node.get("data-path") or line.table_of(node["partition-id"]))


@client.train()
def train(message, context):
    model, rows, _ = model_and_rows(message, context)
    return Message(RecordDict({"arrays": record_of(line.trained(model, rows)),
                               "metrics": MetricRecord({"num-examples": len(rows[0])})}),
                   reply_to=message)


@client.evaluate()
def evaluate(message, context):
    model, _, rows = model_and_rows(message, context)
    figures = MetricRecord({"num-examples": line.TEST_ROWS, "loss": line.loss(model, rows)})
    return Message(RecordDict({"metrics": figures}), reply_to=message)


@server.main()
def main(grid, context):
    FedAvg().start(grid, record_of(line.zeros()), num_rounds=3)
