"""Reinforcement learning in Gymnasium's environments."""
import json
import os
import subprocess
import sys

import numpy as np
import pytest
from hosts import free_ports

import starling
from starling import calls

gymnasium = pytest.importorskip("gymnasium")
spaces = gymnasium.spaces


def swarm(nodes=2, **sections):
    defaults = {"topology": {"kind": "mesh"}, "evaluation": {"every": 0, "samples": 5}}
    return starling.Swarm(nodes=nodes, **{**defaults, **sections})


def play(policy, environment, seed=0, **wanted):
    seen, _ = environment.reset(seed=seed)
    policy.reset(**wanted)
    total, reward, ended = 0, None, False
    while not ended:
        seen, reward, terminated, truncated, _ = environment.step(policy.act(seen, reward))
        total, ended = total + reward, terminated or truncated
    return total


class Echo(gymnasium.Env):
    """Rewards the action that equals the observation."""

    open = 0

    def __init__(self, space, fault=None):
        self.observation_space = self.action_space = space
        self.fault = fault
        Echo.open += 1

    def reset(self, seed=None, options=None):
        self.observation_space.seed(seed)
        self.seen = self.observation_space.sample()
        return self.seen, {}

    def step(self, action):
        assert action in self.action_space
        if self.fault:
            return self.fault()
        given, wanted = (spaces.flatten(self.action_space, one) for one in (action, self.seen))
        error = np.abs(given - wanted).mean()
        return self.seen, -error, True, False, {"is_success": error < 0.2}

    def close(self):
        Echo.open -= 1


def echo(make_space, fault=None):
    return lambda: gymnasium.wrappers.TimeLimit(Echo(make_space(), fault), 5)


def test_a_policy_from_the_bundled_cart_pole_balances_gymnasiums_also_in_onnx_runtime(tmp_path):
    runtime = pytest.importorskip("onnxruntime")
    swarm(environment={"kind": "cart_pole"}).learn(rounds=20, report=tmp_path / "run")
    exported = tmp_path / "policy.onnx"
    subprocess.run([os.environ["STARLING_PROGRAM"], "export", tmp_path / "run", "-o", exported],
                   check=True)
    environment = gymnasium.make("CartPole-v1")
    assert play(starling.Policy(exported, environment), environment) == 500
    seen = np.random.default_rng(0).normal(size=(50, 4)).astype(np.float32)
    theirs, = runtime.InferenceSession(exported).run(None, {"inputs": seen})
    assert np.allclose(theirs, starling.load(tmp_path / "run").probabilities(seen), atol=1e-5)
    with pytest.raises(ValueError, match="does not fit"):
        starling.Policy(exported, gymnasium.make("Acrobot-v1"))


def test_q_learning_finds_the_path_along_the_cliff_despite_an_attacker():
    result = swarm(5, environment={"max_steps": 100}, adversaries={"count": 1},
                   strategy={"kind": "q_learning", "learning_rate": 1},
                   aggregation={"rule": "median"}, topology={"kind": "star"}
                   ).learn("CliffWalking-v1", rounds=40, virtual_time=True)
    assert result.figures["metrics"]["return"] == -13


@pytest.mark.parametrize("make_space", [
    lambda: spaces.Discrete(3, start=-1),
    lambda: spaces.Tuple([spaces.MultiBinary(1), spaces.MultiDiscrete([2, 2], start=[5, 0])]),
    lambda: spaces.Dict(arm=spaces.Box(-0.7, 0.7, (1, 2), np.float64), grip=spaces.Box(0, 1))])
def test_each_kind_of_space_is_learned_and_every_instance_is_closed(make_space, tmp_path):
    before = Echo.open
    how = {"local_steps": 256, "learning_rate": 0.003}
    result = swarm(strategy=how).learn(echo(make_space), rounds=20, virtual_time=True,
                                       report=tmp_path / "run")
    assert result.accuracy == 1 and Echo.open == before
    environment = echo(make_space)()
    assert play(starling.Policy(tmp_path / "run", environment), environment) > -0.2


def test_a_run_resumes_in_the_middle_of_an_episode_with_the_same_bits(tmp_path):
    how = {"local_steps": 70}
    whole = swarm(strategy=how).learn("Pendulum-v1", rounds=4)
    saving = swarm(strategy=how, checkpoint={"every": 2, "path": tmp_path / "state"})
    saving.learn("Pendulum-v1", rounds=2)
    resumed = saving.learn("Pendulum-v1", rounds=4, resume=tmp_path / "state")
    assert resumed.figures["model_hash"] == whole.figures["model_hash"]


