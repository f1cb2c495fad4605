"""A plain PyTorch script against itself alone, against Member, and on several ranks."""
import inspect
import json

import pytest
import starling
import state_folder
import torch
from script_runs import Folder, distance, processes_in
from starling.pytorch import Member
from torch import nn


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path, "loop_script.py", swarm={"nodes": 2})


def model_in(path):
    return {name: torch.tensor(one) for name, one in starling.load(path).arrays().items()}


def member(node):
    draw, rows = torch.Generator().manual_seed(node), [48, 24][node]
    labels = torch.randint(3, [rows], generator=draw)
    inputs = torch.eye(3, 8)[labels] * 3 + torch.randn(rows, 8, generator=draw)
    torch.manual_seed(0)
    net = nn.Sequential(nn.Linear(8, 15), nn.ReLU(), nn.Linear(15, 3))
    return Member(net, torch.optim.SGD(net.parameters(), 0.1, momentum=0.5),
                  list(zip(inputs.split(12), labels.split(12))))


def test_one_node_has_the_weights_of_the_script_alone(folder):
    folder.alone(CONFIG=json.dumps({"random": True, "decay": 0.8}))
    alone = torch.load(folder.path / "final-0.pt")
    folder.run("swarm.nodes=1", "--config=random=true", "--config=decay=0.8", "--report", "run")
    assert distance(alone, model_in(folder.path / "run")) == 0
    assert distance(alone, torch.load(folder.path / "final-0.pt")) == 0


@pytest.mark.parametrize("section, keys", [
    ("strategy", {"kind": "scaffold"}), ("strategy", {"kind": "fedprox", "mu": 0.5}),
    ("exchange", {"compression": "top_k:0.3"})])
def test_it_equals_a_member(folder, section, keys):
    folder.run(*(f"{section}.{key}={value}" for key, value in keys.items()), "--report", "run")
    wanted = starling.Swarm(nodes=2, topology={"kind": "star"}, **{section: keys}).train(
        member, rounds=4)
    assert distance(wanted.state_dict(), model_in(folder.path / "run")) < 1e-6


def test_personal_layers_by_type_survive_a_checkpoint(folder):
    flags = ("--config=random=true", "--config=decay=0.8", "strategy.personal=[type:BatchNorm]",
             "checkpoint.every=2", "checkpoint.path=saved")
    folder.run(*flags, "--report", "whole")
    (folder.path / "saved").unlink()
    folder.run(*flags, "rounds.max=2")
    folder.run(*flags, "--resume", "saved")
    first, second = (torch.load(folder.path / f"final-{node}.pt") for node in range(2))
    assert distance(second, model_in(folder.path / "whole/personal-1.safetensors")) == 0
    assert [name for name in first if not first[name].equal(second[name])] == [
        "1.weight", "1.bias", "1.running_mean", "1.running_var"]


def test_a_resumed_script_takes_its_new_rate(folder):
    flags = "checkpoint.every=2", "checkpoint.path=saved"
    folder.run(*flags, "rounds.max=2", "--report", "half")
    folder.run(*flags, "--config=rate=1e-9", "--resume", "saved", "--report", "run")
    assert distance(model_in(folder.path / "half"), model_in(folder.path / "run")) < 1e-6


@pytest.mark.parametrize("parallel, strategy", [("ddp", "sgd"), ("fsdp", "scaffold")])
def test_two_sites_of_two_ranks_equal_two_plain_sites(folder, parallel, strategy):
    flags = (f"strategy.kind={strategy}", "checkpoint.every=2")
    plain = folder.run(*flags, "checkpoint.path=unused", "--report", "plain")
    flags += ("--ranks", "2", f"--config=parallel={parallel}", "checkpoint.path=saved")
    folder.run(*flags, "rounds.max=2")
    result = folder.run(*flags, "--resume", "saved", "--report", "run")
    assert distance(model_in(folder.path / "plain"), model_in(folder.path / "run")) < 1e-5
    assert result["loss"] == pytest.approx(plain["loss"], abs=1e-5)
    assert not processes_in(folder.path)


def test_isolated_ranks_equal_plain_sites(tmp_path):
    folder = Folder(tmp_path, "loop_script.py", (1, 1))
    plain = folder.run()
    with folder.federation(ranks=2, isolation="required") as sites:
        figures = sites.verified(sites.train("--config=parallel=ddp"))["figures"]
    assert figures["loss"] == pytest.approx(plain["loss"], abs=1e-5)


