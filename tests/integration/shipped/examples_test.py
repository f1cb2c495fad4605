#!/usr/bin/env python3
"""Every swarm file in examples/ is installed, and runs from there to the end of round 1.

Usage: examples_test.py PLACE TEST_DATA [UNITTEST OPTION]…
"""
import re
import shutil

from installed import DATA, ENVIRONMENT, Installed, PREFIX, ROOT, SMALLER_MODEL, main
import consortium

FILES = sorted(str(path.relative_to(ROOT)) for path in ROOT.glob("examples/**/*.yaml"))
# These are not for `starling run` alone. The group `firmware` runs c_agent, and consumer_test.py
# builds the programs of module, own_program and trainer.
ELSEWHERE = tuple(f"examples/{name}/" for name in (
    "attacks", "c_agent", "federation", "flchain", "flower", "study", "module", "own_program",
    "scripts", "trainer"))
ELSEWHERE += ("examples/split/lora.yaml",)  # in the group `pytorch`
FLAGS = {
    **{f"examples/{name}.yaml": SMALLER_MODEL
       for name in ("distributed", "large", "local", "medium", "small")},
    "examples/gpt2/swarm.yaml": ("--start-from", ROOT / "tests/conformance/gpt2/model",
                                 "--set", "data.length=16"),
}


class Examples(Installed):
    def provide_inputs(self, file):
        """What the file's comment tells the user to put beside it."""
        path = self.folder / file
        text = path.read_text(encoding="utf-8")
        if "path: mnist" in text and not (path.parent / "mnist").exists():
            if not (DATA / "mnist").exists():
                self.skipTest(f"{DATA} has no MNIST")
            (path.parent / "mnist").symlink_to(DATA / "mnist")
        # The group `firmware` runs these agents in QEMU.
        path.write_text(re.sub('"qemu:[^"]+"', "native", text), encoding="utf-8")
        return text

    def test_each_is_installed(self):
        self.assertGreater(len(FILES), 40)
        for file in FILES:
            self.assertEqual((self.folder / file).read_bytes(), (ROOT / file).read_bytes(), file)

    def test_each_swarm_closes_a_round_and_those_with_hosts_are_provisioned(self):
        for name in "book", "ant", "bee", "cat", "split/book":
            self.write_text(f"examples/{name}.txt")
        for file in (file for file in FILES if not file.startswith(ELSEWHERE)):
            with self.subTest(file):
                if "\nhosts:" in self.provide_inputs(file):
                    shutil.rmtree(self.folder / "hosts", ignore_errors=True)
                    self.assertNotIn("warning", self.call("starling", "provision", file))
                run = self.start("starling", "run", file, *FLAGS.get(file, ()))
                self.wait_for(run, r"^evaluations .* best \d" if "/search/" in file
                              else r"^round 1/\d+ .* accepted [1-9]")
                self.end(run)

    def test_each_attack_grid_finishes_a_cell(self):
        for file in (file for file in FILES if file.startswith("examples/attacks/")):
            with self.subTest(file):
                self.provide_inputs(file)
                grid = self.start("starling", "attack", file, "--set", "rounds.max=3",
                                  "--set", "evaluation.every=1")
                self.wait_for(grid, r"^cell 1/\d+ .* accuracy ")
                self.end(grid)

    def test_the_flower_swarm_trains_and_the_studies_compile(self):
        self.assertIn("accuracy", self.call("python3", "-m", "starling.flower",
                                            "examples/flower", "--swarm",
                                            "examples/flower/swarm.yaml"))
        for name in "study", "flchain":
            self.call("starling", "program", "build", f"examples/{name}/study.yaml", "-o",
                      f"{name}.onnx")


class Federation(consortium.Consortium):
    starling = PREFIX / "bin/starling"

    def test_each_run_finishes_and_verifies(self):
        self.environment = ENVIRONMENT
        self.found()
        examples = PREFIX / "share/starling/examples/federation"
        for file in (ROOT / file for file in FILES if file.startswith("examples/federation/")):
            with self.subTest(file.name):
                code = [f"--code={examples}/client"] if file.name == "code.yaml" else []
                run = self.submit(*code, file=examples / file.name)
                self.approve(run, *consortium.THREE if code else ())
                self.assertEqual(self.verified(run)["result_signers"], list(consortium.THREE))


if __name__ == "__main__":
    main()