def test_a_decision_transformer_learns_from_a_log_and_follows_the_wanted_return(tmp_path):
    def lake():
        return gymnasium.make("FrozenLake-v1", is_slippery=False)

    rows = ["episode,state,action,reward"]
    for episode, actions in enumerate([[1, 1, 2, 1, 2, 2], [1, 1, 1], [2, 1]]):
        environment = lake()
        state, _ = environment.reset()
        for action in actions:
            following, reward, *_ = environment.step(action)
            rows.append(f"{episode},{state},{action},{reward}")
            state = following
    (tmp_path / "log.csv").write_text("\n".join(rows))
    how = {"kind": "decision_transformer", "episodes": tmp_path / "log.csv", "target_return": 1}
    assert swarm(strategy=how).learn(lake, rounds=10, report=tmp_path / "run").loss == -1
    policy = starling.Policy(tmp_path / "run", lake())
    assert (play(policy, lake()), play(policy, lake(), target_return=0)) == (1, 0)


@pytest.mark.parametrize("topology", ["mesh", "star"])
@pytest.mark.parametrize("fault, error, words", [
    (lambda: 1 / 0, ZeroDivisionError, "zero"),
    (lambda: (0, 1, True, {}), ValueError, "expected 5"),
    (lambda: (0, np.nan, True, False, {}), ValueError, "reward nan"),
    (lambda: (0, 1e39, True, False, {}), ValueError, "finite in float32"),
    (lambda: (0, None, True, False, {}), ValueError, "reward None"),
    (lambda: (0, 0, True, False, None), TypeError, "info None"),
    (lambda: (-1, 0, True, False, {}), ValueError, "is not in Discrete")])
def test_a_fault_of_the_environment_is_raised(fault, error, words, topology):
    with pytest.raises(error, match=words):
        swarm(topology={"kind": topology}).learn(echo(lambda: spaces.Discrete(2), fault), rounds=2)


def test_a_policy_rejects_nan_and_other_bounds(tmp_path):
    swarm(strategy={"local_steps": 8}).learn("Pendulum-v1", rounds=1, report=tmp_path / "run")
    environment = gymnasium.make("Pendulum-v1")
    with pytest.raises(ValueError, match="not finite"):
        starling.Policy(tmp_path / "run", environment).act([0, np.nan, 0])
    environment.action_space = spaces.Box(10, 20)
    with pytest.raises(ValueError, match="does not fit"):
        starling.Policy(tmp_path / "run", environment)


def test_wrong_environments_are_rejected():
    single = gymnasium.make("CartPole-v1")
    mixed = echo(lambda: spaces.Tuple([spaces.Discrete(2), spaces.Box(0, 1)]))
    for environment, error, words in [
            (single, TypeError, "a function"), (lambda: single, ValueError, "new environment"),
            ("CartPol-v1", ValueError, "CartPole"), ("os:X-v0", ValueError, "names a module"),
            (None, ValueError, "pass one"), (mixed, ValueError, "only of boxes")]:
        with pytest.raises(error, match=words):
            swarm().learn(environment, rounds=1)
    with pytest.raises(ValueError, match="continuous"):
        swarm(strategy={"kind": "dqn"}).learn("Pendulum-v1")
    with pytest.raises(ValueError, match="remove either"):
        swarm(environment={"kind": "grid"}).learn(lambda: gymnasium.make("CartPole-v1"))
    with pytest.raises(ValueError, match="remove either"):
        swarm(environment={"kind": "grid"}).learn("CartPole-v1")
    with pytest.raises(ValueError, match="NormalizeObservation keeps"):
        normalise = gymnasium.wrappers.NormalizeObservation
        swarm().learn(lambda: normalise(gymnasium.make("CartPole-v1")), rounds=1)
    with pytest.warns(UserWarning, match="no time limit"):
        swarm(strategy={"kind": "sarsa"}).learn(lambda: Echo(spaces.Discrete(2)), rounds=1)


