"""What each workload and protection adds to a swarm file, and how a result is checked anew."""
import json
import pathlib
import random
import shutil
import statistics
import sys

import numpy as np
import safetensors.numpy

APPS = pathlib.Path(__file__).resolve().parent / "apps"
sys.path.append(str(APPS))
import line  # noqa: E402

INPUTS = [f"x{column}" for column in range(line.COLUMNS)]
# Enough for any test's rounds. The noise is stated, so that their number may change.
BUDGET = {"epsilon": 1000, "noise_multiplier": 2}
SCHEMA = {"classes": ["0", "1"],
          "columns": [{"name": name, "mean": 0, "deviation": 1} for name in INPUTS]}


def write_table(path, site):
    """The sites differ in their size, and in the mean of their inputs."""
    draw = random.Random(site)
    rows = [[draw.gauss(0.1 * site, 1) for _ in INPUTS] for _ in range(220 + 65 * site)]
    path.write_text(",".join([*INPUTS, "y"]) + "\n" + "".join(
        ",".join(f"{x:.3f}" for x in row) + f",{int(row[0] - row[1] + draw.gauss(0, 0.5) > 0)}\n"
        for row in rows))


def model_in(file):
    """Each workload has its own names for the plane's two tensors."""
    tensors = safetensors.numpy.load_file(file).values()
    values = np.concatenate([one.ravel() for one in sorted(tensors, key=np.size, reverse=True)])
    return {"weight": values[:line.COLUMNS], "bias": values[line.COLUMNS:]}


def numbers_in(value):
    if isinstance(value, (dict, list)):
        parts = value.values() if isinstance(value, dict) else value
        return [number for part in parts for number in numbers_in(part)]
    return [value] if isinstance(value, float) else []


class Workload:
    """Writes its files into `folder`. One site has one node, and a table in `tables`."""
    reads_table = False  # whether Starling does
    is_program = False
    slow_sites = ()  # rounds do not wait for these
    personal = ["bias"]
    command = None  # in place of `starling`
    script = None
    code = None  # what a federation gets with --code

    def __init__(self, row, folder, starling, trainer):
        self.row, self.folder, self.starling, self.trainer = row, folder, starling, trainer
        self.sites = [f"site{number}" for number in range(self.count_sites())]
        self.tables = folder / "tables"
        self.tables.mkdir()
        for number, site in enumerate(self.sites):
            write_table(self.table(site), number)
        self.settings = {"swarm": {"nodes": len(self.sites)}, "topology": {"kind": row.topology}}
        if row.topology == "hierarchical":
            self.settings["topology"]["branching"] = {8: 4, 9: 3}.get(len(self.sites), 2)
        self.prepare()
        getattr(self, f"protect_with_{row.protection}")()

    def count_sites(self):
        """So many that the protection still has enough of them when one is lost."""
        if self.row.topology == "hierarchical":
            return {"robust_rule": 9, "secure_sums": 8}.get(self.row.protection, 4)
        return 4 if self.row.protection in ("robust_rule", "secure_sums") else 3

    def table(self, site):
        return self.tables / f"{site}.csv"

    def add(self, **sections):
        for name, keys in sections.items():
            self.settings.setdefault(name, {}).update(keys)

    def copy_code(self, *files):
        self.code = self.folder / "code"
        self.code.mkdir()
        for file in files:
            shutil.copy(APPS / file, self.code)

    def prepare(self):
        raise NotImplementedError

    def protect_with_none(self):
        pass

    def protect_with_robust_rule(self):
        self.add(aggregation={"byzantine": 1})

    def protect_with_row_privacy(self):
        self.add(privacy={**BUDGET, "sample_rate": 0.05})

    def protect_with_member_privacy(self):
        self.add(privacy={**BUDGET, "unit": "member"})

    def protect_with_secure_sums(self):
        self.add(secure_aggregation={"enabled": True})
        if self.row.topology == "mesh" and self.row.workload != "split":
            self.add(coordination={"mode": "vote"})

    def protect_with_personal_layers(self):
        self.add(strategy={"personal": self.personal})

    def model_file(self, report, site):
        if self.row.protection == "personal_layers":
            return report / f"personal-{self.sites.index(site)}.safetensors"
        return report / "model.safetensors"

    def mean_at(self, result, name, sites, by_site):
        """A folder's figure, and the mean of the sites' values, each with its number of rows."""
        values, rows = zip(*(by_site[site] for site in sites))
        if self.row.protection == "robust_rule":  # it bounds what each site claims
            return result[name], min(max(result[name], min(values)), max(values))
        return result[name], statistics.fmean(values, rows)

    def figures(self, place):
        """Pairs of a figure that a run folder states, and the one that its model has."""
        losses = {site: (line.loss(model_in(self.model_file(report, site)),
                                   line.read(self.table(site))[1]), line.TEST_ROWS)
                  for report, sites in place.reports().items() for site in sites}
        for report, sites in place.reports().items():
            result = json.loads((report / "run.json").read_text())
            yield self.mean_at(result, "loss", sites, losses)
            for site in result.get("site_figures", ()):
                yield site["loss"], losses[self.sites[site["node"]]][0]


