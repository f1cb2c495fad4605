"""Member: what travels, the saved model, checkpoints, strategies, threads and hosts."""
import os
import subprocess
import sys

import guests_test
import numpy as np
import pytest
import starling
import torch
from members import SOURCE, client_with, mesh, run_hosts
from old_checkpoints import remove_client_states
from starling._members import state_tree, tensor_file
from starling._members.tensors import to_state_dict
from starling.pytorch import Member, loader
from torch import nn
from torch_members import batches, linear, member, train


class Mixed(nn.Module):
    """Has an entry of every kind; `frozen` numbers are frozen beside the first layer."""

    def __init__(self, frozen=10):
        super().__init__()
        self.base = nn.Linear(4, 4).requires_grad_(False)
        self.table = nn.Parameter(torch.randn(frozen), requires_grad=False)
        self.norm, self.head, self.twin = nn.BatchNorm1d(4), nn.Linear(4, 2), nn.Linear(4, 2)
        self.twin.weight = self.head.weight
        self.scale = nn.Parameter(torch.ones((), dtype=torch.bfloat16))
        self.register_buffer("order", torch.randperm(4))
        self.register_buffer("ids", torch.tensor([2 ** 40 + 1]))
        self.register_buffer("used", torch.tensor([True, False]))
        self.register_buffer("mask", torch.full((3, 3), -torch.inf).triu(1))
        self.register_buffer("constant", torch.rand(9, dtype=torch.float64))

    def forward(self, x):
        x = self.norm(self.base(x)[:, self.order])
        return (self.head(x) + self.twin(x)) * self.scale


def assert_same_state(found, expected):
    assert list(found) == list(expected)
    for name, tensor in expected.items():
        assert found[name].dtype == tensor.dtype and torch.equal(found[name], tensor), name


def test_an_old_checkpoint_with_frozen_parameters_in_its_vector_resumes(tmp_path):
    def make():
        return nn.Sequential(nn.Linear(4, 4).requires_grad_(False), nn.Linear(4, 2))

    path = tmp_path / "checkpoint"
    saving = mesh(checkpoint={"every": 1, "path": path})
    whole = train(make, share_all=True, run={"rounds": 4})
    train(make, swarm=saving, share_all=True, run={"rounds": 2})
    remove_client_states(path, parameters=30)
    with pytest.warns(UserWarning, match="parameters only"):
        train(make, swarm=saving, run={"rounds": 3, "resume": path})
    rest = train(make, swarm=saving, run={"rounds": 4, "resume": path})
    assert_same_state(rest.state_dict(), whole.state_dict())


def test_the_result_and_the_file_go_into_load_state_dict(tmp_path):
    result = train(Mixed, run={"report": tmp_path})
    state, fresh = result.state_dict(), member(7, Mixed)
    fresh.module.load_state_dict(state)
    assert_same_state(state, fresh.module.state_dict())
    assert_same_state(to_state_dict(tensor_file.read(tmp_path).tensors), state)
    assert [one.shape for one in result.parameters] == [one.shape for one in state.values()]
    first = member(0, Mixed).module.state_dict()
    for name in "base.weight", "order", "ids", "used", "mask", "constant":
        assert torch.equal(state[name], first[name]), name
    assert state["norm.num_batches_tracked"] == 20
    for parameters in state, result.parameters:
        assert fresh.evaluate(parameters, {})[0] == pytest.approx(result.loss, rel=1e-5)


def test_the_safetensors_package_reads_and_writes_such_files(tmp_path):
    files = pytest.importorskip("safetensors.torch")
    result, net = train(Mixed, run={"report": tmp_path}), Mixed()
    net.load_state_dict(files.load_file(tmp_path / "model.safetensors"))
    assert_same_state(net.state_dict(), result.state_dict())
    files.save_model(net, str(tmp_path / "without-ties"))
    again = train(Mixed, rate=0, run={"rounds": 1, "start_from": tmp_path / "without-ties"})
    for name in "base.weight", "head.weight", "twin.weight", "scale", "order":
        assert torch.equal(again.state_dict()[name], result.state_dict()[name]), name


