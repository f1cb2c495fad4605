"""Swarm, train, minimise and join: results, keywords, errors and Ctrl-C."""
import datetime
import os
import pickle
import re
import signal

import numpy as np
import pytest
import starling
from members import SOURCE, Counter, client_with, mesh
from starling._members import settings

from from_flower import Client


def test_a_flower_client_learns_beside_adversaries():
    swarm = mesh(10, adversaries={"count": 2}, aggregation={"rule": "trimmed_mean", "byzantine": 2})
    seen = []
    result = swarm.train(Client, rounds=30, on_round=lambda figures: seen.append(figures["round"]))
    slope, offset = result.parameters
    assert slope[0] == pytest.approx(2, abs=0.1)  # twice the noise in the data
    assert offset[0] == pytest.approx(1, abs=0.1)
    assert result.loss < 0.01
    assert seen == list(range(1, 31))
    assert result.figures["adversaries"] == [8, 9]
    assert len(result.history) == 30


@pytest.mark.parametrize("kind", ["star", "hierarchical"])
def test_a_tree_reports_the_figures_of_its_clients_and_stops_on_them(kind):
    class Accurate(Client):
        def evaluate(self, parameters, config):
            loss, examples, _ = super().evaluate(parameters, config)
            return loss, examples, {"accuracy": 1 / (1 + loss)}

    peers, tree = (
        starling.Swarm(nodes=4, topology={"kind": one}, rounds={"until_accuracy": 0.99})
        .train(Accurate, virtual_time=True) for one in ("mesh", kind))
    assert tree.figures["stopped_by"] == "loss_reached"
    assert len(tree.history) == len(peers.history)
    assert (tree.loss, tree.accuracy) == pytest.approx((peers.loss, peers.accuracy), abs=5e-6)


def test_a_setting_that_clients_ignore_is_warned_of_or_rejected():
    with pytest.warns(UserWarning, match="data.samples has no effect") as caught:
        mesh(data={"samples": 100}).train(Client, rounds=1)
    assert caught[0].filename == __file__
    with pytest.raises(ValueError, match="fedprox"):
        mesh(strategy={"kind": "fedprox"}).train(Client)
    with pytest.raises(ValueError, match="scaffold"):
        mesh(strategy={"kind": "scaffold"}).train(Client)
    with pytest.raises(ValueError, match="(?s)label_flip.*sign_flip"):
        mesh(adversaries={"count": 1, "attack": "label_flip"}).train(Client)


def test_the_same_seed_gives_the_same_model_on_virtual_time():
    assert len({starling.Swarm(nodes=4).train(Client, rounds=3, virtual_time=True)
                .figures["model_hash"] for _ in range(2)}) == 1


def test_what_a_member_raises_ends_the_run():
    with pytest.raises(ZeroDivisionError):
        mesh().train(client_with(fit=lambda *_: 1 / 0), rounds=5)


def test_a_failed_run_raises_with_its_partial_result():
    away = [{"node": node, "from": 3, "until": 100} for node in (1, 2)]
    swarm = starling.Swarm(nodes=3, topology={"kind": "star"}, faults={"absences": away},
                           rounds={"deadline": "1s"})
    with pytest.raises(starling.RunFailed, match="after 2 rounds.*quorum_lost") as caught:
        swarm.train(Counter, rounds=20, virtual_time=True)
    for error in caught.value, pickle.loads(pickle.dumps(caught.value)):
        assert [one["round"] for one in error.result.history] == [1, 2]
        assert error.result.parameters[0] == pytest.approx([2])


@pytest.mark.parametrize("kind", ["mesh", "star"])
def test_a_run_in_which_every_update_is_rejected_raises(kind):
    diverges = client_with(fit=lambda *_: ([np.array([np.nan])], 1, {}))
    with pytest.warns(UserWarning, match=r"not finite in \['0'\]"):
        with pytest.raises(starling.RunFailed):
            starling.Swarm(nodes=3, topology={"kind": kind}).train(diverges, rounds=2)


def test_members_join_a_model_that_the_file_names(tmp_path):
    file = tmp_path / "swarm.yaml"
    file.write_text("swarm: {nodes: 3}\nmodel: {kind: softmax}\n"
                    "data: {kind: digits, samples: 500, side: 8}\nrounds: {max: 2}\n")
    idle = client_with(get_parameters=lambda *_: [np.zeros((10, 64)), np.zeros(10)],
                       fit=lambda _, parameters, config: (parameters, 1, {}),
                       evaluate=starling.NumPyClient.evaluate)
    result = starling.Swarm(file).train(idle, report=tmp_path / "run")
    assert [one.shape for one in result.parameters] == [(10, 64), (10,)]
    assert result.accuracy > 0  # on the file's own test set
    assert len(starling.load(tmp_path / "run").predict(np.zeros((2, 64)))) == 2


