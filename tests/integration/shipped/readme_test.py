#!/usr/bin/env python3
"""The README's commands and its Python example run as they stand there, from the prefix.

Usage: readme_test.py PLACE TEST_DATA [UNITTEST OPTION]…
"""
import json
import os
import re
import shlex
import signal
import urllib.request

from installed import Installed, ROOT, SMALLER_MODEL, main, readme_blocks
import emulated_network
from hosts import free_ports

COMMANDS = [*"".join(readme_blocks("sh")).splitlines(),
            *re.findall(r"`((?:starling|python) [^`]+)`", (ROOT / "README.md").read_text("utf-8"))]
TRIED = ("starling provision", "starling run", "starling federation demo",
         "python -m starling.flower", "starling up")
# The groups `install` and `debian13` run these in a bare Debian.
BUILDING = ["deploy/quickstart.sh --core", "tests/run.sh"]


def command(beginning):
    found, = (line for line in COMMANDS if line.startswith(beginning))
    return shlex.split(found)


class Readme(Installed):
    def test_no_command_or_example_is_left_out(self):
        self.assertEqual([line for line in COMMANDS if not line.startswith(TRIED)], BUILDING)
        self.assertEqual(set(re.findall(r"^```(\w+)", (ROOT / "README.md").read_text("utf-8"),
                                        re.M)), {"sh", "cpp", "python"})

    def test_the_deployment_trains_between_three_machines(self):
        if why := emulated_network.possible():
            self.assertNotIn("CI", os.environ, why)
            self.skipTest(why)
        names = "ant", "bee", "cat"
        network = emulated_network.Network(len(names))
        self.addCleanup(network.close)
        (self.folder / "names").write_text("".join(
            f"{address} {name}.example\n" for name, address in zip(names, network.addresses)))
        self.call(*command("starling provision"))
        for name in names:
            self.write_text(f"hosts/{name}/{name}.txt")
        # `ip netns exec` gives each its own mounts, so only they see these names.
        hosts = [self.start(*network.inside(i), "sh", "-ec",
                            'mount --bind names /etc/hosts; exec "$@"', "sh",
                            f"hosts/{name}/start.sh", *SMALLER_MODEL, "--set", "rounds.max=3")
                 for i, name in enumerate(names)]
        for host in hosts:
            said = host.stdout.read()
            self.assertEqual(host.wait(), 0, said)
        runs = [json.loads((self.folder / f"hosts/{name}/report/run.json").read_text())
                for name in names]
        self.assertEqual(len({run["model_hash"] for run in runs}), 1)
        for run in runs:
            self.assertEqual([one["accepted"] for one in run["per_round"]], [3, 3, 3])
            self.assertLess(run["loss"], run["per_round"][0]["loss"])

    def test_the_cluster_command_has_a_plan(self):
        """The group `clusters` submits it."""
        words = [word for word in command("starling up") if word != "--yes"]
        self.assertIn("--ntasks=3", self.call(*words))

    def test_the_metrics_are_scraped(self):
        port, = free_ports(1)
        run = self.start(*(word.replace(":9464", f":{port}")
                           for word in command("starling run examples/quickstart")))
        self.wait_for(run, "^round 1/")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{port}/metrics", timeout=30) as answer:
            metrics = answer.read().decode()
        for name in "rounds_total", "accuracy_ratio", "proposals_refused_total":
            self.assertRegex(metrics, rf"(?m)^starling_{name}\b")
        self.assertGreater(float(self.wait_for(run, r"^  accuracy +([\d.]+)")[1]), 90)
        self.assertEqual(run.wait(), 0)

    def test_the_federation_demo_runs_until_ctrl_c(self):
        demo = self.start(*command("starling federation demo"))
        self.wait_for(demo, r"together +0\.[789]")
        self.wait_for(demo, "Press Ctrl-C")
        demo.send_signal(signal.SIGINT)
        self.assertEqual(demo.wait(), 0)

    def test_the_python_example_learns(self):
        code, _ = readme_blocks("python")
        self.assertGreater(float(self.call("python3", "-c", code).split()[-1]), 0.7)
        (self.folder / "train.py").write_text(code, encoding="utf-8")
        said = self.call(*command("starling run examples/scripts"), "--quiet")
        self.assertEqual([float(one) > 0.7 for one in said.split()], [True] * 3, said)

    def test_the_search_finds_the_minimum(self):
        _, code = readme_blocks("python")
        self.assertRegex(self.call("python3", "-c", code), r"'width': (1\.99|2\.00)\d*, 'ribs': 3")

    def test_a_flower_app_runs(self):
        words = [word.replace("APP_DIR", "examples/flower")
                 for word in command("python -m starling.flower")]
        self.assertIn("accuracy", self.call(*words))


if __name__ == "__main__":
    main()
