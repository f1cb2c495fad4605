"""Adds 1 to each parameter."""
import os
import time

import numpy as np
from nvflare.apis.executor import Executor
from nvflare.app_common.abstract.fl_model import FLModel
from nvflare.app_common.utils.fl_model_utils import FLModelUtils
from nvflare.app_common.workflows.model_controller import ModelController


class Client(Executor):
    def execute(self, task_name, shareable, fl_ctx, abort_signal):
        weights = FLModelUtils.from_shareable(shareable).params["w"]
        return FLModelUtils.to_shareable(FLModel(params={"w": weights + 1}))


class Server(ModelController):
    def __init__(self, size, rounds):
        super().__init__(persistor_id="")
        self.size, self.rounds = size, rounds

    def run(self):
        weights = np.zeros(self.size, np.float32)
        for number in range(self.rounds):
            replies = self.send_model_and_wait(
                data=FLModel(params={"w": weights}, current_round=number))
            weights = sum(reply.params["w"] for reply in replies) / 4
            assert weights[0] == number + 1
            with open(os.environ["STAMPS"], "a") as stamps:
                print(time.time(), file=stamps)
