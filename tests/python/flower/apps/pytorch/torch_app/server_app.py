"""FedAvg with central evaluation."""
import torch
from flwr.app import ArrayRecord, ConfigRecord, MetricRecord
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

from torch_app import task

app = ServerApp()


def evaluate_centrally(_round, arrays):
    net = task.Net()
    net.load_state_dict(arrays.to_torch_state_dict())
    loss, accuracy = task.measure(net, task.load_data(99, 16)[1])
    return MetricRecord({"loss": loss, "accuracy": accuracy})


@app.main()
def main(grid, context):
    config = context.run_config
    torch.manual_seed(0)
    result = FedAvg(fraction_evaluate=config["fraction-evaluate"]).start(
        grid=grid, initial_arrays=ArrayRecord(task.Net().state_dict()),
        train_config=ConfigRecord({"lr": config["learning-rate"]}),
        num_rounds=config["num-server-rounds"], evaluate_fn=evaluate_centrally)
    torch.save(result.arrays.to_torch_state_dict(), config["model-file"])
