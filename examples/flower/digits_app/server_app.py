"""Averages the clients' models, and saves the last one."""
import numpy as np
from flwr.app import ArrayRecord, Context
from flwr.serverapp import Grid, ServerApp
from flwr.serverapp.strategy import FedAvg

from digits_app.task import initial_arrays

app = ServerApp()


@app.main()
def main(grid: Grid, context: Context) -> None:
    result = FedAvg().start(grid=grid, initial_arrays=ArrayRecord(initial_arrays()),
                            num_rounds=int(context.run_config["num-server-rounds"]))
    np.savez(str(context.run_config["model-file"]), *result.arrays.to_numpy_ndarrays())