def test_ctrl_c_ends_the_run_and_leaves_the_model_by_name(tmp_path):
    def interrupt(figures):
        if figures["round"] == 2:
            os.kill(os.getpid(), signal.SIGINT)

    named = client_with(get_parameters=lambda *_: {"w": np.zeros(1)},
                        fit=lambda _, parameters, config: ({"w": parameters["w"] + 1}, 1, {}))
    with pytest.raises(KeyboardInterrupt):
        mesh().train(named, rounds=10_000_000, on_round=interrupt, report=tmp_path)
    assert b'"w":{"dtype":"F64"' in (tmp_path / "model.safetensors").read_bytes()


def test_a_swarm_file_runs_and_leaves_a_model(tmp_path):
    result = starling.Swarm(SOURCE / "examples" / "quickstart.yaml", rounds={"max": 3},
                            data={"samples": 1000}).train(report=tmp_path)
    assert len(result.history) == 3
    model = starling.load(tmp_path)
    np.testing.assert_array_equal(model.parameters, result.parameters[0])
    _, test = starling.load_data(samples=100)
    rows = test.inputs.reshape(len(test.targets), -1)
    assert len(model.predict(rows)) == 20
    np.testing.assert_allclose(model.probabilities(rows).sum(axis=1), 1, rtol=1e-5)
    with pytest.warns(UserWarning, match="far outside the training range"):
        model.predict(rows * 255)
    whole = (tmp_path / "model.safetensors").read_bytes()
    (tmp_path / "model.safetensors").write_bytes(whole[:-2] + bytes([whole[-2] ^ 64, whole[-1]]))
    with pytest.raises(RuntimeError, match="content_hash"):
        starling.load(tmp_path)


def rare_table(folder):
    """Returns a swarm file, and a table that only a keyword names."""
    table, file = folder / "räre 😀 #1.csv", folder / "swarm.yaml"
    table.write_text("x,label\n" + "".join(
        f"{i % 7 + 4 * (i % 20 == 0)},{'ill' if i % 20 == 0 else 'well'}\n" for i in range(400)))
    file.write_text("model: {kind: softmax}\ndata: {kind: csv, path: other.csv}\n")
    return file, table


def test_class_weights_and_a_threshold_are_keywords(tmp_path):
    file, table = rare_table(tmp_path)

    def ill_found(**sections):
        swarm = starling.Swarm(file, data={"path": table, "test_fraction": 0.5}, **sections)
        return swarm.train(rounds=30, virtual_time=True).figures["held_out"]["classes"][0]["right"]

    plain = ill_found()
    assert ill_found(strategy={"class_weights": {"ill": np.int64(19)}}) > plain
    assert ill_found(evaluation={"threshold": 0.05, "positive": "ill"}) > plain


def test_keywords_mean_the_same_beside_a_file_as_without(tmp_path):
    file, table = rare_table(tmp_path)
    sections = dict(
        nodes=np.int64(3), name="a: b", aggregation={"rule": np.str_("median")},
        data={"kind": "csv", "path": table, "label": "label", "columns": np.array(["x"])},
        model={"kind": "mlp", "layers": ("auto", np.int32(4), "auto")},
        strategy={"learning_rate": np.float32(0.1)}, topology={"pull": np.True_},
        rounds={"deadline": datetime.timedelta(seconds=90)}, faults={"work": "1ms"},
        seed=None, evaluation={"positive": None})
    results = [starling.Swarm(one, **sections).train(
        rounds=np.int64(2), threads=np.int64(1), virtual_time=True, report=tmp_path / "run")
        for one in (None, file)]
    assert results[0].figures["model_hash"] == results[1].figures["model_hash"]
    assert [one.figures["name"] for one in results] == ["a: b"] * 2
    written = (tmp_path / "run" / "swarm.yaml").read_text()
    assert re.search(r"deadline: (90s|1.5min)\n", written)
    assert "learning_rate: 0.1\n" in written


