#!/usr/bin/env python3
"""When a run stops, which model it leaves, and its learning rate after a checkpoint.

Usage: tuning_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import hosts

# So high a learning rate that the loss goes up and down.
SWARM = """\
swarm: {name: restless, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 60, deadline: 0s}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 2, batch: 8, local_steps: 5}
data: {kind: digits, samples: 600, side: 8}
"""


class Tuning(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-tuning-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        (self.folder / "swarm.yaml").write_text(SWARM, encoding="utf-8")

    def run_swarm(self, *words, **sets):
        sets = [word for key, value in sets.items()
                for word in ("--set", f"{key.replace('__', '.')}={value}")]
        done = subprocess.run([self.starling, "run", "swarm.yaml", "--json", "result.json",
                               *sets, *words], cwd=self.folder, text=True, capture_output=True,
                              check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads((self.folder / "result.json").read_text("utf-8")), done.stdout

    def test_patience_leaves_the_model_of_the_best_round(self):
        result, summary = self.run_swarm("--virtual-time", "--report", "out", rounds__patience=4)
        losses = {one["round"]: one["loss"] for one in result["per_round"]}
        best = min(losses, key=losses.get)
        self.assertEqual(result["stopped_by"], "no_improvement")
        self.assertEqual((result["best_round"], result["rounds"]), (best, best + 4))
        self.assertEqual(result["loss"], losses[best])
        self.assertIn(f"the result is from round {best}\n", summary)
        self.assertIn(f"the result is from round {best}<",
                      (self.folder / "out" / "report.html").read_text("utf-8"))
        model = (self.folder / "out" / "model.safetensors").read_bytes()
        until_then, _ = self.run_swarm("--virtual-time", "--report", "then", rounds__max=best)
        self.assertEqual(result["model_hash"], until_then["model_hash"])
        self.assertEqual(result["accuracy"], until_then["accuracy"])
        size = 8 + int.from_bytes(model[:8], "little")
        self.assertEqual(model[size:], (self.folder / "then/model.safetensors").read_bytes()[-len(
            model[size:]):])
        self.assertNotIn("best_round", until_then)

    def test_a_schedule_goes_on_after_a_checkpoint_also_on_real_time(self):
        for schedule in ({"strategy__schedule": "cosine", "strategy__t_max": 8,
                          "strategy__warmup_rounds": 2},
                         {"strategy__schedule": "step", "strategy__step_size": 3}):
            with self.subTest(schedule):
                whole, _ = self.run_swarm(**schedule, rounds__max=8)
                constant, _ = self.run_swarm(rounds__max=8)
                self.assertNotEqual(whole["model_hash"], constant["model_hash"])
                kept = {"checkpoint__every": 4, "checkpoint__path": "state"}
                self.run_swarm(**schedule, **kept, rounds__max=4)
                resumed, _ = self.run_swarm("--resume", "state", "--virtual-time", **schedule,
                                            rounds__max=8)
                self.assertEqual(resumed["model_hash"], whole["model_hash"])


if __name__ == "__main__":
    Tuning.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
