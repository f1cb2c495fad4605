"""Shuffles with PyTorch's global generator, which it seeds for each node and round."""
import torch
from flwr.app import ArrayRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp

from torch_app import task

app = ClientApp()


def model_and_loaders(message, context):
    net = task.Net()
    net.load_state_dict(message.content["arrays"].to_torch_state_dict())
    return net, *task.load_data(context.node_config["partition-id"],
                                context.run_config["batch-size"])


@app.train()
def train(message, context):
    net, loader, _ = model_and_loaders(message, context)
    config = message.content["config"]
    torch.manual_seed(1000 * config["server-round"] + context.node_config["partition-id"])
    loss = task.train(net, loader, context.run_config["local-epochs"], config["lr"])
    metrics = MetricRecord({"train_loss": loss, "num-examples": len(loader.dataset)})
    return Message(RecordDict({"arrays": ArrayRecord(net.state_dict()), "metrics": metrics}),
                   reply_to=message)


@app.evaluate()
def evaluate(message, context):
    net, _, loader = model_and_loaders(message, context)
    loss, accuracy = task.measure(net, loader)
    metrics = {"eval_loss": loss, "eval_acc": accuracy, "num-examples": len(loader.dataset)}
    return Message(RecordDict({"metrics": MetricRecord(metrics)}), reply_to=message)
