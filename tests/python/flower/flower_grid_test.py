"""Apps run as written in one process. An assertion inside a ServerApp fails its test."""
import numpy as np
import pytest

from flower_apps import ADDING_CLIENT, LEGACY, averaging_server, final_model, write_app
from starling import Swarm, flower
from starling.flower.__main__ import main


def test_the_legacy_app_learns_with_the_nodes_of_its_federation(tmp_path, monkeypatch, caplog):
    monkeypatch.chdir(tmp_path)
    flower.run(LEGACY, run_config={"num-server-rounds": 12, "step": 0.6})
    assert np.concatenate(list(np.load("line.npz").values())) == pytest.approx([1, -2, 3, 0.5],
                                                                               abs=0.1)
    assert "received 3 results and 0 failures" in caplog.text


@pytest.mark.parametrize("strategy, expected", [
    ("FedAvg(fraction_evaluate=0.0)", 4), ("FedMedian(fraction_evaluate=0.0)", 4),
    ("FedProx(fraction_evaluate=0.0, proximal_mu=0.1)", 4),
    ("FedAvgM(fraction_evaluate=0.0, server_momentum=0.5)", 5),
    # Each update is clipped to the length 1.
    ("DifferentialPrivacyServerSideFixedClipping(strategy.FedAvg(fraction_evaluate=0.0), 0, 1, 3)",
     2 ** 0.5)])
def test_flowers_strategies_aggregate(tmp_path, strategy, expected):
    app = write_app(tmp_path, ADDING_CLIENT, averaging_server(f"strategy.{strategy}"))
    assert final_model(flower.run(app, nodes=3)) == pytest.approx([expected] * 2)


def test_queries_actions_mods_lifespans_and_contexts(tmp_path):
    app = write_app(tmp_path, """
        events = []

        def mod(message, context, call_next):
            events.append("mod")
            return call_next(message, context)

        @client.lifespan()
        def lifespan(context):
            events.append("enter")
            yield
            events.append("exit")

        @client.query("describe", mods=[mod])
        def describe(message, context):
            seen = context.state.setdefault("seen", MetricRecord({"count": 0}))
            seen["count"] += 1
            assert message.metadata.dst_node_id == context.node_id
            found = {**context.node_config, **context.run_config, **seen}
            return Message(RecordDict({"found": ConfigRecord(found)}), reply_to=message)

        @server.main()
        def main(grid, context):
            for count in 1, 2:
                sent = to_all(grid, "query.describe", group_id="g")
                replies = grid.send_and_receive(sent[::-1])
                for node, (request, answer) in enumerate(zip(sent, replies, strict=True)):
                    assert answer.metadata.reply_to_message_id == request.metadata.message_id
                    assert answer.metadata.src_node_id == request.metadata.dst_node_id
                    assert answer.metadata.group_id == "g"
                    assert answer.content["found"] == {"partition-id": node, "num-partitions": 2,
                                                       "site": "x", "a.b": 5, "count": count}
            assert events == ["enter", "mod", "exit"] * 4
        """, config="a.b = 1")
    flower.run(app, run_config="a.b=5", node_config="site='x'")


def test_a_client_changes_only_its_own_copy_of_a_message(tmp_path):
    flower.run(write_app(tmp_path, """
        shared = MetricRecord()

        @client.query()
        def query(message, context):
            assert message.content["c"]["list"] == [1] and model(message) == 0
            message.content["c"]["list"].append(2)
            message.content["arrays"]["0"].data = b""
            context.run_config["n"] += 1
            shared["node"] = context.node_id
            return Message(RecordDict({"m": shared}), reply_to=message)

        @server.main()
        def main(grid, context):
            sent = to_all(grid, "query", {"c": ConfigRecord({"list": [1]}),
                                          "arrays": ArrayRecord([np.zeros(1)])})
            nodes = [answer.content["m"]["node"] for answer in grid.send_and_receive(sent)]
            assert nodes == grid.get_node_ids() and context.run_config == {"n": 0}
            assert sent[0].content["c"]["list"] == [1] and model(sent[0]) == 0
        """, config="n = 0"), nodes=3)


def test_failures_are_error_replies_and_leave_the_state_as_it_was(tmp_path, caplog):
    flower.run(write_app(tmp_path, """
        @client.query()
        def query(message, context):
            context.state.setdefault("s", MetricRecord({"calls": 0}))["calls"] += 1
            how = message.metadata.group_id
            if how == "raise":
                raise KeyError("lost")
            if how != "none":
                return reply(message, **context.state["s"]) if how == "count" else Message(
                    Error(42, "mine"), reply_to=message)

        @server.main()
        def main(grid, context):
            def ask(how, kind="query"):
                return grid.send_and_receive(to_all(grid, kind, group_id=how))[0]

            assert ask("count").content["metrics"]["calls"] == 1
            assert ask("raise").error == Error(2, "KeyError: 'lost'")
            assert "returned a NoneType" in ask("none").error.reason
            assert "No query function" in ask("", "query.absent").error.reason
            assert ask("count").content["metrics"]["calls"] == 2
            assert ask("error").error == Error(42, "mine")
            assert grid.send_and_receive([Message(RecordDict(), 5, "query")])[0].error.code == 5
        """), nodes=1)
    assert "raise KeyError" in caplog.text and "4 of 6 query messages failed" in caplog.text