def test_equal_sizes_do_not_hide_another_environment(tmp_path):
    class Mirror(Echo):
        pass

    def make(kind=Echo, high=1):
        return lambda: gymnasium.wrappers.TimeLimit(kind(spaces.Box(0, high)), 5)

    state, run = tmp_path / "state", tmp_path / "run"
    saving = swarm(strategy={"local_steps": 8}, checkpoint={"every": 1, "path": state})
    saving.learn(make(), rounds=1, report=run)
    with pytest.raises(ValueError, match="checkpoint is for .Echo.* not for .Mirror"):
        saving.learn(make(Mirror), rounds=2, resume=state)
    with pytest.raises(ValueError, match=r"to \[1\]; this run needs .* to \[2\]"):
        swarm().learn(make(high=2), rounds=1, start_from=run)
    assert swarm().learn(make(Mirror), rounds=1, start_from=run).figures["rounds"] == 1
    discrete = make()()
    discrete.observation_space = spaces.Discrete(1)
    with pytest.raises(ValueError, match="does not fit Discrete"):
        starling.Policy(run, discrete)


def test_a_transformer_rejects_other_episodes_on_resuming_and_other_heads_on_starting(tmp_path):
    log, state, run = tmp_path / "log.csv", tmp_path / "state", tmp_path / "run"
    how = {"kind": "decision_transformer", "episodes": log}
    saving = swarm(strategy=how, checkpoint={"every": 1, "path": state})
    log.write_text("episode,state,action,reward\n0,0,1,1\n")
    saving.learn("FrozenLake-v1", rounds=1, report=run)
    saving.learn("FrozenLake-v1", rounds=2, resume=state)
    log.write_text("episode,state,action,reward\n0,0,2,1\n")
    with pytest.raises(ValueError, match="other episodes"):
        saving.learn("FrozenLake-v1", rounds=3, resume=state)
    with pytest.raises(ValueError, match="heads 2 .* needs .* heads 4"):
        swarm(strategy={**how, "heads": 4}).learn("FrozenLake-v1", rounds=1, start_from=run)


def test_a_goal_for_a_missing_success_rate_is_warned_of():
    with pytest.warns(UserWarning, match="until_accuracy had no effect"):
        swarm(rounds={"max": 1, "until_accuracy": 0.9}).learn("CartPole-v1")


def test_evaluate_repeats_the_return_of_a_run_and_takes_overrides(tmp_path):
    file = tmp_path / "pole.yaml"
    file.write_text("swarm: {nodes: 2}\nenvironment: {kind: cart_pole}\nstrategy: {kind: ppo}")
    result = starling.Swarm(file).learn(rounds=2, report=tmp_path / "run")

    def evaluate(*more):
        command = [os.environ["STARLING_PROGRAM"], "evaluate", tmp_path / "run", file, "--json"]
        return subprocess.run([*command, *more], capture_output=True, text=True)

    assert json.loads(evaluate().stdout)["return"] == -result.loss
    assert json.loads(evaluate("--set", "environment.max_steps=5").stdout)["return"] == 5
    assert "25 states" in evaluate("--set", "environment.kind=grid").stderr


@pytest.mark.parametrize("other", ["FrozenLake-v1", "FrozenLake8x8-v1"])
def test_hosts_reject_functions_that_create_different_environments(other, tmp_path):
    listed = [{"name": name, "address": f"127.0.0.1:{port}", "nodes": 1,
               "peer": calls.make_key(tmp_path / f"{name}.key")}
              for name, port in zip("ab", free_ports(2))]
    (tmp_path / "swarm.yaml").write_text(json.dumps({
        "swarm": {"nodes": 2}, "topology": {"kind": "mesh"}, "strategy": {"kind": "sarsa"},
        "rounds": {"max": 1, "deadline": "2s"},
        "hosts": {"list": listed, "start_within": "15s", "return_within": "1s"}}))
    script = ("import gymnasium, starling, sys; _, name, id = sys.argv; "
              "starling.Swarm('swarm.yaml').learn(lambda: gymnasium.make(id), host=name, "
              "key=name + '.key')")
    running = [subprocess.Popen([sys.executable, "-c", script, *words], cwd=tmp_path,
                                stderr=subprocess.PIPE, text=True)
               for words in (("a", "FrozenLake-v1"), ("b", other))]
    for process in running:
        errors = process.communicate(timeout=60)[1]
        if other == "FrozenLake-v1":
            assert process.returncode == 0 and "differs" not in errors, errors
        else:
            assert process.returncode != 0 and "the environment" in errors, errors


