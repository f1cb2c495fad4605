"""What clients and programs share with native models where updates are exchanged."""
import json
import random
import sys

import numpy as np
import pytest
import starling
from members import Counter, client_with, run_hosts

SECRET = {"epsilon": 1e4, "unit": "member", "noise_multiplier": 0.05, "danger_seeded_noise": True}


def star(nodes=4, **sections):
    return starling.Swarm(nodes=nodes, topology={"kind": "star"}, **sections)


class Site(starling.NumPyClient):
    """Adds its number plus 1 to both arrays in each round."""

    def __init__(self, node):
        self.step = node + 1

    def get_parameters(self, config):
        return {"bn.scale": np.zeros(1), "w": np.zeros(2)}

    def fit(self, parameters, config):
        return {name: one + self.step for name, one in parameters.items()}, 1, {}

    def evaluate(self, parameters, config):
        return parameters["bn.scale"][0], 5, {}


def program(tmp_path, layout):
    (tmp_path / "site.py").write_text(f"""
import array, json, sys
for line in sys.stdin.buffer:
    asked = json.loads(line)
    model = array.array("f", sys.stdin.buffer.read(4 * asked.get("parameters", 0)))
    if asked["do"] == "begin":
        step = asked["node"] + 1
        reply, model = dict(parameters=3, layout={layout!r}), [step - 1] * 3
    elif asked["do"] == "learn":
        reply, model = dict(parameters=3, examples=1), [one + step for one in model]
    else:
        reply, model = dict(loss=model[0]), []
    sys.stdout.buffer.write(json.dumps(reply).encode() + b"\\n" + array.array("f", model).tobytes())
    sys.stdout.flush()
""")
    return {"kind": "process", "command": [sys.executable, "-I", tmp_path / "site.py"]}


def test_personal_layers_stay_with_their_node_across_a_checkpoint(tmp_path):
    swarm = star(strategy={"personal": ["bn"]}, checkpoint={"every": 1, "path": tmp_path / "state"})
    swarm.train(Site, rounds=1)
    with pytest.warns(UserWarning, match="save_state"):
        result = swarm.train(Site, rounds=2, resume=tmp_path / "state", report=tmp_path / "out")
    assert result.arrays()["bn.scale"] == 0 and result.loss == 5
    for node in range(4):
        own = result.personal[node]
        assert own.arrays()["bn.scale"] == own.loss == 2 * (node + 1) and own.arrays()["w"][0] == 5
    again = star(1).train(Site, rounds=1, start_from=tmp_path / "out/personal-3.safetensors")
    assert again.arrays()["bn.scale"] == 9
    star().train(Site, rounds=1, report=tmp_path / "out")
    assert {one.parent.name for one in tmp_path.glob("*/personal-*")} == {"out.1"}
    with star(strategy={"personal": ["bn"]}).start(Site, rounds=2) as running:
        running.wait()
        assert running.model()[1][1].tolist() == [5, 5]


def test_hosts_keep_personal_layers_and_compress(tmp_path):
    def train(name, _, as_host):
        return starling.Swarm(tmp_path / "swarm.yaml", strategy={"personal": ["bn"]},
                              exchange={"compression": "int8"}, evaluation={"alone": True}
                              ).train(Site, **as_host)

    root, *sites = (one.result() for one in run_hosts(tmp_path, train, (0, 1, 1), "star"))
    assert root.arrays()["w"] == pytest.approx([3, 3], abs=0.05) and not root.personal
    for node, site in enumerate(sites):
        assert list(site.personal) == [node]
        assert site.loss == site.figures["site_figures"][0]["alone_loss"] == 2 * (node + 1)