def test_start_from_replaces_frozen_parameters_and_buffers_too(tmp_path):
    other = member(7, Mixed).module.state_dict()
    train(Mixed, run={"rounds": 1, "initial_parameters": other, "report": tmp_path})
    state = train(Mixed, run={"rounds": 1, "start_from": tmp_path}).state_dict()
    assert torch.equal(state["base.weight"], other["base.weight"])
    assert state["norm.num_batches_tracked"] == 8


def test_frozen_and_tied_parameters_do_not_travel():
    assert sum(one.size for one in member(0, Mixed).get_parameters({})) == 1 + 9 + 16 + 10 + 2
    small, large = (train(lambda: Mixed(frozen), run={"virtual_time": True}).figures["bytes_sent"]
                    for frozen in (10, 100_000))
    assert small == large


def test_a_frozen_parameter_that_is_trained_after_all_ends_the_run():
    def step(module, batch):
        module.table.requires_grad_(True).data += module.training
        return nn.functional.cross_entropy(module(batch[0]), batch[1])

    with pytest.raises(ValueError, match=r"\['table'\] were frozen.*share_all"):
        train(Mixed, step=step)


def test_frozen_parameters_that_change_are_warned_of_or_shared():
    def step(module, batch):
        module.table.data += module.training
        return nn.functional.cross_entropy(module(batch[0]), batch[1])

    with pytest.warns(UserWarning, match=r"\['table'\] were frozen.*share_all"):
        train(Mixed, step=step)
    table = train(Mixed, step=step, share_all=True).state_dict()["table"]
    assert torch.allclose(table, member(0, Mixed).module.table + 20)


def test_members_that_share_a_module_or_have_different_ones_are_rejected():
    one = member(0)
    with pytest.raises(ValueError, match="nodes 0 and 1 share one module"):
        mesh().train(lambda node: one, threads=2)
    with pytest.raises(ValueError, match="share the parameter '0.weight'"):
        mesh().train(lambda node: member(node, lambda: nn.Sequential(one.module)), threads=2)
    with pytest.raises(ValueError, match=r"nodes 1 and 0 have different models.*\['table'\]"):
        mesh().train(lambda node: member(node, lambda: Mixed(10 + node)))


def test_fedprox_adds_the_proximal_term():
    net = nn.Linear(1, 1, bias=False)
    one = Member(net, torch.optim.SGD(net.parameters(), lr=0.5), [torch.ones(1, 1)] * 2,
                 step=lambda module, batch: module(batch).sum())
    # The gradients are 1, and then 1 + mu * (-0.5).
    assert one.fit([np.zeros((1, 1))], {"proximal_mu": 1})[0][0] == -0.75
    start = member(0).module.weight.detach().numpy()
    free, held = (np.linalg.norm(train(swarm=mesh(**sections)).parameters[0] - start)
                  for sections in ({}, {"strategy": {"kind": "fedprox", "mu": 3}}))
    assert held < 0.7 * free


def test_label_flipping_misleads_the_mean_but_not_a_robust_rule():
    def accuracy(count, **sections):
        attack = {"count": count, "attack": "label_flip"}
        return train(swarm=mesh(5, adversaries=attack, **sections)).accuracy

    assert accuracy(4) < 0.2 and accuracy(1, aggregation={"rule": "median"}) > 0.9
    with pytest.raises(ValueError, match="label_flip"):
        train(swarm=mesh(adversaries={"count": 1, "attack": "label_flip"}), step=print)


@pytest.mark.parametrize("interval, steps", [("batch", 24), ("epoch", 6), ("round", 3)])
def test_the_scheduler_steps_at_its_interval(interval, steps):
    net = linear()
    optimizer = torch.optim.SGD(net.parameters(), lr=1)
    one = Member(net, optimizer, batches(0), epochs=2, scheduler_interval=interval,
                 scheduler=torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.5))
    starling.Swarm(nodes=1).train(one, rounds=3)
    assert optimizer.param_groups[0]["lr"] == 0.5 ** steps


SCHEDULERS = {
    "multi-step": lambda one: torch.optim.lr_scheduler.MultiStepLR(one, [1, 3], 0.5),
    "lambda": lambda one: torch.optim.lr_scheduler.LambdaLR(one, lambda step: 1 / (1 + step)),
    "one cycle": lambda one: torch.optim.lr_scheduler.OneCycleLR(one, 0.1, total_steps=9),
    "plateau": lambda one: torch.optim.lr_scheduler.ReduceLROnPlateau(one, "max", patience=2)}


