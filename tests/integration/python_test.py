#!/usr/bin/python3
"""The Python package: members in Python and PyTorch, rules on arrays, errors, Ctrl-C.

Usage: python_test.py FOLDER-OF-THE-PACKAGE SOURCE STARLING
"""
from __future__ import annotations

import doctest
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

PACKAGE, SOURCE, BINARY = (pathlib.Path(word).resolve() for word in sys.argv[1:4])
sys.path.insert(0, str(PACKAGE))

import numpy as np  # noqa: E402
import starling  # noqa: E402

sys.path.insert(0, str(SOURCE / "examples" / "python"))
from from_flower import Client  # noqa: E402
import guests_test  # noqa: E402


class Members(unittest.TestCase):
    """What learns in Python."""

    def test_a_flower_client_learns_beside_liars(self) -> None:
        swarm = starling.Swarm(nodes=10, topology={"kind": "mesh"}, adversaries={"count": 2},
                               aggregation={"rule": "trimmed_mean", "byzantine": 2})
        seen: list[int] = []
        found = swarm.train(Client, rounds=30, on_round=lambda r: seen.append(r["round"]))
        slope, offset = found.parameters
        self.assertAlmostEqual(float(slope[0]), 2, delta=0.1)
        self.assertAlmostEqual(float(offset[0]), 1, delta=0.1)
        self.assertLess(found.loss, 0.01)
        self.assertEqual(seen, list(range(1, 31)))
        self.assertEqual(found.figures["adversaries"], [8, 9])
        self.assertEqual(len(found.history), 30)

    def test_a_tree_reports_the_figures_of_its_clients_and_stops_on_them(self) -> None:
        class Accurate(Client):
            def evaluate(self, parameters, config):  # type: ignore[no-untyped-def]
                loss, examples, _ = super().evaluate(parameters, config)
                return loss, examples, {"accuracy": 1 / (1 + loss)}

        mesh, *trees = (
            starling.Swarm(nodes=4, topology={"kind": kind}, rounds={"until_accuracy": 0.99})
            .train(Accurate, virtual_time=True) for kind in ("mesh", "star", "hierarchical"))
        for tree in trees:
            self.assertEqual(tree.figures["stopped_by"], "loss_reached")
            self.assertEqual(len(tree.history), len(mesh.history))
            self.assertAlmostEqual(tree.loss, mesh.loss, places=5)
            self.assertAlmostEqual(tree.accuracy, mesh.accuracy, places=5)

    def test_a_setting_that_clients_ignore_is_warned_of_or_rejected(self) -> None:
        with self.assertWarnsRegex(UserWarning, "strategy.kind has no effect") as caught:
            starling.Swarm(nodes=2, strategy={"kind": "fedprox"}).train(Client, rounds=1)
        self.assertEqual(caught.filename, __file__)
        with self.assertRaisesRegex(ValueError, "label_flip.*own clients.*sign_flip"):
            starling.Swarm(nodes=3, adversaries={"count": 1, "attack": "label_flip"}).train(Client)
        with self.assertRaisesRegex(ValueError, "start-from does not work with"):
            starling.Swarm(nodes=3).train(Client, start_from="model.safetensors")

    def test_the_same_seed_gives_the_same_on_virtual_time(self) -> None:
        hashes = {starling.Swarm(nodes=4).train(Client, rounds=3, virtual_time=True)
                  .figures["model_hash"] for _ in range(2)}
        self.assertEqual(len(hashes), 1)

    def test_what_a_member_raises_ends_the_run(self) -> None:
        class Broken(Client):
            def fit(self, parameters, config):  # type: ignore[no-untyped-def]
                raise ZeroDivisionError("of its own")

        with self.assertRaisesRegex(ZeroDivisionError, "of its own"):
            starling.Swarm(nodes=3).train(Broken, rounds=5)

    def test_other_shapes_are_refused(self) -> None:
        class Grows(Client):
            def fit(self, parameters, config):  # type: ignore[no-untyped-def]
                return [np.zeros(2), np.zeros(1)], 1, {}

        with self.assertRaisesRegex(ValueError, r"gives back arrays of \[\(2,\), \(1,\)\]"):
            starling.Swarm(nodes=3).train(Grows, rounds=5)

    def test_pytorch_modules_learn_beside_liars(self) -> None:
        said = subprocess.run([sys.executable, SOURCE / "examples" / "python" / "liars.py"],
                              env={**os.environ, "PYTHONPATH": str(PACKAGE)}, check=True,
                              capture_output=True, text=True, timeout=280).stdout
        right = dict(line.split(": ") for line in said.splitlines())
        self.assertGreater(float(right["trimmed_mean"].split("%")[0]), 85, said)
        self.assertLess(float(right["mean"].split("%")[0]), 60, said)

    def test_members_join_a_model_that_the_file_names(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder) / "swarm.yaml"
            file.write_text("swarm: {nodes: 3}\nmodel: {kind: softmax}\n"
                            "data: {kind: digits, samples: 500, side: 8}\nrounds: {max: 2}\n")

            class Idle(Client):
                def get_parameters(self, config):  # type: ignore[no-untyped-def]
                    return [np.zeros((10, 64)), np.zeros(10)]

                def fit(self, parameters, config):  # type: ignore[no-untyped-def]
                    return parameters, 1, {}

                evaluate = starling.NumPyClient.evaluate

            found = starling.Swarm(file).train(Idle)
            self.assertEqual([one.shape for one in found.parameters], [(10, 64), (10,)])
            self.assertGreater(found.accuracy, 0)  # by the file's own test set

    def test_a_module_joins_a_running_swarm_with_a_ticket(self) -> None:
        import torch  # pylint: disable=import-outside-toplevel
        from starling.pytorch import Member, loader  # pylint: disable=import-outside-toplevel

        guests_test.Guests.starling = BINARY
        members = guests_test.Guests("begin")  # three hosts in C++
        members.setUp()
        self.addCleanup(members.doCleanups)
        members.begin(400)
        net = torch.nn.Sequential(torch.nn.Flatten(), torch.nn.Linear(196, 8), torch.nn.ReLU(),
                                  torch.nn.Linear(8, 10))
        train, test = starling.load_data("digits", samples=500, side=14)
        member = Member(net, torch.optim.SGD(net.parameters(), lr=0.1), loader(train),
                        loader(test))
        told: list[str] = []
        found = starling.join(members.invite("a").stdout.strip(), member, on_news=told.append)
        self.assertGreater(len(found.history), 3, told)
        self.assertGreater(found.accuracy, 0.6, told)
        self.assertEqual(set(members.fleet.wait("a", "b", "c").values()), {0})

    def test_ctrl_c_ends_it(self) -> None:
        threading.Timer(1, os.kill, (os.getpid(), signal.SIGINT)).start()
        with self.assertRaises(KeyboardInterrupt):
            starling.Swarm(nodes=3).train(Client, rounds=10_000_000)


