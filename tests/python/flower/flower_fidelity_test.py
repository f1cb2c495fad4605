"""An app gives its own result, with its server or without, or it is rejected."""
import pytest
from flower_apps import averaging_server, final_model, write_app
from starling import Swarm, flower

STAR = Swarm(nodes=3, topology={"kind": "star"})
STEPPING_CLIENT = """
@client.train()
def train(message, context):
    return reply(message, [model(message) + message.content["config"]["lr"]], train_loss=1)
"""


def custom(folder, rate="1", result="arrays"):
    return write_app(folder, STEPPING_CLIENT, f"""
        class Custom(strategy.FedAvg):
            loss = 1

            def configure_train(self, number, arrays, config, grid):
                config["lr"], self.old = {rate}, arrays["0"].numpy()
                return super().configure_train(number, arrays, config, grid)

            def aggregate_train(self, number, replies):
                self.loss = replies[0].content["metrics"]["train_loss"]
                arrays, metrics = super().aggregate_train(number, replies)
                np.save({str(folder / "saved.npy")!r}, self.old)
                return {result}, metrics
        """, averaging_server("Custom(fraction_evaluate=0.0)", "num_rounds=4"))


def test_the_config_of_every_round_is_followed_and_no_file_is_overwritten(tmp_path):
    app = custom(tmp_path, rate="number - 1")
    assert final_model(flower.run(app)) == [6, 6]
    saved = (tmp_path / "saved.npy").read_bytes()
    assert flower.train(app, STAR).parameters[0] == pytest.approx([6, 6])
    assert flower.train(app, STAR, rounds=5).parameters[0] == pytest.approx([10, 10])
    assert (tmp_path / "saved.npy").read_bytes() == saved


@pytest.mark.parametrize("how, message", [
    ({"result": 'ArrayRecord([self.old + arrays["0"].numpy()])'}, "round 2 is not the mean"),
    ({"result": 'arrays if number < 4 else replies[0].content["arrays"]'}, "round 4 is not"),
    ({"rate": "0.1 if self.loss < 0.5 else 1"}, "depends on replies")])
def test_another_algorithm_must_be_asked_for(tmp_path, how, message):
    app = custom(tmp_path, **how)
    with pytest.raises(ValueError, match=message):
        flower.train(app, Swarm(nodes=3, topology={"kind": "star"}, aggregation={"rule": "median"}))
    with pytest.warns(UserWarning, match=message):
        flower.train(app, STAR, replace_strategy=True)


def test_a_loop_of_the_apps_own_is_checked(tmp_path):
    app = write_app(tmp_path, STEPPING_CLIENT, """
        @server.main()
        def main(grid, context):
            w = np.zeros(1)
            for lr in 1, 2, 4:
                content = {"arrays": ArrayRecord([w]), "config": ConfigRecord({"lr": lr})}
                w = np.mean([model(grid.send_and_receive([one])[0])
                             for one in to_all(grid, "train", content)], 0)
        """)
    with pytest.raises(ValueError, match="weighs all nodes equally"):
        flower.train(app, STAR)
    equal = Swarm(nodes=3, topology={"kind": "star"}, aggregation={"weights": {"samples": False}})
    assert flower.train(app, equal).parameters[0] == pytest.approx([7])


def test_a_workflow_gives_its_rounds(tmp_path):
    app = write_app(tmp_path, """
        import flwr.server as old
        from flwr.client import NumPyClient

        class Site(NumPyClient):
            def get_parameters(self, config):
                return [np.zeros(1)]

            def fit(self, parameters, config):
                return [parameters[0] + config["lr"]], 1, {}

        client = ClientApp(lambda context: Site().to_client())

        @server.main()
        def main(grid, context):
            mean = old.strategy.FedAvg(fraction_evaluate=0, on_fit_config_fn=lambda r: {"lr": r})
            old.workflow.DefaultWorkflow()(grid, old.LegacyContext(context, old.ServerConfig(3),
                                                                   mean))
        """)
    assert flower.train(app, STAR).parameters[0] == pytest.approx([6])


def test_arrays_that_replies_lack_are_no_longer_sent(tmp_path):
    app = write_app(tmp_path, """
        @client.train()
        def train(message, context):
            return reply(message, [model(message) + len(message.content["arrays"])])
        """, averaging_server().replace("[np.zeros(2)]", "[np.zeros(2), np.ones(1)]"))
    swarm = Swarm(nodes=3, checkpoint={"every": 1, "path": tmp_path / "state"})
    flower.train(app, swarm, rounds=1)
    resumed = flower.train(app, swarm, resume=tmp_path / "state")
    assert resumed.parameters[0] == pytest.approx(final_model(flower.run(app)))


@pytest.mark.parametrize("threads", [1, 2])
def test_a_client_that_seeds_itself_does_not_seed_the_server(tmp_path, threads):
    app = write_app(tmp_path, """
        client.query()(lambda message, context: np.random.seed(42) or reply(message))

        @server.main()
        def main(grid, context):
            np.random.seed(0)
            for expected in np.random.RandomState(0).rand(3):
                grid.send_and_receive(to_all(grid, "query"))
                context.state[str(np.random.rand() == expected)] = ConfigRecord()
        """)
    assert list(flower.run(app, threads=threads).state) == ["True"]


def test_a_worker_runs_its_clients_on_the_main_thread_with_its_own_gpu(tmp_path, monkeypatch):
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "4,8")
    app = write_app(tmp_path, averaging_server(), """
        @client.train()
        def train(message, context):
            assert threading.current_thread() is threading.main_thread()
            assert context.node_config["device"] == "cuda:0"
            return reply(message, [[float(os.environ["CUDA_VISIBLE_DEVICES"])]])
        """)
    assert final_model(flower.run(app, processes=2, devices="cuda:0,cuda:1")) == [6]
