"""Answers the host as one stage of a split model. See docs/protocols/split.md."""
from __future__ import annotations

import ctypes
import math
from collections import deque
from typing import Any, Callable, Mapping, Sequence

import numpy as np
import torch
from torch.utils.data import default_collate

from starling._script import link, usage
from starling._script.session import Session
from starling._torch.stage_unit import Unit, seed_for
from starling.client import Array
from starling.split import Decoder, Model

Line = Mapping[str, Any]
FIRST, LAST = -1, -2  # in the place of a block's number


def _answer(values: torch.Tensor | None = None, **figures: float) -> None:
    line = {name: value if math.isfinite(value) else None for name, value in figures.items()}
    if values is None or values.numel() == 0:
        return link.send(line)
    link.send({**line, "parameters": values.numel()}, values.detach().contiguous().numpy())


def _weight_of(examples: Sequence[Any]) -> int:
    """How many targets they have, without those for padding."""
    def count(target: Any) -> int:
        if not (torch.is_tensor(target) or isinstance(target, (int, np.ndarray, np.integer))):
            return 1
        values = torch.as_tensor(target)
        return 1 if values.is_floating_point() else int((values != -100).sum())

    return sum(count(target) for _, target in examples)


def _return_free_memory() -> None:
    """The C library would keep what gradients and temporary tensors have used."""
    getattr(ctypes.CDLL(None), "malloc_trim", lambda _: None)(0)


