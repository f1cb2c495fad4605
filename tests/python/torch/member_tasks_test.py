"""Member: forms of batches, losses, accuracy and metrics."""
import collections
import functools
import math
import types

import pytest
import torch
from members import mesh
from starling.pytorch import Member
from torch import nn
from torch.nn import functional
from torch_members import batches, linear, member, pairs, train


class TwoInputs(nn.Linear):
    def __init__(self):
        super().__init__(4, 2)

    def forward(self, left, right):
        return super().forward(torch.cat([left, right], 1))


class WithOwnLoss(nn.Linear):
    """In the manner of Hugging Face's models."""

    def __init__(self):
        super().__init__(4, 2)

    def forward(self, features=None, labels=None):
        logits = super().forward(features)
        loss = None if labels is None else functional.cross_entropy(logits, labels)
        return types.SimpleNamespace(loss=loss, logits=logits)


class NextToken(nn.Embedding):
    """A causal language model, which shifts the labels itself."""

    def __init__(self):
        super().__init__(3, 3)

    def forward(self, input_ids, labels):
        logits = super().forward(input_ids)
        return {"logits": logits, "loss": functional.cross_entropy(
            logits[:, :-1].flatten(0, 1), labels[:, 1:].flatten())}


def cycles(x, y):
    tokens = (y[:, None] + torch.arange(5)) % 3
    return {"input_ids": tokens, "labels": tokens}


def tokens(x, y):
    return (x > 0).long(), (x > 0).long().masked_fill(x.abs() < 0.5, -100)


def by_step(module, batch):
    loss = functional.cross_entropy(module(batch["a"]["b"]), batch["c"])
    return loss, {"training": module.training}


Row = collections.namedtuple("Row", "x y")
CLASSIFIERS = {
    "list": (linear, lambda x, y: [x, y], {}),
    "named tuple": (linear, Row, {}),
    "NumPy, int32": (linear, lambda x, y: (x.numpy(), y.int().numpy()), {}),
    "column of labels": (linear, lambda x, y: (x, y[:, None]), {}),
    "one-hot": (linear, lambda x, y: (x, functional.one_hot(y, 2).float()), {}),
    "dict": (linear, lambda x, y: {"input": x, "label": y}, {}),
    "dict with more": (linear, lambda x, y: {"id": y, "img": x, "y": y, "path": ["a"]}, {}),
    "two inputs": (TwoInputs, lambda x, y: (x[:, :1], x[:, 1:], y), {}),
    "nested inputs": (TwoInputs, lambda x, y: ((x[:, :1], x[:, 1:]), y), {}),
    "named inputs": (TwoInputs, lambda x, y: ({"right": x[:, 1:], "left": x[:, :1]}, y), {}),
    "own loss": (WithOwnLoss, lambda x, y: {"features": x, "label": y, "index": y}, {}),
    "logits": (WithOwnLoss, pairs, {"loss": nn.CrossEntropyLoss()}),
    "shifted labels": (NextToken, cycles, {}),
    "step": (linear, lambda x, y: {"a": {"b": x}, "c": y}, {"step": by_step}),
    "tokens": (lambda: nn.Embedding(2, 2), tokens, {}),
    "tokens, transposed": (lambda: nn.Embedding(2, 2), tokens, {
        "loss": lambda out, y: functional.cross_entropy(out.transpose(1, 2), y)}),
    "pixels": (lambda: nn.Conv2d(1, 3, 1), lambda x, y: (
        3 * x.sign().view(-1, 1, 2, 2), (x > 0).view(-1, 2, 2).long()), {}),
    "one logit": (lambda: nn.Linear(4, 1), pairs, {
        "loss": lambda out, y: functional.binary_cross_entropy_with_logits(out[:, 0], y.float())}),
    "probability": (lambda: nn.Sequential(nn.Linear(4, 1), nn.Sigmoid()),
                    lambda x, y: (x, y[:, None].float()), {"loss": nn.BCELoss()}),
    "multi-label": (linear, lambda x, y: (3 * x, (x[:, :2] > 0).float()),
                    {"loss": nn.BCEWithLogitsLoss()}),
    "handwritten loss": (linear, pairs, {
        "loss": lambda out, y: -out.log_softmax(1).gather(1, y[:, None])}),
    "bfloat16": (lambda: linear().bfloat16(), lambda x, y: (x.bfloat16(), y), {}),
    "float64": (lambda: linear().double(), lambda x, y: (x.double(), y), {}),
}