def test_a_ring_of_hosts_ends_with_the_model_of_one_process(tmp_path):
    def train(name, _, as_host):
        return starling.Swarm(tmp_path / "swarm.yaml"
                              ).train(Site, report=tmp_path / f"{name}.out", **as_host)

    results = [one.result() for one in run_hosts(tmp_path, train, (1, 3, 1), "ring")]
    alone = starling.Swarm(tmp_path / "swarm.yaml").train(Site)
    assert alone.swarm_model.arrays()["w"].tolist() == alone.arrays()["w"].tolist()
    own_models = [one.host_model or one for one in results]  # none if it equals the swarm's
    assert len({one.arrays()["w"].tobytes() for one in own_models}) == 3
    for result in results:
        assert result.swarm_model.arrays()["w"].tolist() == alone.arrays()["w"].tolist()
        assert result.arrays()["w"].tolist() == alone.arrays()["w"].tolist()
        assert result.loss == result.swarm_model.loss == pytest.approx(alone.loss)
    results[0].save(tmp_path / "saved")
    assert [file.read_bytes() for file in tmp_path.glob("*.out/model.safetensors")
            ] == [(tmp_path / "saved").read_bytes()] * 3
    loaded = {starling.load(folder).arrays()["w"].tobytes() for folder in tmp_path.glob("*.out")}
    assert len(loaded) == 1


@pytest.mark.parametrize("client, message", [(Counter, "needs names"), (Site, "no parameters")])
def test_personal_layers_must_exist(client, message):
    with pytest.raises(ValueError, match=message):
        star(strategy={"personal": ["head"]}).train(client, rounds=1)


def test_programs_get_personal_layers_compression_and_private_secure_sums(tmp_path):
    strategy = program(tmp_path, [{"name": "bn", "size": 1}, {"name": "w", "size": 2}])
    result = star(strategy={**strategy, "personal": ["bn"]},
                  exchange={"compression": "int8"}).train(rounds=2)
    assert result.personal[3].parameters[0] == pytest.approx([8, 5, 5], abs=0.05)
    result = star(strategy=strategy, privacy=SECRET,
                  secure_aggregation={"enabled": True}).train(rounds=1)
    assert result.parameters[0] == pytest.approx([3 ** -0.5] * 3, abs=0.05)


@pytest.mark.parametrize("layout", [3, [], [1], [{"name": "w"}], [{"name": "w", "size": 2}],
                                    [{"name": "w", "size": 2**64 - 1}, {"name": "b", "size": 4}]])
def test_a_wrong_layout_is_explained(tmp_path, layout):
    with pytest.raises(RuntimeError, match="add up to 3"):
        star(strategy={**program(tmp_path, layout), "personal": ["w"]}).train(rounds=1)


def test_compression_feeds_errors_back_and_leaves_running_statistics_exact():
    target = np.random.default_rng(0).normal(size=20_000)
    client = client_with(
        get_parameters=lambda *_: {"w": 0 * target, "bn.running_var": np.ones(4)},
        fit=lambda _, old, config: ({"w": old["w"] + target * (config["round"] == 1),
                                     "bn.running_var": old["bn.running_var"] * 0.8}, 1, {}))
    plain, packed = (star(exchange={"compression": chain}).train(client, rounds=60)
                     for chain in ("none", "top_k:0.05+int4"))
    assert packed.arrays()["w"] == pytest.approx(target, abs=0.02)
    assert packed.arrays()["bn.running_var"] == pytest.approx(0.8 ** 60, rel=1e-4)
    assert packed.figures["bytes_sent"] < 0.07 * plain.figures["bytes_sent"]


def test_members_clip_before_masking_and_the_root_adds_the_noise():
    client = client_with(get_parameters=lambda *_: [np.zeros(10_000)],
                         fit=lambda _, old, config: ([old[0] + 1e6], 1, {}))
    result = star(8, privacy=SECRET, secure_aggregation={"enabled": True}).train(client, rounds=1)
    assert result.parameters[0].mean() == pytest.approx(1 / 100, rel=0.03)
    assert result.parameters[0].std() == pytest.approx(0.05 / 8, rel=0.03)
    assert "root is trusted" in result.figures["secure_aggregation"]["protection"]