@pytest.mark.parametrize("scheduler, dropout, threads, own_generator", [
    ("multi-step", 0, 2, True), ("lambda", 0, 2, False), ("one cycle", 0.3, 1, False),
    ("plateau", 0.3, 1, True)])
def test_a_resumed_run_ends_with_the_same_bits(tmp_path, scheduler, dropout, threads,
                                               own_generator):
    def make(node):
        net = nn.Sequential(nn.Dropout(dropout), Mixed())
        optimizer = torch.optim.Adam(net.parameters(), lr=0.05)
        data = torch.utils.data.DataLoader(
            torch.utils.data.TensorDataset(*batches(node)[0]), batch_size=8, shuffle=True,
            generator=torch.Generator().manual_seed(node) if own_generator else None)
        return Member(net, optimizer, data, data, scheduler=SCHEDULERS[scheduler](optimizer))

    def run(seed, rounds, name, **keywords):
        torch.manual_seed(seed)
        swarm = mesh(checkpoint={"every": 1, "path": tmp_path / name})
        return swarm.train(make, rounds=rounds, threads=threads, **keywords).state_dict()

    whole = run(0, 5, "whole")
    run(0, 2, "part")
    resumed = run(1, 5, "part", resume=tmp_path / "part")
    # A constant float64 buffer travels as float32, and this process has drawn another.
    assert torch.allclose(resumed.pop("1.constant"), whole.pop("1.constant"), rtol=1e-5)
    assert_same_state(resumed, whole)


@pytest.mark.parametrize("scheduler", ["multi-step", "lambda", "one cycle", "plateau"])
def test_a_restored_schedule_goes_on_at_the_rate_that_the_code_now_gives(scheduler):
    def make(rate):
        net = nn.Linear(2, 1)
        optimizer = torch.optim.Adam(net.parameters(), lr=rate)
        schedule = (torch.optim.lr_scheduler.OneCycleLR(optimizer, rate, total_steps=20)
                    if scheduler == "one cycle" else SCHEDULERS[scheduler](optimizer))
        return Member(net, optimizer, [], scheduler=schedule), optimizer, schedule

    def rates_of_steps(optimizer, schedule):
        for _ in range(6):
            optimizer.step()
            schedule.step(*[1.0] * (scheduler == "plateau"))
            yield optimizer.param_groups[0]["lr"]

    first, *stepped = make(0.05)
    list(rates_of_steps(*stepped))
    second, *resumed = make(0.01)
    second.load_state(first.save_state())
    wanted = [rate / 5 for rate in rates_of_steps(*stepped)]
    assert list(rates_of_steps(*resumed)) == pytest.approx(wanted)


def test_a_state_with_one_hash_of_all_frozen_parameters_is_still_compared():
    first = member(0, lambda: Mixed(2 << 20))
    saved = state_tree.decode(first.save_state())
    del saved["frozen_hashes"]
    earlier = state_tree.encode({**saved, "frozen_hash": first._module_state().frozen_hash()})
    member(0, lambda: Mixed(2 << 20)).load_state(earlier)
    with pytest.raises(ValueError, match="other frozen parameters"):
        member(1, lambda: Mixed(2 << 20)).load_state(earlier)


def test_a_saved_state_that_does_not_fit_is_rejected():
    large = member(0, lambda: Mixed(2 << 20)).save_state()
    assert len(large) < 10_000
    with pytest.raises(ValueError, match="other frozen parameters"):
        member(1, lambda: Mixed(2 << 20)).load_state(large)
    one = member(0)
    adam = Member(one.module, torch.optim.Adam(one.module.parameters()), [])
    with pytest.raises(ValueError, match=r"\['SGD'\], not \['Adam'\]"):
        adam.load_state(one.save_state())
    whole = one.save_state()
    for at in range(len(whole)):
        with pytest.raises(ValueError):
            one.load_state(whole[:at])
        try:
            one.load_state(whole[:at] + b"[" + whole[at + 1:])
        except ValueError as error:
            assert "does not fit" in str(error)