class Stage:
    def __init__(self, place: Line, model: Model, optimizer: Callable[..., Any],
                 scheduler: Callable[..., Any] | None, data: Callable[[], tuple[Any, Any]]) -> None:
        self._model, self._seed, self._makers = model, place["seed"], (optimizer, scheduler)
        self._leads = place["number"] % place["parts"] == 0
        self._numbers = range(0)
        self._units: list[Unit] = []
        self._held: deque[tuple[torch.Tensor, torch.Tensor]] = deque()
        self._targets: deque[tuple[Any, int]] = deque()  # with their weight
        self._step_examples: deque[Any] = deque()  # that have not gone forward
        self._step_weight = 0
        self._text = model._text(place["prompt"]) if self._leads and place["prompt"] else None
        self._evaluates = self._is_used = False
        seed_for(self._seed, FIRST)
        examples = data() if self._leads else ((), None)
        if not isinstance(examples, (tuple, list)) or len(examples) != 2:
            raise TypeError("data: it must return a pair, the training and the held-out examples")
        self._train, self._held_out = examples[0], () if examples[1] is None else examples[1]
        # The first stages of all pipelines that have this data.
        sharing = range(place["index"] % place["parts"], place["count"], place["parts"])
        self._rows = range(sharing.index(place["index"]), len(self._train), len(sharing))
        if self._leads and not self._rows:
            raise ValueError("data: this pipeline has no training example")
        if self._leads and (unread := usage.unread_data(place)):
            link.send({"do": "warn", "text": unread})

    def serve(self) -> None:
        handlers = {"profile": self._profile, "build": self._build, "reset": self._reset,
                    "pass": self._begin, "forward": self._forward, "loss": self._loss,
                    "backward": self._backward, "squares": self._squares, "step": self._step,
                    "trained": self._trained, "save": self._save, "restore": self._restore,
                    "prompt": self._prompt, "text": self._send_text, "release": self._release}
        while (asked := link.receive())[0]["do"] != "end":
            with torch.set_grad_enabled(not self._evaluates or asked[0]["do"] == "reset"):
                handlers[asked[0]["do"]](*asked)
            del asked
        Session.has_ended = True

    def _make(self, number: int) -> Unit:
        seed_for(self._seed, number)
        if number == FIRST:
            return Unit(dict(zip(("first", "last"), self._model.ends(), strict=True)))
        return Unit({f"blocks.{number}": self._model.block(number)})

    def _make_all(self) -> None:
        self._units.clear()
        self._units = [self._make(number) for number in [*self._numbers, *[FIRST] * self._leads]]
        every = [one for unit in self._units for one in unit.trained.values()]
        if len(set(every)) < len(every):
            raise ValueError("block: it must make a new module each time, without shared weights")
        for unit in self._units:
            unit.add_optimizer(*self._makers)

    def _examples(self, rows: Sequence[int]) -> list[Any]:
        items = [self._held_out[i] if self._evaluates else self._train[self._rows[i]] for i in rows]
        if not all(isinstance(one, (tuple, list)) and len(one) == 2 for one in items):
            raise TypeError("data: each example must be a pair of inputs and targets")
        return items

    def _checked(self, values: Any, source: str) -> torch.Tensor:
        is_tensor = isinstance(values, torch.Tensor)
        found = (values.dtype, tuple(values.shape[1:])) if is_tensor else type(values).__name__
        if not isinstance(values, torch.Tensor) or found != (torch.float32, self._model.shape):
            raise ValueError(f"{source} returns {found} for each example (accepted: a float32 "
                             f"tensor of the shape {self._model.shape})")
        return values

    def _through_blocks(self, seed: int, payload: Array) -> tuple[torch.Tensor, torch.Tensor]:
        values = inputs = torch.from_numpy(payload).view(-1, *self._model.shape).requires_grad_()
        values = values.clone()  # a block may work in place
        for number, unit in zip(self._numbers, self._units):
            seed_for(seed, number)
            values = self._checked(unit.modules[f"blocks.{number}"](values), f"block {number}")
        return inputs, values

    def _figures(self, last: Any, hidden: torch.Tensor, targets: Any, weight: int
                 ) -> tuple[torch.Tensor, float]:
        if weight == 0:
            return hidden.sum() * 0, math.nan
        loss, logits = self._model._loss_and_logits(last, hidden, targets)
        if logits is None or not self._evaluates:
            return loss, math.nan
        return loss, float((logits.argmax(-1).flatten() == targets.flatten()).sum()) / weight

    def _profile(self, line: Line, _: Array) -> None:
        hidden = torch.randn(line["examples"], *self._model.shape, requires_grad=True)
        unit = self._make(0)
        block = unit.profile(
            lambda: self._checked(unit.modules["blocks.0"](hidden.clone()), "block 0"),
            line["timed"])
        frozen = {"the frozen parameters of block 0": unit.frozen_hash}
        ends = [0, 0, 0, 0]
        if self._leads:
            unit, examples = self._make(FIRST), self._examples([0] * line["examples"])
            targets, weight = default_collate(examples)[1], _weight_of(examples)
            ends = unit.profile(
                lambda: self._figures(unit.modules["last"], hidden.clone(), targets, weight)[0],
                line["timed"])
        link.send({"blocks": self._model.blocks, "activations": math.prod(self._model.shape),
                   "block": block, "ends": ends, "held_out": len(self._held_out),
                   "fingerprints": {**frozen, **self._model._fingerprints()}})

    def _build(self, line: Line, _: Array) -> None:
        self._numbers = range(line["first"], line["first"] + line["blocks"])
        self._make_all()
        unsaved = [name for unit in self._units for name in unit.unsaved]
        if unsaved and not isinstance(self._model, Decoder):
            link.send({"do": "warn", "text": "the result will lack frozen parameters and buffers, "
                       f"such as {unsaved[0]}; load them from a file that you keep"})
        files = self._model._files() if self._leads else {}
        link.send({"units": [unit.size for unit in self._units],
                   "layout": [{"name": self._model._saved_name(name), "shape": list(one.shape)}
                              for unit in self._units for name, one in unit.trained.items()],
                   "train": len(self._rows), "held_out": len(self._held_out),
                   "files": [{"name": name, "size": len(one)} for name, one in files.items()],
                   "bytes": sum(map(len, files.values()))}, b"".join(files.values()))

    def _reset(self, _line: Line, _: Array) -> None:
        self._held.clear()
        if self._is_used:
            self._make_all()
        self._is_used = True
        _answer()

    def _trained(self, line: Line, _: Array) -> None:
        if line["unit"] == 0:
            _return_free_memory()
        unit = self._units[line["unit"]]
        link.send({"parameters": unit.size},
                  *(one.detach().contiguous().numpy() for one in unit.trained.values()
                    if one.numel()))

    def _release(self, _line: Line, _: Array) -> None:
        self._held.clear()
        self._units.clear()
        _return_free_memory()
        _answer()

    def _begin(self, line: Line, payload: Array) -> None:
        self._evaluates, values = line["evaluates"], torch.from_numpy(payload)
        self._held.clear()
        self._targets.clear()
        for unit in self._units:
            unit.clear()
            for module in unit.modules.values():
                module.train(not self._evaluates)
            for one in unit.trained.values() if payload.size else ():
                one.detach().copy_(values[:one.numel()].view_as(one))
                values = values[one.numel():]
        _answer()

    def _next_inputs(self, line: Line) -> Any:
        seed_for(line["seed"], FIRST)
        if line["generates"]:
            assert self._text is not None
            return self._text.row()
        if line.get("step_rows"):  # a micro-batch's share depends on the targets of all
            self._step_examples = deque(self._examples(line["step_rows"]))
            self._step_weight = _weight_of(self._step_examples)
        examples = (self._examples(line["rows"]) if self._evaluates
                    else [self._step_examples.popleft() for _ in line["rows"]])
        inputs, targets = default_collate(examples)
        self._targets.append((targets, _weight_of(examples)))
        return self._model._inputs(inputs, targets)

    def _forward(self, line: Line, payload: Array) -> None:
        if self._leads:
            inputs = self._next_inputs(line)
            outputs = self._checked(self._units[-1].modules["first"](inputs), "the first module")
        else:
            inputs, outputs = self._through_blocks(line["seed"], payload)
        if not self._evaluates:
            self._held.append((inputs, outputs))
        _answer(outputs)

    def _loss(self, line: Line, payload: Array) -> None:
        inputs, hidden = self._through_blocks(line["seed"], payload)
        seed_for(line["seed"], LAST)
        last = self._units[-1].modules["last"]
        if line["generates"]:
            assert self._text is not None
            return link.send({"goes_on": self._text.extend(last(hidden))})
        targets, weight = self._targets.popleft()
        loss, accuracy = self._figures(last, hidden, targets, weight)
        if not self._evaluates:
            torch.autograd.backward(loss * (weight / max(1, self._step_weight)))
        _answer(inputs.grad, loss=loss.item(), accuracy=accuracy, weight=weight)

    def _prompt(self, line: Line, _: Array) -> None:
        assert self._text is not None
        self._text.begin(line["tokens"], line["temperature"], line["seed"])
        _answer()

    def _send_text(self, _line: Line, _: Array) -> None:
        assert self._text is not None
        data = self._text.text().encode(errors="replace")
        link.send({"bytes": len(data)}, data)

    def _backward(self, _line: Line, payload: Array) -> None:
        inputs, outputs = self._held.popleft()
        if outputs.requires_grad:
            torch.autograd.backward(outputs, torch.from_numpy(payload).view_as(outputs))
        _answer(None if self._leads else inputs.grad)

    def _squares(self, line: Line, _: Array) -> None:
        total = line["sum"]
        for unit in self._units:
            for gradient in unit.gradients():
                total += float(gradient.square().sum())
        _answer(sum=total)

    def _step(self, line: Line, _: Array) -> None:
        for unit in self._units:
            if unit.size >= 1 << 20:  # aligned blocks of such sizes leave holes that none fits into
                _return_free_memory()
            unit.step(line["factor"])
        _answer()

    def _save(self, line: Line, _: Array) -> None:
        data = self._units[line["unit"]].save()
        link.send({"bytes": len(data)}, data)

    def _restore(self, line: Line, payload: Array) -> None:
        self._units[line["unit"]].restore(payload.tobytes())
        _answer()
