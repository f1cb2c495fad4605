"""Apps train without their server."""
import math

import numpy as np
import pytest

from flower_apps import ADDING_CLIENT, LEGACY, averaging_server, write_app
from starling import Swarm, flower


def swarm(kind="mesh", **sections):
    return Swarm(nodes=3, topology={"kind": kind}, **sections)


@pytest.mark.parametrize("kind", ["mesh", "star", "hierarchical"])
def test_the_mean_of_a_swarm_is_the_legacy_servers_average(tmp_path, monkeypatch, kind):
    monkeypatch.chdir(tmp_path)
    result = flower.train(LEGACY, swarm(kind))
    assert not (tmp_path / "line.npz").exists() and len(result.history) == 4
    assert result.history[-1]["mae"] < result.history[0]["mae"]
    flower.run(LEGACY)
    for ours, theirs in zip(result.parameters, np.load("line.npz").values(), strict=True):
        assert ours == pytest.approx(theirs, abs=1e-5)  # a swarm exchanges float32


def test_a_checkpoint_holds_the_state_of_the_contexts(tmp_path):
    path = tmp_path / "checkpoint"
    whole = flower.train(LEGACY, swarm(), virtual_time=True)
    stored = swarm(checkpoint={"every": 1, "path": path})
    flower.train(LEGACY, stored, rounds=2, virtual_time=True)
    resumed = flower.train(LEGACY, stored, resume=path, virtual_time=True)
    assert resumed.parameters[0].tolist() == whole.parameters[0].tolist()


def test_rounds_and_the_first_model_can_be_overridden(tmp_path):
    app = write_app(tmp_path, ADDING_CLIENT, averaging_server())
    flower.train(app, swarm(rounds={"max": 3}), report=tmp_path / "out")
    result = flower.train(app, swarm(), start_from=tmp_path / "out")
    assert result.parameters[0] == pytest.approx([10, 10]) and math.isnan(result.loss)


def test_a_file_that_sets_the_default_number_of_rounds_still_decides(tmp_path):
    app = write_app(tmp_path, ADDING_CLIENT, averaging_server())
    assert len(flower.train(app, Swarm(nodes=1, rounds={"max": 100})).history) == 100


def test_the_server_app_gives_keys_and_configs_and_then_stops(tmp_path, caplog):
    app = write_app(tmp_path, """
        @client.train()
        def train(message, context):
            config, weight = message.content["settings"], context.node_config["partition-id"]
            step = config["lr"] * config["server-round"] * weight
            arrays = ArrayRecord({"w": Array(message.content["net"]["w"].numpy() + step)})
            metrics = MetricRecord({"rows": weight + 1, "train_loss": 0.25, "train_acc": 0.5})
            return Message(RecordDict({"new": arrays, "m": metrics}), reply_to=message)

        @client.evaluate()
        def evaluate(message, context):
            return reply(message, rows=1, eval_loss=message.content["settings"]["loss"],
                         eval_acc=0.75, auc=0.125)

        @server.main()
        def main(grid, context):
            strategy.FedAdam(fraction_train=0.1, min_available_nodes=50, weighted_by_key="rows",
                             arrayrecord_key="net", configrecord_key="settings").start(
                grid, ArrayRecord({"w": Array(np.zeros(1))}), 2, 60, ConfigRecord({"lr": 3}),
                ConfigRecord({"loss": 1.5}), evaluate_fn=lambda *_: 1 / 0)
            raise AssertionError("it would save its model here")
        """)
    with pytest.raises(ValueError, match="not the mean.*server.kind"):
        flower.train(app, swarm())
    result = flower.train(app, swarm(server={"kind": "plain"}))
    assert result.arrays()["w"] == pytest.approx([3 * (1 + 2) * (0 * 1 + 1 * 2 + 2 * 3) / 6])
    expected = dict(loss=1.5, eval_loss=1.5, accuracy=0.75, eval_acc=0.75, auc_mean=0.125,
                    train_loss=0.25, train_acc=0.5)
    assert {name: result.history[-1][name] for name in expected} == pytest.approx(expected)
    assert all(part in caplog.text for part in ("(FedAdam)", "sampling", "central evaluation"))