@pytest.mark.parametrize("name", CLASSIFIERS)
def test_a_classifier_learns_with(name):
    make, form, keywords = CLASSIFIERS[name]
    assert 0.9 < train(make, form, run={"rounds": 8}, **keywords).accuracy <= 1


@pytest.mark.parametrize("name", ["list", "one-hot", "own loss", "tokens", "one logit", "pixels",
                                  "multi-label"])
def test_adversaries_learn_flipped_labels_with(name):
    make, form, keywords = CLASSIFIERS[name]
    one = member(0, make, form, epochs=10, **keywords)
    parameters, _, _ = one.fit(one.get_parameters({}), {"flip_labels": True})
    # Of three classes, the middle one stays.
    assert one.evaluate(parameters, {})[2]["accuracy"] < (0.6 if name == "pixels" else 0.1)


def evaluate(test, **keywords):
    """Evaluates a module that returns its inputs."""
    net = nn.PReLU(init=1)
    one = Member(net, torch.optim.SGD(net.parameters(), lr=1), [], test, **keywords)
    return one.evaluate(one.get_parameters({}), {})


SCORES = torch.tensor([[1.0, 0], [1, 0], [0, 1], [0, 1]])


def test_ignored_labels_do_not_count():
    test = [(SCORES, torch.tensor([0, 1, 1, 7])), (SCORES, torch.full((4,), 7))]
    for loss in nn.CrossEntropyLoss(ignore_index=7), functools.partial(
            functional.cross_entropy, ignore_index=7):
        loss, examples, metrics = evaluate(test, loss=loss)
        assert (examples, metrics) == (3, {"accuracy": 2 / 3}) and math.isfinite(loss)


def test_batches_are_weighted_and_metrics_see_all_examples():
    test = [(SCORES[:3], torch.tensor([0, 0, 1])), (SCORES[3:], torch.tensor([0]))]
    expected = functional.cross_entropy(SCORES, torch.tensor([0, 0, 1, 0])).item()
    for reduction in "mean", "sum", "none":
        assert evaluate(test, loss=nn.CrossEntropyLoss(reduction=reduction),
                        metrics={"rows": lambda out, y: len(y)}) == (
            pytest.approx(expected), 4, {"accuracy": 0.75, "rows": 4})


@pytest.mark.parametrize("targets, loss", [
    (SCORES / 3, None), (SCORES / 3, nn.BCEWithLogitsLoss()), (0.2 + 0.6 * SCORES, None),
    (SCORES.long(), lambda out, y: (out - y).square().mean()),
    (torch.tensor([5, 0, 1, 9]), lambda out, y: (out[:, 0] - y).abs().mean())])
def test_no_accuracy_is_invented(targets, loss):
    assert evaluate([(SCORES, targets)], loss=loss)[1:] == (4, {})


@pytest.mark.parametrize("column", [slice(0, 1), 0])
def test_regression_has_a_default_loss(column):
    result = train(lambda: nn.Linear(4, 1), lambda x, y: (x, 2 * x[:, column]))
    assert result.parameters[0][0, 0] == pytest.approx(2, abs=0.01)
    assert result.loss < 1e-3 and math.isnan(result.accuracy)


@pytest.mark.parametrize("batch, message", [
    ((SCORES[:, :1], torch.tensor([0, 1, 1, 0])), "pass loss=.*BCEWithLogitsLoss"),
    ((SCORES, torch.ones(4, 2)), "pass loss=.*BCEWithLogitsLoss"),
    ((torch.ones(4, 3, 3), torch.ones(4, 3).long()), "pass loss=.*either of two axes"),
    ((SCORES, torch.ones(4)), "pass loss=.*shapes differ"),
    (SCORES, "no targets.*step="), ({"a": SCORES, "b": SCORES, "y": SCORES}, "not clear.*step="),
    ((SCORES, SCORES, SCORES), "2 inputs before its targets.*step=")])