def test_an_optimizer_that_needs_a_closure_works():
    def make(node):
        net = linear()
        return Member(net, torch.optim.LBFGS(net.parameters(), lr=0.1, max_iter=3), batches(node),
                      batches(99))

    torch.manual_seed(0)
    assert mesh().train(make, rounds=3).accuracy > 0.9


@pytest.mark.parametrize("keywords, at_once", [({"threads": 4}, 4), ({"virtual_time": True}, 1)])
def test_members_divide_the_cores_and_leave_the_users_setting(keywords, at_once):
    def fit(self, parameters, config):
        seen.add(torch.get_num_threads())
        return parameters, 1, {}

    seen, before, cores = set(), torch.get_num_threads(), mesh()._describe()["cores"]
    torch.set_num_threads(cores)
    try:
        mesh(4).train(client_with(fit=fit), rounds=3, **keywords)
        assert seen == {max(1, cores // at_once)} and torch.get_num_threads() == cores
    finally:
        torch.set_num_threads(before)


def test_hosts_begin_with_the_first_hosts_frozen_parameters(tmp_path):
    members = {"a": None, "b": member(1, Mixed), "c": member(2, Mixed)}
    base = members["b"].module.base.weight.clone()
    futures = run_hosts(tmp_path, lambda name, swarm, keywords: swarm.train(
        lambda node: members[name], **keywords), (0, 1, 1), "star", roles=("coordinator",))
    for future in futures:
        state = future.result().state_dict()
        Mixed().load_state_dict(state)
        assert torch.equal(state["base.weight"], base)


def test_large_frozen_parameters_that_differ_between_hosts_are_rejected(tmp_path):
    def run(name, swarm, keywords):
        return swarm.train(members[name], **keywords)

    members = {name: member(seed, lambda: Mixed(2 << 20)) for name, seed in (("a", 0), ("b", 1))}
    _, second = run_hosts(tmp_path, run, more="  start_within: 2s\n  return_within: 1s\n")
    with pytest.raises(ValueError, match="other frozen parameters"):
        second.result()


def test_the_example_learns_beside_adversaries():
    printed = subprocess.run([sys.executable, SOURCE / "examples" / "python" / "liars.py"],
                             check=True, capture_output=True, text=True, timeout=280).stdout
    right = dict(line.split(": ") for line in printed.splitlines())
    assert float(right["trimmed_mean"].split("%")[0]) > 85, printed
    assert float(right["mean"].split("%")[0]) < 60, printed


def test_a_module_joins_a_running_swarm_with_a_ticket(request):
    net = nn.Sequential(nn.Flatten(), nn.Linear(196, 8), nn.ReLU(), nn.Linear(8, 10))
    net[1].bias.requires_grad_(False)  # a model in C++ has a place for it all the same
    examples, test = starling.load_data("digits", samples=500, side=14)
    guest = Member(net, torch.optim.SGD(net.parameters(), lr=0.1), loader(examples), loader(test))
    guests_test.Guests.starling = os.environ["STARLING_PROGRAM"]
    hosts = guests_test.Guests("begin")  # three hosts in C++
    hosts.setUp()
    request.addfinalizer(hosts.doCleanups)
    hosts.begin(400)
    news = []
    result = starling.join(hosts.invite("a").stdout, guest, on_news=news.append)
    assert len(result.history) > 3 and result.accuracy > 0.6, news
    assert set(hosts.fleet.wait("a", "b", "c").values()) == {0}


@pytest.mark.parametrize("kind", ["momentum", "nesterov", "adam"])
def test_a_server_optimizer_leaves_running_statistics_to_the_mean(kind):
    def make():
        return nn.Sequential(nn.BatchNorm1d(4), nn.Linear(4, 2))

    plain, stepped = (train(make, swarm=mesh(server={"kind": one}), run={"rounds": 3}).arrays()
                      for one in ("plain", kind))
    for name in "0.running_mean", "0.running_var":  # of the inputs, whatever the weights are
        assert stepped[name] == pytest.approx(plain[name], abs=1e-6)
    assert stepped["1.weight"] != pytest.approx(plain["1.weight"], abs=1e-3)