def test_an_isolated_member_trains_privately_and_is_charged(tmp_path):
    folder = Folder(tmp_path, "loop_script.py", (1, 1))
    with folder.federation({"epsilon": 5}, isolation="required") as sites:
        (sites.folder / "client/client.py").write_text(
            "import torch\nfrom torch import nn\nfrom starling.pytorch import Member\n"
            + inspect.getsource(member) + "def make_client(path, config): return member(0)\n")
        run = sites.submit("--code=client", "--set=privacy.epsilon=3",
                           "--set=privacy.sample_rate=0.25", file="code.yaml")
        sites.approve(run, "north", "south")
        assert sites.verified(run)["figures"]["epsilon"] == pytest.approx(3, 0.02)
        assert (sites.folder / "north/ledgers/patients.ledger").exists()


def test_ranks_that_train_apart_are_rejected(folder):
    folder.run("swarm.nodes=1", "--ranks", "2", status=1)
    assert "the ranks have trained different models" in folder.said
    assert not processes_in(folder.path)


def test_make_private_takes_the_steps_of_a_private_member(folder):
    privacy = {"epsilon": 8, "sample_rate": 0.05, "danger_seeded_noise": True}
    result = folder.run("--config=private=true", "strategy.local_steps=15", "--report", "run",
                        *(f"privacy.{key}={json.dumps(one)}" for key, one in privacy.items()))
    with pytest.warns(UserWarning):
        wanted = starling.Swarm(nodes=2, topology={"kind": "star"}, privacy=privacy,
                                strategy={"local_steps": 15}).train(member, rounds=4)
    assert distance(wanted.state_dict(), model_in(folder.path / "run")) < 1e-4
    assert result["privacy"]["steps"] == 60


@pytest.mark.parametrize("flags", [(), ("--ranks", "2", "--config=parallel=ddp", "swarm.nodes=1")])
def test_a_restarted_loop_has_the_same_bits(folder, flags):
    flags = (*flags, "--config=decay=0.5", "checkpoint.every=1", "checkpoint.path=saved")
    whole = folder.run(*flags)
    (folder.path / "saved").unlink()
    restarted = folder.run(*flags, "--config=dies_in=3")
    assert (restarted["restarts"], restarted["model_hash"]) == (1, whole["model_hash"])
    assert not processes_in(folder.path)


def test_the_private_steps_before_a_crash_stay_charged(folder):
    flags = ("--config=private=true", "strategy.local_steps=3", "privacy.sample_rate=0.25",
             "privacy.noise_multiplier=2", "--config=dies_in=2")
    assert folder.run(*flags, "privacy.epsilon=50")["privacy"]["steps"] == 4 * 3 + 3
    (folder.path / "died").unlink()
    state_folder.forget_ledgers()
    bounded = folder.run(*flags[:3], flags[-1], "privacy.epsilon=3")
    assert bounded["restarts"] == 1 and bounded["privacy"]["epsilon"] <= 3


def test_protections_give_one_model_in_all_three_ways(tmp_path):
    folder = Folder(tmp_path, "loop_script.py", (1, 1, 1))
    secure = ("--set=secure_aggregation.enabled=true", "--config=random=true")
    robust = ("--set=aggregation.rule=median", "--set=exchange.compression=int8",
              "--set=strategy.kind=scaffold")
    personal = ("--set=strategy.personal=[type:BatchNorm]", "--config=random=true")
    private = ("--config=private=true", "--config=scale=20", "--set=privacy.epsilon=3")
    with folder.federation({"epsilon": 5}) as sites:
        assert sites.verified(sites.train(*private))["figures"]["epsilon"] == pytest.approx(3, 0.02)
        assert json.loads(sites.lab("sites", "--json"))[0]["datasets"]["patients"]["spent"] > 2.9
    assert folder.on_hosts(*private)[1]["privacy"]["epsilon"] == pytest.approx(3, 0.02)
    with folder.federation() as sites:
        for flags in secure, robust[::2], robust[:2], personal:
            here = folder.run(*flags, "--report", "run")
            assert folder.on_hosts(*flags)[1]["model_hash"] == here["model_hash"]
            sites.verified(run := sites.train(*flags))
            assert distance(*(model_in(one / "model.safetensors")
                              for one in (sites.folder / run, tmp_path / "run"))) == 0