@pytest.mark.parametrize("low, high", [(10, 20), (-1000, 1000), (0, 0.001)])
def test_continuous_actions_are_learned_whatever_their_bounds(low, high, tmp_path):
    class Dial(gymnasium.Env):
        observation_space, action_space = spaces.Discrete(2), spaces.Box(low, high)

        def reset(self, seed=None, options=None):
            return 1, {}

        def step(self, action):
            return 1, -abs((action[0] - low) / (high - low) - 0.8), True, False, {}

    run, exported = tmp_path / "run", tmp_path / "policy.onnx"
    result = swarm(strategy={"local_steps": 256, "learning_rate": 0.003}).learn(
        lambda: gymnasium.wrappers.TimeLimit(Dial(), 1), rounds=20, report=run, virtual_time=True)
    assert result.loss < 0.05
    subprocess.run([os.environ["STARLING_PROGRAM"], "export", run, "-o", exported], check=True)
    for path in (run, exported):
        assert play(starling.Policy(path, Dial()), Dial()) == pytest.approx(-result.loss, abs=1e-4)
    Dial.action_space = spaces.Box(-2, -1)
    with pytest.raises(ValueError, match="other bounds"):
        starling.Policy(exported, Dial()).act(1)


def test_the_keys_of_a_dict_are_matched_by_name(tmp_path):
    def world(keys):
        parts = [(key, spaces.Discrete(2 + (key == "b"))) for key in keys]
        return echo(lambda: spaces.Dict(parts))()

    nodes = set()
    learner = swarm(strategy={"kind": "q_learning"},
                    checkpoint={"every": 3, "path": tmp_path / "checkpoint"})
    learner.learn(lambda node: nodes.add(node) or world(["ab", "ba"][node]), rounds=3,
                  report=tmp_path / "run")
    assert nodes == {0, 1}
    for keys in "ab", "ba":
        assert starling.Policy(tmp_path / "run", world(keys)).evaluate(30)["return"] == 0
    with pytest.raises(ValueError, match="does not fit"):
        starling.Policy(tmp_path / "run", world("cb"))
    with pytest.raises(ValueError, match="another order"):
        learner.learn(lambda: world("ba"), rounds=4, resume=tmp_path / "checkpoint")


def test_an_early_stop_is_scored_on_fresh_episodes(tmp_path):
    result = swarm(strategy={"kind": "q_learning"}, environment={"max_steps": 50}, evaluation={},
                   rounds={"max": 30, "patience": 10}).learn("Blackjack-v1", report=tmp_path)
    played = starling.Policy(tmp_path, gymnasium.make("Blackjack-v1", 50)).evaluate(2000)
    metrics = result.figures["metrics"]
    assert metrics["return_standard_error"] == pytest.approx(0.95 / 200**0.5, rel=0.1)
    assert abs(metrics["return"] - played["return"]) < 3 * metrics["return_standard_error"]
    assert metrics["return"] != max(one["return"] for one in result.history)


def test_a_flat_return_is_diagnosed_and_an_id_takes_arguments():
    figures = swarm(strategy={"local_steps": 64}).learn("MountainCar-v0", rounds=1).figures
    assert "did not improve" in figures["diagnosis"] and figures["samples"] == 128
    lake = {"kwargs": {"is_slippery": False, "desc": ["SF", "HG"]}}
    result = swarm(strategy={"kind": "q_learning"}, environment=lake).learn(
        "FrozenLake-v1", rounds=2)
    assert (result.figures["metrics"]["episode_length"], result.figures["diagnosis"]) == (2, "")
    with pytest.warns(Warning, match="ranges from 19 to 21"):
        swarm(strategy={"local_steps": 8}).learn(echo(lambda: spaces.Box(19, 21)), rounds=1)


@pytest.mark.parametrize("kind", ["q_learning", "double_q", "sarsa", "monte_carlo", "dqn", "ppo"])
def test_no_masked_action_is_taken_even_across_a_checkpoint(kind, tmp_path):
    class Strict(gymnasium.Wrapper):
        def __init__(self):
            super().__init__(gymnasium.make("Taxi-v4", 20))

        def step(self, action):
            assert self.unwrapped.action_mask(self.unwrapped.s)[action]
            return self.env.step(action)

    learner = swarm(strategy={"kind": kind, "action_mask": True, "local_steps": 32},
                    checkpoint={"every": 1, "path": tmp_path / "checkpoint"})
    whole = learner.learn(Strict, rounds=2, report=tmp_path / "run")
    learner.learn(Strict, rounds=1)
    resumed = learner.learn(Strict, rounds=2, resume=tmp_path / "checkpoint")
    assert resumed.figures["model_hash"] == whole.figures["model_hash"]
    policy = starling.Policy(tmp_path / "run", Strict())
    assert policy.evaluate(3)["return"] >= -20
    with pytest.raises(ValueError, match="action mask"):
        policy.act(0)