class Native(Workload):
    reads_table = True
    personal = ["layers.1."]

    def prepare(self):
        self.add(model={"kind": "mlp", "layers": ["auto", 8, "auto"]},
                 strategy={"kind": "sgd", "learning_rate": 0.01}, data={"label": "y"})
        if self.row.protection.endswith("_privacy"):
            self.add(privacy=SCHEMA)
        if self.row.place == "federation":  # a plan cannot emulate work
            self.add(strategy={"local_steps": 100 if "privacy" in self.settings else 500})

    def evaluate(self, place, report, site):
        """The figures of the folder's model on the rows that the site has held out."""
        model = self.model_file(report, site)
        if "privacy" not in self.settings:
            return json.loads(
                place.call("evaluate", model, self.table(site), "--held-out", "--json"))
        # A private run keeps no record of them, but one that hardly trains holds out the same.
        (self.folder / "probe.yaml").write_text(json.dumps({
            "swarm": {"nodes": 1}, "rounds": {"max": 1}, "model": self.settings["model"],
            "strategy": {"kind": "sgd", "learning_rate": 1e-12},
            "data": {"path": str(self.table(site)), "label": "y"},
            "privacy": {**BUDGET, **SCHEMA}}))
        return json.loads(place.call("run", "probe.yaml", "--start-from", model, "--json", "-",
                                     "--report", f"probe-{site}"))

    def figures(self, place):
        """The accuracy, and the thresholds of the curve, each of which is a row's probability."""
        found = {site: self.evaluate(place, report, site)
                 for report, sites in place.reports().items() for site in sites}
        accuracies = {site: (one["accuracy"], one["held_out"]["examples"])
                      for site, one in found.items()}
        for report, sites in place.reports().items():
            result = json.loads((report / "run.json").read_text())
            yield self.mean_at(result, "accuracy", sites, accuracies)
            positive = result["held_out"]["positive"]
            predicted = [row["probabilities"][positive["index"]] for site in sites
                         for row in json.loads(place.call("predict", self.model_file(report, site),
                                                          self.table(site), "--json"))["rows"]]
            for point in positive["curve"]:
                yield point["threshold"], min(predicted, key=lambda p: abs(p - point["threshold"]))


class Boards(Native):
    slow_sites = ("site0",)

    def prepare(self):
        super().prepare()
        self.add(radio={"agents": [{"name": "board", "port": "native", "coding": "fp16"}]})


class Script(Workload):
    def prepare(self):
        name = "private_script.py" if self.row.protection == "row_privacy" else "array_script.py"
        self.copy_code("line.py", name)
        self.script = self.code / name


class Member(Workload):
    def prepare(self):
        self.copy_code("line.py", "python_host.py", "client.py")
        self.command = self.code / "python_host.py"