def test_a_loop_of_the_apps_own_with_queries_and_several_records(tmp_path):
    app = write_app(tmp_path, """
        @client.query()
        def query(message, context):
            return reply(message, size=context.node_config["partition-id"] + 1)

        @client.train("tune")
        def tune(message, context):
            content = message.content
            for name in "body", "head":
                content[name] = ArrayRecord([content[name]["0"].numpy() + content["c"]["step"]])
            content["m"] = MetricRecord({"num-examples": 1})
            return Message(content, reply_to=message)

        @server.main()
        def main(grid, context):
            arrays = {"body": ArrayRecord([np.zeros(1)]), "head": ArrayRecord([np.ones(2)])}
            sizes = {answer.metadata.src_node_id: answer.content["metrics"]["size"]
                     for answer in grid.send_and_receive(to_all(grid, "query"))}
            grid.send_and_receive(
                Message(RecordDict({**arrays, "c": ConfigRecord({"step": size})}), node,
                        "train.tune") for node, size in sizes.items())
            raise AssertionError("it would aggregate here")
        """, config="num-server-rounds = 2")
    with pytest.warns(UserWarning, match="No evaluate function"):
        arrays = flower.train(app, swarm(), replace_strategy=True).arrays()
    assert arrays["body/0"] == pytest.approx([4]) and arrays["head/0"] == pytest.approx([5, 5])


def test_fedprox_needs_an_app_that_takes_mu_and_label_flipping_is_rejected(tmp_path):
    client = """
        @client.train()
        def train(message, context):
            return reply(message, [model(message) + message.content["config"]["proximal-mu"]])
        """
    prox = write_app(tmp_path / "prox", client, averaging_server(
        "strategy.FedProx(fraction_evaluate=0.0, proximal_mu=1.0)"))
    with_mu = swarm(strategy={"kind": "fedprox", "mu": 0.25})
    assert flower.train(prox, swarm()).parameters[0] == pytest.approx([2, 2])
    assert flower.train(prox, with_mu).parameters[0] == pytest.approx([0.5, 0.5])
    plain = write_app(tmp_path / "plain", ADDING_CLIENT, averaging_server())
    with pytest.raises(ValueError, match="fedprox"):
        flower.train(plain, with_mu)
    with pytest.raises(ValueError, match="label_flip"):
        flower.train(plain, swarm(adversaries={"count": 1, "attack": "label_flip"}))


def test_client_side_clipping_applies_and_the_missing_noise_is_named(tmp_path):
    app = write_app(tmp_path, """
        from flwr.clientapp.mod import fixedclipping_mod
        client = ClientApp(mods=[fixedclipping_mod])
        """, ADDING_CLIENT, averaging_server("strategy.DifferentialPrivacyClientSideFixedClipping("
                                             "strategy.FedAvg(fraction_evaluate=0.0), 1, 1, 3)"))
    with pytest.warns(UserWarning, match="NOT differentially private"):
        result = flower.train(app, swarm(), replace_strategy=True)
    assert result.parameters[0] == pytest.approx([2 ** 0.5] * 2)
    with pytest.raises(ValueError, match="NOT differentially private"):
        flower.train(app, swarm())
    private = swarm("star", privacy={"epsilon": 8, "unit": "member"})
    assert flower.train(app, private).figures["privacy"]["steps"] == 2


@pytest.mark.parametrize("metrics, warning", [
    ("a_loss=1, b_loss=2", "a_loss, b_loss could be the loss"), ("accuracy=95", "above 1"),
    ("counts=[1, 2]", "counts is not a single number")])
def test_unclear_metrics_are_not_guessed(tmp_path, metrics, warning):
    app = write_app(tmp_path, ADDING_CLIENT, averaging_server("strategy.FedAvg()"),
                    f"client.evaluate()(lambda message, context: reply(message, {metrics}))")
    with pytest.warns(UserWarning, match=warning):
        result = flower.train(app, swarm())
    assert math.isnan(result.loss) and math.isnan(result.accuracy)


@pytest.mark.parametrize("body, message", [
    ("pass", "sends no train message"),
    ("strategy.FedXgbBagging().start(grid, ArrayRecord([np.zeros(0, np.uint8)]))", "tree models"),
    ("strategy.FedAvg().start(grid, ArrayRecord({'a': Array('', (), 'sparse', b'1')}))", "sparse"),
    ("grid.push_messages(Message(RecordDict({'a': ArrayRecord([np.ones(1) * node])}), node, "
     "'train') for node in grid.get_node_ids())", "different arrays")])
def test_an_app_that_needs_its_server_is_rejected(tmp_path, body, message):
    app = write_app(tmp_path, f"@server.main()\ndef main(grid, context):\n    {body}")
    with pytest.raises(ValueError, match=f"{message}.*run the app as written"):
        flower.train(app, swarm())


@pytest.mark.parametrize("returned, error, message", [
    ("1 / 0", ZeroDivisionError, "division"), ("exit(0)", RuntimeError, "called exit"),
    ("Message(Error(1, 'no data'), reply_to=message)", RuntimeError, "failed in train: no data"),
    ("reply(message, [np.zeros(3)])", ValueError, r"\(3,\) instead of \(2,\)")])
def test_a_failing_client_ends_the_run(tmp_path, returned, error, message):
    app = write_app(tmp_path, averaging_server(),
                    f"client.train()(lambda message, context: {returned})")
    with pytest.raises(error, match=message):
        flower.train(app, swarm())
