"""What clients measure, as the history, the report and Prometheus show it."""
import csv
import json
import math
import urllib.request

import numpy as np
import pytest
import starling
from hosts import free_ports

ODD_NAME = '<b>"a",b\\'


class Site(starling.NumPyClient):
    """Sites 0 and 1 have 990 and 10 held-out rows, the others none."""

    def __init__(self, node):
        self.rows, self.right = [(990, 0.9), (10, 0.1), (0, 7), (0, 7)][node]

    def get_parameters(self, config):
        return [np.zeros(1)]

    def fit(self, parameters, config):
        return [parameters[0] + 1], max(self.rows, 1), {"steps": 3}

    def evaluate(self, parameters, config):
        return 1 - self.right, self.rows, {"accuracy": self.right, ODD_NAME: self.right}


@pytest.mark.parametrize("sections", [
    *({"topology": {"kind": kind}} for kind in ("mesh", "ring", "gossip", "star")),
    {"topology": {"kind": "hierarchical", "branching": 2}},
    {"topology": {"kind": "star"}, "rounds": {"sample": 0.5}},
    {"topology": {"kind": "star"}, "rounds": {"mode": "asynchronous"}},
    {"topology": {"kind": "mesh"}, "coordination": {"mode": "vote"}},
], ids=str)
def test_metrics_are_weighted_by_examples(sections):
    result = starling.Swarm(nodes=4, **sections).train(Site, rounds=3)
    assert (result.accuracy, result.loss) == pytest.approx((0.892, 0.108))
    assert result.figures["accuracy_min"] == 0.1
    assert result.figures["metrics"] == pytest.approx({ODD_NAME: 0.892, "train_steps": 3})
    assert result.history[-1][ODD_NAME] == pytest.approx(0.892)
    assert math.isnan(result.history[-1]["train_loss"])


def test_any_name_reaches_the_report_and_prometheus(tmp_path):
    address, pages = f"127.0.0.1:{free_ports(1)[0]}", []

    def scrape(_figures):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{address}/metrics", timeout=60) as page:
            pages.append(page.read().decode())

    starling.Swarm(nodes=2, topology={"kind": "star"}).train(
        Site, rounds=2, report=tmp_path, metrics=address, on_round=scrape)
    assert r'starling_metric{name="<b>\"a\",b\\"} 0.892' in pages[-1]
    assert 'starling_metric{name="train_steps"} 3' in pages[-1]
    with open(tmp_path / "rounds.csv", encoding="utf-8") as table:
        assert [float(row[ODD_NAME]) for row in csv.DictReader(table)] == pytest.approx([0.892] * 2)
    assert json.dumps(ODD_NAME) in (tmp_path / "run.json").read_text()
    page = (tmp_path / "report.html").read_text()
    assert "&lt;b&gt;" in page and "<b>\"a" not in page


class Regression(Site):
    def evaluate(self, parameters, config):
        return 2.0, 5, {f"error_{i:02}": i for i in range(20)}


def test_no_accuracy_is_invented_and_a_goal_for_it_is_warned_of(tmp_path):
    swarm = starling.Swarm(nodes=2, topology={"kind": "mesh"}, rounds={"until_accuracy": 0.5})
    with pytest.warns(UserWarning, match="until_accuracy has no effect"):
        result = swarm.train(Regression, rounds=2, report=tmp_path)
    assert math.isnan(result.accuracy) and result.loss == 2
    page = (tmp_path / "report.html").read_text()
    assert "Accuracy" not in page and "error_19" in page