class Flower(Workload):
    def prepare(self):
        self.copy_code("line.py", "python_host.py", "flower/plane.py", "flower/pyproject.toml")
        self.command = self.code / "python_host.py"


class TrainerActor(Workload):
    def prepare(self):
        self.copy_code("trainer.cpp")
        self.command = self.trainer


class Process(Workload):
    def prepare(self):
        self.add(strategy={"kind": "process", "command": [sys.executable, f"{APPS}/process.py"]})


class Split(Workload):
    def count_sites(self):
        return 6 if self.row.protection == "robust_rule" else 2

    def prepare(self):
        draw, words = random.Random(0), "the a starling flock turns over field at dusk".split()
        (self.folder / "book.txt").write_text(" ".join(draw.choices(words, k=3000)))
        self.add(split={"parts": 2}, model={"kind": "transformer-tiny"},
                 strategy={"kind": "sgd", "batch": 2, "micro_batches": 2, "local_steps": 1},
                 data={"kind": "text", "path": str(self.folder / "book.txt"), "length": 8},
                 evaluation={"samples": 8}, checkpoint={"every": 2})

    def figures(self, place):
        """The parts are joined, and evaluated in one process."""
        reports = list(place.reports())
        place.call("export", *reports, "--format", "safetensors", "-o", "joined")
        (self.folder / "joined.yaml").write_text(json.dumps(self.settings))
        found = json.loads(place.call("run", "joined.yaml", "--start-from", "joined", "--json", "-",
                                      "--set", "split.train=false"))
        yield json.loads((reports[0] / "run.json").read_text())["loss"], found["loss"]


class Program(Workload):
    reads_table = is_program = True

    def prepare(self):
        """Emulated links pace it, except in a federation."""
        trees = 40 if self.row.place == "federation" else 20
        self.options = ["boosted_trees", "--formula", "y ~ x0 + x1", "--trees", str(trees),
                        "--depth", "3", "--bins", "4"]
        (self.folder / "policy.yaml").write_text("{smallest_cell: 0, components: [mlp]}")
        self.settings = {} if self.row.topology == "star" else self.settings
        self.add(program={"file": "study.onnx"}, checkpoint={"every": 2})

    def protect_with_robust_rule(self):
        self.options = ["fedavg", "--columns", ",".join(INPUTS), "--target", "y", "--hidden", "2",
                        "--rounds", "80", "--rule", "median", "--byzantine", "1"]

    def figures(self, place):
        """The centre has the results of an undisturbed run."""
        stated = json.loads((next(iter(place.reports())) / "results.json").read_text())
        true = json.loads(place.call("program", "run", "study.onnx", "--data", self.tables,
                                     "--policy", "policy.yaml", "--json", "-"))
        return zip(numbers_in(stated), numbers_in(true), strict=True)


class Search(Workload):
    def prepare(self):
        self.add(objective={"kind": "function", "name": "sphere", "dimension": 30},
                 strategy={"kind": "pso", "particles": 4})

    def protect_with_robust_rule(self):
        self.add(aggregation={"rule": "median", "byzantine": 1})

    def figures(self, place):
        for report in place.reports():
            result = json.loads((report / "run.json").read_text())
            yield result["loss"], sum(x ** 2 for x in result["best_point"])


class Reinforcement(Workload):
    def prepare(self):
        self.add(environment={"kind": "grid", "side": 3, "slip": 0},
                 strategy={"kind": "q_learning"})

    def figures(self, place):
        """Without slips, the return of a policy is the same in each episode."""
        (self.folder / "world.yaml").write_text(json.dumps(
            {name: self.settings[name] for name in ("environment", "strategy")}))
        for report in place.reports():
            played = json.loads(place.call("evaluate", report, "world.yaml", "--json"))
            yield json.loads((report / "run.json").read_text())["loss"], -played["return"]


WORKLOADS = {"native": Native, "script": Script, "member": Member, "trainer_actor": TrainerActor,
             "process": Process, "flower": Flower, "split": Split, "program": Program,
             "search": Search, "reinforcement": Reinforcement, "boards": Boards}