def test_a_failed_client_is_a_missing_update_within_the_quorum():
    def failing(nodes):
        return client_with(fit=lambda self, old, config: (
            [old[0] + 1], 1 // (self.node not in nodes or config["round"] != 2), {}))

    swarm = star(rounds={"max": 3, "quorum": 0.75})
    with pytest.warns(UserWarning, match="(?s)node 1.*Traceback.*ZeroDivisionError"):
        assert swarm.train(failing({1}), virtual_time=True).parameters[0] == 3
    with pytest.warns(UserWarning), pytest.raises(ZeroDivisionError):
        swarm.train(failing({1, 2}), virtual_time=True)
    gossip = starling.Swarm(nodes=4, rounds={"max": 3, "quorum": 0.75}, evaluation={"alone": True})
    with pytest.warns(UserWarning, match="evaluation.alone lacks"):
        result = gossip.train(failing({1}), virtual_time=True)
    assert result.figures["seconds"] < 1 and result.figures["site_figures"][1]["alone_loss"] is None


def test_each_client_has_its_own_random_state():
    def draws():
        seen = []

        def fit(self, old, config):
            if self.node == 0:
                random.seed(1)
                np.random.seed(1)
            else:
                seen.extend([random.random(), np.random.rand()])
            return old, 1, {}

        star(3).train(client_with(fit=fit), rounds=3, threads=1)
        return {*seen, random.random()}

    runs = []
    for _ in range(2):
        random.seed(0)
        np.random.seed(0)
        runs.append(draws())
    assert runs[0] == runs[1] and len(runs[0] | draws()) == 26


def test_a_rule_in_python_gets_the_changes():
    def trimmed(updates, weights, byzantine):
        assert updates[:, 0].tolist() == [1, 2, 3, 4] and len(weights) == 4
        return updates[:-byzantine].mean(0)

    result = star(aggregation={"rule": trimmed, "byzantine": 1}).train(Site, rounds=2)
    assert result.arrays()["w"][0] == 4 and "trimmed" in result.figures["rule"]
    for wrong, message in (lambda *_: 1, "shape"), (lambda rows, *_: rows[0] * np.inf, "finite"):
        with pytest.raises(ValueError, match=message):
            star(aggregation={"rule": wrong}).train(Site, rounds=1)


def test_the_report_compares_each_site_with_its_training_alone(tmp_path):
    swarm = star(2, evaluation={"alone": True})
    swarm.train(Site, rounds=2, report=tmp_path)
    sites = json.loads((tmp_path / "run.json").read_text())["site_figures"]
    assert [(one["loss"], one["alone_loss"]) for one in sites] == [(3, 2), (3, 4)]
    assert "Loss at each site" in (tmp_path / "report.html").read_text()
    with pytest.raises(ValueError, match="untrained client"):
        swarm.train([Site(0), Site(1)])
    assert "site_figures" not in star(privacy=SECRET).train(Site, rounds=1).figures
    with pytest.raises(ValueError, match="outside the budget"):
        star(privacy=SECRET, evaluation={"alone": True}).train(Site)


def test_one_native_node_does_as_well_alone():
    result = star(1, evaluation={"alone": True}, data={"samples": 200}).train(rounds=2)
    site, = result.figures["site_figures"]
    assert site["alone_loss"] == pytest.approx(site["loss"])


def test_devices_are_assigned_in_turn():
    seen = {}
    client = client_with(fit=lambda self, old, config: (
        old, 1, seen.update({self.node: config["device"]})))
    star(3).train(client, rounds=1, devices="cuda:0,cuda:1")
    assert seen == {0: "cuda:0", 1: "cuda:1", 2: "cuda:0"}
    with pytest.raises(ValueError, match="accepted: cpu"):
        star().train(client, devices=["gpu"])
