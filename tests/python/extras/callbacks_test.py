"""TensorBoard, MLflow and a Jupyter kernel: what they store or show is read back."""
import math
import shutil
import sys

import mlflow
import numpy as np
import pytest
from jupyter_client.manager import KernelManager
from tensorboard.backend.event_processing.event_accumulator import EventAccumulator

import starling
from starling.callbacks import MLflow, TensorBoard

pytestmark = pytest.mark.filterwarnings("error::UserWarning")


class Counter(starling.NumPyClient):
    def __init__(self, node):
        self.node = node

    def get_parameters(self, config):
        return [np.zeros(1)]

    def fit(self, parameters, config):
        return [parameters[0] + 1], 1, {}

    def evaluate(self, parameters, config):
        return 1 / float(parameters[0][0]), 1, {"auc": float(parameters[0][0]) / 4}


class Failing(Counter):
    def fit(self, parameters, config):
        if config["round"] == 3:
            raise OSError("the disk is gone")
        return super().fit(parameters, config)


def train(callback, client=Counter):
    return starling.Swarm(nodes=2, topology={"kind": "mesh"}).train(
        client, rounds=3, virtual_time=True, callbacks=[callback])


def follow(callback, figures):
    callback.on_start({"rounds": 1})
    callback.on_round({"round": 1, **figures})
    callback.on_end(None)


def scalars(folder):
    events = EventAccumulator(str(folder)).Reload()
    return {tag: [(one.step, one.value) for one in events.Scalars(tag)]
            for tag in events.Tags()["scalars"]}


@pytest.fixture
def store(tmp_path, monkeypatch):
    monkeypatch.setenv("MLFLOW_ALLOW_FILE_STORE", "true")
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    return mlflow.MlflowClient()


def test_tensorboard_has_each_round_and_no_invented_accuracy(tmp_path):
    train(TensorBoard(tmp_path / "new" / "logs"))
    found = scalars(tmp_path / "new" / "logs")
    assert found["auc_mean"] == [(1, 0.25), (2, 0.5), (3, 0.75)]
    assert [value for _, value in found["loss"]] == pytest.approx([1, 1 / 2, 1 / 3])
    assert "accuracy" not in found


def test_tensorboard_keeps_the_rounds_before_a_failure(tmp_path):
    with pytest.raises(OSError, match="disk"):
        train(TensorBoard(tmp_path), Failing)
    assert scalars(tmp_path)["auc_mean"][0] == (1, 0.25)


NAMES = ["F1 (macro) %", "F1 _macro_ _", "../up", "/root", "a//b", ".", "", "top", "top/5", "val/x",
         "val", "größe", "line\nbreak", "x" * 300, "é" * 300]


def test_tensorboard_takes_any_name(tmp_path):
    follow(TensorBoard(tmp_path), {**dict.fromkeys(NAMES, 1.0), "far": math.inf})
    assert scalars(tmp_path) == {**dict.fromkeys(NAMES, [(1, 1.0)]), "far": [(1, math.inf)]}


def test_mlflow_has_each_round_the_settings_and_the_outcome(store):
    callback = MLflow("leaves", run_name="first", tracking_uri=store.tracking_uri)
    train(callback)
    run = store.get_run(callback.run_id)
    assert (run.info.status, run.info.run_name) == ("FINISHED", "first")
    assert store.get_experiment(run.info.experiment_id).name == "leaves"
    assert run.data.params["nodes"] == "2" and "accuracy" not in run.data.metrics
    history = store.get_metric_history(callback.run_id, "auc_mean")
    assert [(one.step, one.value) for one in history] == [(1, 0.25), (2, 0.5), (3, 0.75)]
    with pytest.raises(OSError, match="disk"):
        train(callback, Failing)
    assert store.get_run(callback.run_id).info.status == "FAILED"


def test_mlflow_uses_the_current_experiment_and_leaves_an_active_run_open(store, monkeypatch):
    experiment = store.create_experiment("current")
    monkeypatch.setenv("MLFLOW_EXPERIMENT_NAME", "current")
    callback = MLflow()
    train(callback)
    info = store.get_run(callback.run_id).info
    assert (info.experiment_id, info.status, mlflow.active_run()) == (experiment, "FINISHED", None)
    with mlflow.start_run() as active:
        mlflow.log_param("nodes", "mine")
        train(callback)
        run = store.get_run(active.info.run_id)
    assert (run.info.status, run.data.metrics["auc_mean"]) == ("RUNNING", 0.75)


def test_mlflow_renames_what_it_cannot_store_and_loses_no_metric(store):
    callback = MLflow()
    with pytest.warns(UserWarning, match="MLflow logs the metric"):
        follow(callback, {name: float(i) for i, name in enumerate(NAMES)})
    stored = store.get_run(callback.run_id).data.metrics
    assert sorted(stored.values()) == list(range(len(NAMES)))
    assert stored["val/x"] == NAMES.index("val/x") and stored["größe"] == NAMES.index("größe")


def test_a_failing_mlflow_store_ends_no_run(store, tmp_path):
    callback = MLflow()
    callback.on_start({})
    shutil.rmtree(tmp_path / "mlruns")
    callback.on_round({"round": 1, "loss": 1.0})
    with pytest.warns(UserWarning, match="incomplete"):
        callback.on_end(None)


def test_a_missing_package_is_named(monkeypatch):
    monkeypatch.setitem(sys.modules, "mlflow", None)
    with pytest.raises(ImportError, match="pip install mlflow"):
        MLflow()


def test_a_notebook_cell_has_one_bar_that_is_updated(tmp_path):
    kernel = KernelManager(transport="ipc", ip=str(tmp_path / "kernel"))
    kernel.start_kernel()
    client, messages = kernel.client(), []
    try:
        client.start_channels()
        client.wait_for_ready(timeout=300)
        reply = client.execute_interactive(
            "import starling\n"
            "_ = starling.Swarm(nodes=2, data={'samples': 50}).train(rounds=3)",
            output_hook=messages.append, timeout=300)
    finally:
        client.stop_channels()
        kernel.shutdown_kernel(now=True)
    assert reply["content"]["status"] == "ok"
    outputs = [one for one in messages if one["msg_type"] not in ("status", "execute_input")]
    assert [one["msg_type"] for one in outputs] == (
        ["display_data"] + ["update_display_data"] * (len(outputs) - 1))
    assert len({one["content"]["transient"]["display_id"] for one in outputs}) == 1
    shown = [one["content"]["data"]["text/html"] for one in outputs]
    assert "round 1/3" in shown[1]  # drawn on a thread of the runtime
    assert '<progress value="1.0000"' in shown[-1] and "accuracy" in shown[-1]