def test_an_unclear_task_asks_for_a_loss_or_a_step(batch, message):
    with pytest.raises(ValueError, match=message):
        evaluate([batch])


def test_own_metrics_reach_the_history():
    last = train(metrics={"ones": lambda out, y: y.sum()}).history[-1]
    assert last["ones"] == sum(y.sum() for _, y in batches(99))
    make, form, keywords = CLASSIFIERS["step"]
    last = train(make, form, **keywords).history[-1]
    assert (last["train_training"], last["training"]) == (1, 0)


def with_loaders(loader, test=None):
    net = linear()
    return Member(net, torch.optim.SGD(net.parameters(), lr=0.3), loader, test)


def test_a_loader_must_begin_anew_in_every_round():
    class Stream:
        def __init__(self):
            self.batches = iter(batches(0))

        def __iter__(self):
            return self.batches

    for loaders in [iter(batches(0))], [batches(0), (one for one in batches(0))]:
        with pytest.raises(TypeError, match="loader is an iterator"):
            with_loaders(*loaders)
    with pytest.raises(ValueError, match="loader had batches"):
        mesh().train(lambda node: with_loaders(Stream()), rounds=2)
    result = mesh().train(lambda node: with_loaders(lambda: iter(batches(node))), rounds=3)
    losses = [one["train_loss"] for one in result.history]
    assert losses[0] > losses[1] > losses[2] > 0


def test_a_member_without_examples_is_left_out():
    def accuracy_and_weights(nodes):
        torch.manual_seed(0)
        result = mesh(nodes).train(lambda node: with_loaders(
            batches(node) if node < 2 else [], batches(99) if node < 2 else []), rounds=3)
        return [result.accuracy, *result.parameters[0].ravel()]

    # Its unchanged model weighs as one example in 257.
    with pytest.warns(UserWarning, match="node 2 has trained on 0 examples"):
        assert accuracy_and_weights(3) == pytest.approx(accuracy_and_weights(2), abs=0.01)


def test_wrong_arguments_are_named():
    net = linear()
    optimizer = torch.optim.SGD(net.parameters(), lr=1)
    for arguments, keywords, message in [
            ((linear(), optimizer, []), {}, "none of the module's parameters"),
            ((net, torch.optim.SGD, []), {}, "optimizer: expected"),
            ((net, optimizer, torch.utils.data.TensorDataset(SCORES)), {}, "DataLoader"),
            ((net, optimizer, []), {"loss": nn.MSELoss}, "loss: expected a function"),
            ((net, optimizer, []), {"loss": nn.MSELoss(), "step": by_step}, "omit loss"),
            ((net, optimizer, []), {"scheduler_interval": "step"}, "accepted: batch")]:
        with pytest.raises((TypeError, ValueError), match=message):
            Member(*arguments, **keywords)


@pytest.mark.parametrize("reduction", ["mean", "sum"])
def test_padding_does_not_count_in_any_batch_or_member(reduction):
    tokens = torch.ones(2, 10, dtype=torch.long)
    labels = torch.tensor([[1] * 10, [2] + [-100] * 9])

    class Scores(torch.nn.Embedding):
        def forward(self, inputs):
            return super().forward(inputs).transpose(1, 2)

    def make(rows):
        net = Scores(3, 3, _weight=5 * torch.eye(3))
        batches = [(tokens[row:row + 1], labels[row:row + 1]) for row in rows]
        return Member(net, torch.optim.SGD(net.parameters(), 0), batches, batches,
                      loss=torch.nn.CrossEntropyLoss(reduction=reduction))

    pooled = torch.nn.functional.cross_entropy(make([]).module(tokens), labels).item()
    for members in [make([0]), make([1])], [make([0, 1]), make([0, 1])]:
        result = mesh(2).train(members, rounds=1)
        assert (result.loss, result.accuracy) == pytest.approx((pooled, 10 / 11))