def test_replies_are_pulled_by_either_keyword_or_all_at_once(tmp_path):
    flower.run(write_app(tmp_path, """
        import pytest
        client.query()(lambda message, context: reply(message))

        @server.main()
        def main(grid, context):
            def pull(**ids):
                return [one.metadata.reply_to_message_id for one in grid.pull_messages(**ids)]

            a, b, c, d = (grid.push_messages(to_all(grid, "query")) for _ in range(4))
            grid.send_and_receive(to_all(grid, "query"))  # a node answers in order
            with pytest.raises(ValueError, match="not both"):
                pull(message_ids=a, reply_to_message_ids=b)
            assert pull(reply_to_message_ids=[]) == []
            assert pull(reply_to_message_ids=b) == b and pull(message_ids=a) == a
            assert pull() == c + d and pull() == []
        """), nodes=1)


def test_timeouts_ttls_and_pulling(tmp_path):
    flower.run(write_app(tmp_path, """
        release = threading.Event()

        @client.query()
        def query(message, context):
            release.wait()
            calls = context.state.setdefault("s", MetricRecord({"calls": 0}))
            calls["calls"] += 1
            return reply(message, **calls)

        @server.main()
        def main(grid, context):
            [slow] = to_all(grid, "query")
            assert grid.send_and_receive([slow], timeout=0.01) == []
            ids = [slow.metadata.message_id, *grid.push_messages(to_all(grid, "query"))]
            assert grid.pull_messages(ids) == []
            assert grid.send_and_receive(to_all(grid, "query", ttl=0.01))[0].error.code == 3
            release.set()
            # A node answers in order, and has skipped the message that expired.
            assert grid.send_and_receive(to_all(grid, "query"))[0].content["metrics"]["calls"] == 3
            assert [one.content["metrics"]["calls"] for one in grid.pull_messages(ids)] == [1, 2]
            assert [one.error.code for one in grid.pull_messages(ids)] == [3, 3]
        """), nodes=1)


def test_clients_take_turns_unless_there_are_more_threads(tmp_path):
    app = write_app(tmp_path, """
        meeting = threading.Barrier(2)

        @client.query()
        def query(message, context):
            meeting.wait(context.run_config["seconds"])
            return reply(message)

        server.main()(lambda grid, context: grid.send_and_receive(to_all(grid, "query")))
        """, config="seconds = 100")
    flower.run(app, threads=2)
    with pytest.raises(RuntimeError, match="BrokenBarrierError"):
        flower.run(app, run_config="seconds=0.05")


@pytest.mark.parametrize("failing_round", [1, 2])
def test_a_run_in_which_every_client_fails_has_failed(tmp_path, caplog, failing_round):
    app = write_app(tmp_path, averaging_server(), f"""
        @client.train()
        def train(message, context):
            assert message.content["config"]["server-round"] < {failing_round}, "no data"
            return reply(message, [model(message)])
        """)
    assert main([str(app)]) == 1
    assert "every client failed" in caplog.text and "no data" in caplog.text


def test_a_legacy_client_without_fit_fails_the_run(tmp_path):
    app = write_app(tmp_path, """
        from flwr.client import NumPyClient
        from flwr.server import ServerAppComponents
        client = ClientApp(lambda context: NumPyClient().to_client())
        server = ServerApp(server_fn=lambda context: ServerAppComponents())
        """)
    with pytest.raises(RuntimeError, match="every client failed.*does not implement"):
        flower.run(app)


def test_what_the_server_app_raises_is_shown_with_status_1(tmp_path, capsys):
    app = write_app(tmp_path, "server.main()(lambda grid, context: int('x'))")
    assert main([str(app)]) == 1
    assert "small_app.py" in capsys.readouterr().err


def test_secure_aggregation_averages(tmp_path):
    app = write_app(tmp_path, """
        from flwr.client import NumPyClient
        from flwr.client.mod import secaggplus_mod
        from flwr.common import ndarrays_to_parameters
        from flwr.server import LegacyContext
        from flwr.server.strategy import FedAvg
        from flwr.server.workflow import DefaultWorkflow, SecAggPlusWorkflow

        class Client(NumPyClient):
            def __init__(self, context):
                self.step = context.node_config["partition-id"] + 1

            def fit(self, parameters, config):
                return [parameters[0] + self.step], 100, {}

        client = ClientApp(lambda context: Client(context).to_client(), mods=[secaggplus_mod])

        @server.main()
        def main(grid, context):
            start = ndarrays_to_parameters([np.zeros(2)])
            context = LegacyContext(context, strategy=FedAvg(fraction_evaluate=0,
                                                             initial_parameters=start))
            DefaultWorkflow(SecAggPlusWorkflow(3, 2))(grid, context)
            context.state["model"] = context.state["parameters"]
        """)
    # SecAgg+ quantises to 2 ** 22 levels between -8 and 8, after scaling by a tenth.
    assert final_model(flower.run(app, nodes=3)) == pytest.approx([2, 2], abs=1e-3)
    with pytest.raises(ValueError, match="no parameters.*secure aggregation"):
        flower.train(app, Swarm(nodes=3))
