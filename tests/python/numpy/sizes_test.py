"""`Swarm.describe` and `Model.generate`, compared with the commands."""
import json
import os
import subprocess

import pytest

import starling


def program(*words):
    return subprocess.run([os.environ["STARLING_PROGRAM"], *map(str, words)], check=True,
                          stdout=subprocess.PIPE).stdout.decode(errors="replace")


def test_describe_estimates_what_the_command_does(tmp_path):
    file = tmp_path / "swarm.yaml"
    file.write_text("model: {kind: mlp, layers: [784, 2000, 10]}\ndata: {samples: 100}\n"
                    "checkpoint: {path: state}\n")  # without a path, only the command saves
    assert starling.Swarm(file).describe(threads=3) == json.loads(
        program("describe", file, "--json", "--threads", 3))


def test_describe_counts_what_clients_exchange():
    swarm = starling.Swarm(nodes=3, topology={"kind": "star"})
    described = swarm.describe(parameters=1_000_000)
    assert described["memory"]["models"] >= 4 * 4_000_000
    assert "own models" in described["not_counted"]
    with pytest.raises(ValueError, match="parameters: expected 1 to"):
        swarm.describe(parameters=0)
    with pytest.raises(ValueError, match="adversaries.count"):
        starling.Swarm(nodes=3, adversaries={"count": 3}).describe()


def test_an_unusual_value_is_a_warning():
    swarm = starling.Swarm(nodes=2, model={"kind": "softmax"}, data={"samples": 100},
                           strategy={"learning_rate": 5})
    with pytest.warns(UserWarning, match="strategy.learning_rate is 5, which is unusual"):
        swarm.train(rounds=1, virtual_time=True)


def test_generate_writes_what_the_command_does(tmp_path):
    (tmp_path / "book.txt").write_text("the cat sat on the mat. " * 100)
    starling.Swarm(
        nodes=2, data={"kind": "text", "path": tmp_path / "book.txt", "length": 8},
        model={"kind": "network", "stack": ["tied 16", "residual", "attention 2", "end", "end"]},
        strategy={"kind": "adam", "learning_rate": 0.03},
    ).train(rounds=5, virtual_time=True, report=tmp_path / "run")
    model = starling.load(tmp_path / "run")
    text = model.generate("the ", length=30, temperature=0)
    assert len(text) == 30
    assert program("generate", tmp_path / "run", "--prompt", "the ", "--tokens", 30,
                   "--temperature", 0) == f"the {text}\n"
    assert model.generate("the ", tokens=9, seed=3) == model.generate("the ", length=9, seed=3)
    for wrong in ({"length": 0}, {"length": 3, "tokens": 3}, {"temperature": -1}):
        with pytest.raises(ValueError):
            model.generate("the ", **wrong)