class Functions(unittest.TestCase):
    """All that needs no member."""

    def test_docstrings_tell_the_truth(self) -> None:
        for module in ("aggregation", "data", "swarm"):
            failed, tried = doctest.testmod(sys.modules[f"starling.{module}"])
            self.assertEqual(failed, 0)
            self.assertGreater(tried, 0)

    def test_a_swarm_file_runs_and_leaves_a_model(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            report = pathlib.Path(folder) / "run"
            found = starling.Swarm(SOURCE / "examples" / "quickstart.yaml", rounds={"max": 3},
                                   data={"samples": 1000}).train(report=report)
            self.assertEqual(len(found.history), 3)
            model = starling.load(report)
            np.testing.assert_array_equal(model.parameters, found.parameters[0])
            _train, test = starling.load_data(samples=100)
            rows = test.inputs.reshape(len(test.targets), -1)
            self.assertEqual(len(model.predict(rows)), 20)
            np.testing.assert_allclose(model.probabilities(rows).sum(axis=1), 1, rtol=1e-5)
            with self.assertWarnsRegex(UserWarning, "far outside the training range"):
                model.predict(rows * 255)
            whole = (report / "model.safetensors").read_bytes()
            damaged = whole[:-2] + bytes([whole[-2] ^ 64, whole[-1]])
            (report / "model.safetensors").write_bytes(damaged)
            with self.assertRaisesRegex(RuntimeError, "content_hash"):
                starling.load(report)

    def test_class_weights_and_a_threshold_are_keywords(self) -> None:
        with tempfile.TemporaryDirectory() as scratch:
            table, file = pathlib.Path(scratch, "rare.csv"), pathlib.Path(scratch, "swarm.yaml")
            table.write_text("x,label\n" + "".join(
                f"{i % 7 + 4 * (i % 20 == 0)},{'ill' if i % 20 == 0 else 'well'}\n"
                for i in range(400)), encoding="utf-8")
            file.write_text("model: {kind: softmax}\ndata: {kind: csv, path: other.csv}\n",
                            encoding="utf-8")

            def found(**sections) -> int:
                swarm = starling.Swarm(file, data={"path": table}, **sections)
                figures = swarm.train(rounds=3, virtual_time=True).figures
                return figures["held_out"]["classes"][0]["right"]

            plain = found()
            self.assertGreater(found(strategy={"class_weights": {"ill": 19}}), plain)
            self.assertGreater(found(evaluation={"threshold": 0.05, "positive": "ill"}), plain)

    def test_rules_refuse_more_liars_than_they_withstand(self) -> None:
        with self.assertRaisesRegex(ValueError, "krum"):
            starling.aggregate(np.ones((4, 3)), rule="krum", byzantine=2)
        with self.assertRaisesRegex(ValueError, "accepted"):
            starling.aggregate(np.ones((4, 3)), rule="krumm")

    def test_particles_look_for_the_least_value(self) -> None:
        def sphere(points: np.ndarray) -> np.ndarray:
            return (points ** 2).sum(axis=1)

        found = starling.Swarm(nodes=4, strategy={"kind": "pso", "particles": 10}).minimise(
            sphere, [-5, -5], [5, 5], batched=True, rounds=60)
        self.assertLess(found.loss, 1e-4)
        self.assertEqual(found.parameters[0].shape, (2,))

    def test_wrong_descriptions_say_what_is_accepted(self) -> None:
        with self.assertRaisesRegex(ValueError, "topology.kind.*accepted"):
            starling.Swarm(topology={"kind": "stern"}).train()
        with self.assertRaisesRegex(ValueError, "topology={...}"):
            starling.Swarm(topology="star").train()
        with self.assertRaisesRegex(RuntimeError, "ticket"):
            starling.join("nonsense")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