@pytest.mark.parametrize("call, message", [
    (lambda: mesh().train(Counter, num_rounds=3), "'num_rounds'; did you mean 'rounds'"),
    (lambda: mesh().train(Counter, reprot="x"), "'reprot'; did you mean 'report'"),
    (lambda: mesh().train(Counter, nodes=3), r"'nodes' is a keyword of Swarm\(\)"),
    (lambda: mesh().train(Counter, data={"kind": "csv"}), r"keyword of Swarm\(\)"),
    (lambda: starling.Swarm(topolgy={}), "'topolgy'; did you mean 'topology'"),
    (lambda: starling.Swarm(num_clients=3), "did you mean 'nodes'"),
    (lambda: starling.Swarm(report="x"), r"keyword of train\(\)"),
    (lambda: starling.Swarm(10), r"Swarm\(nodes=10\)"),
    (lambda: mesh().minimise(sum, [0], [1], batch=True), "did you mean 'batched'"),
    (lambda: starling.join("x", Counter, on_rounds=print), "did you mean 'on_round'"),
    (lambda: mesh().train(Counter, metrics={"auc": len}), "metrics: expected an address"),
    (lambda: mesh().train(Counter, callbacks=[print]), "goes in on_round"),
    (lambda: mesh(data={"label": {1}}).train(), "data.label: expected a number"),
])
def test_a_wrong_keyword_is_a_type_error_that_helps(call, message):
    with pytest.raises(TypeError, match=message):
        call()


def test_edition_2_is_accepted_without_effect_and_edition_1_names_the_upgrade_step(tmp_path):
    (file := tmp_path / "swarm.yaml").write_text("swarm: {seed: 3}")
    for source in (None, file):
        plain, named = (starling.Swarm(source, **keys).minimise(sum, [0, 0], [1, 1], rounds=3)
                        for keys in ({}, {"edition": 2}))
        assert named.figures["model_hash"] == plain.figures["model_hash"]
        assert named.figures["warnings"] == [] and named.point is not None
        with pytest.raises(ValueError, match=r"(?s)swarm.edition.*--print"):
            starling.Swarm(source, edition=1).train(Counter)


def test_wrong_descriptions_say_what_is_accepted():
    with pytest.raises(ValueError, match="topology.kind.*accepted"):
        starling.Swarm(topology={"kind": "stern"}).train()
    with pytest.raises(ValueError, match=r"topology=\{...\}"):
        starling.Swarm(topology="star").train()
    with pytest.raises(ValueError, match="key is for one of a swarm's hosts"):
        mesh().train(Counter, key="a.key")
    with pytest.raises(ValueError, match="initial_parameters is for Python members"):
        mesh().train(initial_parameters=[np.zeros(1)])
    with pytest.raises(RuntimeError, match="ticket"):
        starling.join("nonsense")


def test_the_sections_are_those_of_the_reference():
    reference = (SOURCE / "docs" / "reference" / "swarm-file.md").read_text()
    assert list(settings.SECTIONS) == re.findall(r"^## ([a-z_]+)$", reference, re.MULTILINE)


def test_rules_reject_more_adversaries_than_they_withstand():
    with pytest.raises(ValueError, match="krum"):
        starling.aggregate(np.ones((4, 3)), rule="krum", byzantine=2)
    with pytest.raises(ValueError, match="accepted"):
        starling.aggregate(np.ones((4, 3)), rule="krumm")


def test_particles_find_the_minimum():
    result = starling.Swarm(nodes=4, strategy={"kind": "pso", "particles": 10}).minimise(
        lambda points: (points ** 2).sum(axis=1), [-5, -5], [5, 5], batched=True, rounds=60)
    assert result.loss < 1e-4
    assert result.parameters[0].shape == (2,)


def test_a_search_starts_from_a_point_and_keeps_a_fixed_coordinate():
    def hole(point):
        return -float(point[0] == 0.25)

    result = mesh().minimise(hole, [0, 3], [1, 3], start=np.array([0.25, 3]), rounds=2)
    assert (result.loss, result.parameters[0].tolist()) == (-1, [0.25, 3])
    with pytest.raises(ValueError, match="has 2 as coordinate 0"):
        mesh().minimise(hole, [0], [1], start=[2])


@pytest.mark.parametrize("low, high", [([0, 0], [1]), ([], []), ([1], [0]), ([0], [np.inf])])
def test_a_wrong_box_is_rejected(low, high):
    with pytest.raises(ValueError, match="low.*high"):
        mesh().minimise(sum, low, high)


def test_a_plain_function_is_minimised_on_many_threads():
    result = starling.Swarm(nodes=10).minimise(sum, [0], [1], rounds=20, threads=4)
    assert result.loss == result.parameters[0][0] < 0.01


def test_callbacks_hear_the_start_each_round_and_the_end():
    class Recorder(starling.callbacks.Callback):
        def on_start(self, info):
            events.append(info["rounds"])

        def on_round(self, figures):
            events.append(f"round {figures['round']}")

        def on_end(self, result):
            events.append(result)

    events = []
    result = mesh().train(Counter, rounds=2, callbacks=[Recorder()])
    assert events[:3] == [2, "round 1", "round 2"] and events[3] is result
    events.clear()
    with pytest.raises(ZeroDivisionError):
        mesh().train(client_with(fit=lambda *_: 1 / 0), rounds=2, callbacks=[Recorder()])
    assert events == [2, None]
