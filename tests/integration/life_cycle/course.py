"""What happens to each row, and the guarantees that are checked on its way.

The run starts, loses one site, and saves by time. Then all are killed, and return. They are
stopped, continue, and end. Each method `check_NAME` is the column of the guarantee NAME.
"""
import functools
import hashlib
import itertools
import json
import math

from places import Failure

# Rounds between two events, and so at least those that the lost site misses.
STRETCH = 8
# Around each interruption, an update may be used in a round that its site does not see close, and
# a site may close rounds in which its update has reached nobody.
COUNT_EXCESS_MAX, COUNT_SHORTFALL_MAX = 2, 8
# Figures are sums of float32 values, and `predict` prints six digits.
RELATIVE_ERROR_MAX = 1e-4


def require(condition, otherwise):
    if not condition:
        raise Failure(otherwise)


def digest(file):
    return hashlib.sha256(file.read_bytes()).hexdigest()[:12] if file.exists() else None


class Course:
    """`excepted` has the guarantees that the workload or the place has declared it cannot give."""

    def __init__(self, place, excepted):
        self.place, self.sites, self.excepted = place, place.sites, excepted

    def advance(self, rounds, sites):
        goal = max(site.round for site in self.sites) + rounds
        self.place.wait_until(lambda: all(site.round >= goal for site in sites),
                              f"round {goal} at {[site.names[0] for site in sites]}", sites)

    def begin(self):
        self.place.start(self.sites)
        self.advance(2, self.sites)

    def go_through(self):
        self.begin()
        self.before_kill = min(site.round for site in self.sites)
        self.survivors = self.sites if "majority" in self.excepted else self.sites[:-1]
        self.place.kill(self.sites[len(self.survivors):])
        self.advance(STRETCH, self.survivors)
        if "start" not in self.excepted:
            self.wait_for_save()
        self.place.kill(self.survivors)

        self.begin()
        self.advance(STRETCH, self.sites)
        self.stop_statuses = self.place.stop()
        self.at_stop = None if "save" in self.excepted else self.read_folders()

        if not self.place.has_fixed_rounds:
            self.place.rounds = max(site.round for site in self.sites) + STRETCH
        self.place.start(self.sites)
        self.end_statuses = self.place.wait_for_end()
        self.at_end = self.read_folders()

    def wait_for_save(self):
        earlier = [site.checkpoint() for site in self.survivors]
        self.place.wait_until(
            lambda: all(site.checkpoint() not in (None, one)
                        for site, one in zip(self.survivors, earlier)),
            "a checkpoint by time", self.survivors)

    def read_folders(self):
        results = {report: json.loads((report / "run.json").read_text())
                   for report in self.place.reports() if (report / "run.json").exists()}
        return [{"model": digest(report / "model.safetensors") or result.get("best_point"),
                 "held_out": (digest(report / "held_out.json"), result["held_out"]["examples"])
                 if "held_out" in result else None, "result": result}
                for report, result in results.items()]

    def results(self):
        require(len(self.at_end) == len(self.sites), "a site has no run folder")
        return [folder["result"] for folder in self.at_end]

    def check_read(self):
        """The rows that are held out stay the same: `figures` finds them from the data anew."""
        self.compare_figures()
        if self.at_stop is not None:
            rows = [[folder["held_out"] for folder in one] for one in (self.at_stop, self.at_end)]
            require(rows[0] == rows[1] and all(rows[1]), f"held out at the stop and end: {rows}")

    def check_start(self):
        """The same command goes on from what was saved before the kill, and then from more."""
        for site in self.survivors:
            firsts = [life[0] for life in site.lives]
            require(self.before_kill + 1 < firsts[1] < firsts[2], f"it has begun in {firsts}")

    def check_majority(self):
        last, others = max(self.sites[-1].lives[0]), max(self.sites[0].lives[0])
        require(others > last + STRETCH // 2, f"round {others}, after a loss in round {last}")

    def check_counts(self):
        """Each site has signed for the rounds that it has trained, and not for those it missed."""
        rounds = self.results()[0]["rounds"]
        if len(self.sites) == 1:
            lives = self.sites[0].lives
            require(all(later[0] <= max(life) + 2 for life, later in itertools.pairwise(lives)),
                    f"it counts {rounds} rounds, but has closed only {lives}")
            return
        records = [result["result_record"]["sites"] for result in self.results()]
        require(all(record == records[0] for record in records), f"the records are {records}")
        for site, signed in zip(self.sites, records[0], strict=True):
            missed = [0]
            if site not in self.survivors:  # the others may have gone on from different rounds
                missed = [one.lives[1][0] - 1 - max(site.lives[0]) for one in self.survivors]
            is_slow = site.names[0] in self.place.workload.slow_sites
            least = 1 if is_slow else rounds - max(missed) - COUNT_SHORTFALL_MAX
            most = min(rounds, rounds - min(missed) + COUNT_EXCESS_MAX)
            require(least <= signed["rounds"] <= most,
                    f"it has missed {missed} of {rounds} rounds, but the record has {signed}")

    def check_save(self):
        """A stop loses no closed round. Sites may stop in neighbouring rounds."""
        lasts, firsts = zip(*((max(site.lives[1]), site.lives[2][0]) for site in self.sites))
        require(min(firsts) >= min(lasts), f"stopped in rounds {lasts}, and went on in {firsts}")

    def check_agree(self):
        for when, folders in ("stop", self.at_stop), ("end", self.at_end):
            if folders is None:
                continue
            models = [folder["model"] for folder in folders]
            require(len(models) == len(self.sites) and all(models)
                    and all(model == models[0] for model in models),
                    f"the models at the {when} are {models}")

    @functools.cached_property
    def figures(self):
        return list(self.place.workload.figures(self.place))

    def compare_figures(self):
        require(self.figures, "the folders have no figures")
        for stated, true in self.figures:
            require(stated is not None
                    and math.isclose(stated, true, rel_tol=RELATIVE_ERROR_MAX, abs_tol=1e-6),
                    f"a folder states {stated}, and its model has {true}")

    def check_publish(self):
        self.compare_figures()
        version = self.place.call("--version").split()[1]
        for result in self.results():
            require(result.get("starling_version") == version, "a folder names no version")

    def check_end(self):
        require(0 not in self.stop_statuses, "a stopped run has the status of success")
        if self.at_stop is not None:
            causes = [folder["result"]["stopped_by"] for folder in self.at_stop]
            require(causes == ["interrupted"] * len(self.sites), f"the stop's causes are {causes}")
        require(self.end_statuses == {0}, f"the statuses at the end are {self.end_statuses}")
        ends = {(result["stopped_by"], result["rounds"]) for result in self.results()}
        planned = self.place.rounds or self.results()[0]["rounds"]
        require(ends == {("rounds_done", planned)}, f"the ends are {ends}")
        for report in self.place.reports():
            self.place.call("verify", report)
