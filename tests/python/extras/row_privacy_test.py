"""Row privacy for a Member: with Starling's noise, and with an Opacus engine of the user's own."""
import math

import numpy as np
import opacus
import pytest
import scipy.stats
import state_folder
import torch
from hugging_face_member_test import with_lora
from members import mesh
from starling.pytorch import Member
from torch import nn
from torch.utils.data import DataLoader, TensorDataset, WeightedRandomSampler

ONE_STEP = {"epsilon": 100, "noise_multiplier": 1, "sample_rate": 1, "rows": 1, "clip": 0.5,
            "danger_seeded_noise": True}
pytestmark = pytest.mark.filterwarnings("ignore:.*NOT PRIVATE")


def member(make, rows, collate=None, **options):
    torch.manual_seed(0)
    net = make()
    return Member(net, torch.optim.SGD(net.parameters(), lr=1),
                  DataLoader(rows, 16, collate_fn=collate), **options)


def trained(one, steps=1, **privacy):
    state_folder.forget_ledgers()
    result = mesh(1, privacy={**ONE_STEP, **privacy},
                  strategy={"local_steps": steps}).train(one, rounds=1)
    assert math.isnan(result.history[0]["train_loss"])
    return np.concatenate([one.ravel() for one in result.parameters])


def points(count=40):
    x = torch.randn(count, 4, generator=torch.Generator().manual_seed(1))
    return list(zip(x, (x[:, 0] > 0).long()))


def linear():
    return nn.Linear(4, 2)


class Centred(nn.Module):
    def forward(self, x):
        return 2 * x - x.mean(0)


class Recurrent(nn.LSTM):
    def forward(self, x):
        return super().forward(x[None])[0][0]


@pytest.mark.parametrize("make, options, warning", [
    (linear, {}, None), (linear, {"loss": nn.CrossEntropyLoss(torch.tensor([1e3, 1]))}, None),
    (linear, {"step": lambda net, b: nn.functional.cross_entropy(net(b[0]), b[1])}, None),
    (lambda: nn.Sequential(Centred(), linear()), {}, "mixes the rows"),
    (lambda: Recurrent(4, 2), {}, "opacus.layers.DPLSTM")])
def test_one_more_row_adds_its_own_clipped_gradient(make, options, warning, recwarn):
    x, y = torch.tensor([9.0, -9, 9, 9]), torch.tensor(0)
    net = member(make, []).module
    gradient = torch.cat([one.ravel() for one in torch.autograd.grad(
        nn.functional.cross_entropy(net(x[None]), y[None]), net.parameters())])
    without, plus, broken = (trained(member(make, points() + more, **options))
                             for more in ([], [(x, y)], [(x * math.nan, y)]))
    assert np.linalg.norm(without - plus) <= 0.5
    assert without - plus == pytest.approx(gradient * min(1, 0.5 / gradient.norm()), abs=2e-3)
    assert broken == pytest.approx(without, abs=1e-4)
    slow = [str(one.message) for one in recwarn if "one row at a time" in str(one.message)]
    assert warning in slow[0] if warning else not slow


def test_with_lora_on_text_the_unit_is_one_record():
    def padded(records):
        labels = nn.utils.rnn.pad_sequence(records, batch_first=True, padding_value=-100)
        return {"input_ids": labels.clamp(min=0), "labels": labels}

    records = [torch.tensor([1, 2])] * 12
    without, plus = (trained(member(with_lora, records + more, padded), clip=1e-3)
                     for more in ([], [torch.arange(8).flip(0)]))
    assert 0.99e-3 < np.linalg.norm(without - plus) <= 1e-3


def test_the_noise_has_its_size_without_any_row_and_is_secret():
    first, second = (trained(member(lambda: nn.Linear(100, 1000), []), danger_seeded_noise=False)
                     for _ in range(2))
    assert (first - second).std() == pytest.approx(0.5 * 2 ** 0.5, rel=0.03)  # 13 deviations


def test_the_canary_audit_stays_below_epsilon_and_notices_too_little_noise():
    """Steinke et al. 2023, without the term of delta, which would only lower the bound."""
    count, guesses = 2000, 50
    included = np.random.default_rng(0).random(count) < 0.5
    canaries = TensorDataset(10 * torch.eye(count)[included], torch.zeros(included.sum()))

    def bound(**privacy):
        one = member(lambda: nn.Linear(count, 1, bias=False), canaries,
                     loss=lambda outputs, _: outputs.mean())
        order = np.argsort(trained(one, 10, sample_rate=0.5, rows=2, **privacy))
        right = included[order[:guesses]].sum() + (~included[order[-guesses:]]).sum()
        rate = scipy.stats.beta.ppf(0.05, right, 2 * guesses - right + 1)
        return math.log(rate / (1 - rate))

    assert 0 < bound(epsilon=3, noise_multiplier=0) < 3 < bound(noise_multiplier=0.5)


class Remembers(nn.Linear):
    def forward(self, x):
        self.bias.data[0] = x.max()
        return super().forward(x)


@pytest.mark.parametrize("make, message", [
    (lambda: nn.Sequential(nn.BatchNorm1d(4), linear()), r"'0', a BatchNorm1d.*GroupNorm\(1, 4\)"),
    (lambda: nn.Embedding(4, 2, max_norm=1), "without max_norm"),
    (lambda: Remembers(4, 2), r"changes \['bias'\] in its forward pass")])
def test_layers_that_leak_are_named(make, message):
    with pytest.raises(ValueError, match=message):
        trained(member(make, points()))


def test_a_client_that_bypasses_the_private_steps_is_rejected():
    class Bypass(Member):
        def fit(self, parameters, config):
            return super().fit(parameters, {})

    net = linear()
    optimizer = torch.optim.SGD(net.parameters(), lr=1)
    with pytest.raises(ValueError, match="would not be private"):
        trained(Bypass(net, optimizer, DataLoader(points(), 4)))
    with pytest.raises(ValueError, match="WeightedRandomSampler"):
        trained(Member(net, optimizer, DataLoader(points(), 4,
                                                  sampler=WeightedRandomSampler([1], 9))))


@pytest.mark.parametrize("mode", ["hooks", "ghost"])
def test_the_users_own_engine_has_secret_noise_and_counts_every_step(tmp_path, mode):
    engines = []

    def private(node):
        torch.manual_seed(0)
        net = nn.Sequential(linear())
        engines.append(opacus.PrivacyEngine(accountant="rdp"))
        net, optimizer, *loss, loader = engines[-1].make_private(
            module=net, optimizer=torch.optim.SGD(net.parameters(), lr=0.1), noise_multiplier=1,
            data_loader=DataLoader(points(), 1), max_grad_norm=1, grad_sample_mode=mode,
            criterion=nn.CrossEntropyLoss())
        return Member(net, optimizer, loader, DataLoader(points(), 8), *loss)

    swarm = mesh(1, checkpoint={"every": 1, "path": tmp_path / "state"})
    assert len({swarm.train(private, rounds=2).figures["model_hash"] for _ in range(2)}) == 2
    with pytest.warns(UserWarning, match="followed the checkpoint"):
        swarm.train(private, rounds=3, resume=tmp_path / "state")
    assert sum(steps for *_, steps in engines[-1].accountant.history) == 120
