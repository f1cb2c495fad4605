"""SCAFFOLD, shared weights, and the cases in which Member must not guess."""
import pytest
import starling
import torch
from members import client_with, mesh
from starling.pytorch import Member
from torch import nn
from torch_members import batches, train


def sgd(net, rate=0.1):
    return torch.optim.SGD(net.parameters(), lr=rate)


def test_scaffold_reaches_the_pooled_optimum_and_resumes(tmp_path):
    def member(node):
        net, x = nn.Linear(1, 1, bias=False), torch.full((2, 1), 1.0 + 2 * node)
        nn.init.zeros_(net.weight)
        return Member(net, sgd(net, 0.02), [(x, x * 10 * node)] * 10, loss=nn.MSELoss())

    swarm = mesh(2, strategy={"kind": "scaffold"}, checkpoint={"every": 2, "path": tmp_path / "c"})
    assert mesh(2).train(member, rounds=40).parameters[0] < 8
    assert swarm.train(member, rounds=40).parameters[0] == pytest.approx(9, abs=1e-3)
    whole = swarm.train(member, rounds=4).parameters[0]
    swarm.train(member, rounds=2)
    assert swarm.train(member, rounds=4, resume=tmp_path / "c").parameters[0] == whole


def test_a_squeezed_last_row_is_a_prediction():
    class Squeezed(nn.Linear):
        def forward(self, x):
            return super().forward(x).squeeze()

    def member(sizes):
        net = Squeezed(1, 1)
        return Member(net, sgd(net), [(torch.zeros(n, 1), torch.full([n], 3.0)) for n in sizes])

    assert mesh(1).train(member([4, 1]), rounds=30).arrays()["bias"] == pytest.approx(3, abs=1e-3)
    with pytest.raises(ValueError, match="its prediction or its loss"):
        mesh(1).train(member([1]))


def test_a_penalty_beside_the_logits_is_not_the_loss():
    class Penalised(nn.Linear):
        def forward(self, x):
            return super().forward(x), 1e-3 * self.weight.square().sum()

    with pytest.raises(ValueError, match="pass loss="):
        train(lambda: Penalised(4, 2))
    assert train(lambda: Penalised(4, 2),
                 loss=lambda out, y: nn.functional.cross_entropy(out[0], y) + out[1]).accuracy > 0.9


@pytest.mark.parametrize("interval, steps", [("round", 1), ("epoch", 2), ("batch", 8)])
def test_a_schedule_follows_the_rounds_of_the_swarm(interval, steps):
    net = nn.Linear(4, 2)
    schedule = torch.optim.lr_scheduler.ExponentialLR(sgd(net), 0.9)
    member = Member(net, schedule.optimizer, batches(0), epochs=2, scheduler=schedule,
                    scheduler_interval=interval)
    for number in 3, 7:
        member.fit(member.get_parameters({}), {"round": number})
    assert schedule.last_epoch == 7 * steps


def test_batch_norm_can_be_frozen_or_personal():
    def normed():
        return nn.Sequential(nn.BatchNorm1d(4).requires_grad_(False).eval(), nn.Linear(4, 2))

    assert not train(normed, freeze_batch_norm=True).arrays()["0.running_mean"].any()
    with pytest.warns(UserWarning, match="freeze_batch_norm"):
        result = train(normed, swarm=mesh(strategy={"personal": ["0."]}))
    assert len({one.arrays()["0.running_mean"][0] for one in result.personal.values()}) == 3


def test_members_share_large_frozen_weights_during_the_run_only():
    nets, addresses = [], set()

    def large():
        nets.append(nn.Sequential(nn.Linear(4, 2)))
        nets[-1].frozen = nn.Parameter(torch.zeros(2 << 20), requires_grad=False)
        return nets[-1]

    train(large, run={"devices": ["cpu"],
                      "on_round": lambda _: addresses.update(n.frozen.data_ptr() for n in nets)})
    nets[0].frozen += 1
    nets[1].frozen += 2
    assert len(addresses) == 1 and [one.frozen[0] for one in nets] == [1, 2, 0]


def test_a_missing_device_is_named():
    with pytest.raises(ValueError, match="devices: cuda:99 cannot be used"):
        train(run={"devices": ["cuda:99"]})


def test_clients_with_one_global_module_take_turns():
    net, start = nn.Linear(4, 2), nn.Linear(4, 2).state_dict()

    def fit(self, parameters, config):
        net.load_state_dict({name: torch.tensor(one) for name, one in parameters.items()})
        for x, y in batches(self.node) * 8:
            net.zero_grad()
            nn.functional.cross_entropy(net(x), y).backward()
            sgd(net).step()
        return net.state_dict(), 1, {}

    client = client_with(get_parameters=lambda *_: start, fit=fit)
    swarm = starling.Swarm(nodes=4, topology={"kind": "star"})
    assert len({swarm.train(client, rounds=3, threads=threads).figures["model_hash"]
                for threads in (1, 4)}) == 1
