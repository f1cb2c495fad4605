"""Runs a decoder's own `forward` and loss with its blocks taken out."""
from __future__ import annotations

import copy
import functools
import inspect
from typing import Any, Callable, NamedTuple

import numpy as np
import torch

IGNORED = -100  # as a target
_PASSED_ON = torch.zeros(())  # stands for whatever a block returns besides its activations


class Call(NamedTuple):
    """How the model calls a block."""

    hidden: torch.Tensor
    arguments: tuple[Any, ...]
    keywords: dict[str, Any]


class _Reached(Exception):
    """Ends the forward pass at a block."""


def _placeholder(layer: torch.nn.Module, forward: Callable[..., Any]) -> torch.nn.Module:
    """Has the layer's class and attributes, which models look at, but no parameters."""
    empty = copy.copy(layer)
    vars(empty).update(layer._modules, _modules={}, _parameters={}, _buffers={}, forward=forward)
    return empty


def _values_in(tree: Any) -> list[Any]:
    if isinstance(tree, (tuple, list, dict)) and (tree or isinstance(tree, tuple)):
        return [one for child in (tree.values() if isinstance(tree, dict) else tree)
                for one in _values_in(child)]
    return [tree]


def _are_same(one: Any, other: Any) -> bool:
    if torch.is_tensor(one):
        return one is not _PASSED_ON and not one.requires_grad and torch.equal(one, other)
    return isinstance(one, (type(None), int, float, str)) and one == other


class Frame(torch.nn.Module):
    """A copy of a model, whose parameters are on the meta device until they are replaced."""

    def __init__(self, whole: torch.nn.Module, layers: Any, returned: int = 0) -> None:
        super().__init__()
        self.returned = returned  # the length of the tuple that a block returns; 0: a tensor
        self._count = len(layers)
        self._at_block: Callable[[int, Call], torch.Tensor] = lambda _, call: call.hidden
        self.model: Any = copy.deepcopy(whole, {
            id(one): _placeholder(one, functools.partial(self._enter, number))
            for number, one in enumerate(layers)})

    def forward(self, hidden: torch.Tensor) -> Any:
        """Returns the logits, from what the last block has returned."""
        return self._after_blocks(hidden).logits

    def embed(self, tokens: torch.Tensor) -> torch.Tensor:
        """Returns what the first block gets."""
        return self.calls(tokens, 1)[0].hidden

    def calls(self, tokens: torch.Tensor, count: int) -> list[Call]:
        """Those of the first blocks, if each returned what it got."""
        found: list[Call] = []

        def note(_: int, call: Call) -> torch.Tensor:
            found.append(call)
            if len(found) == count:
                raise _Reached
            return call.hidden

        try:
            self._run(tokens, note)
        except _Reached:
            pass
        return found

    def loss_and_logits(self, hidden: torch.Tensor, targets: torch.Tensor) -> tuple[Any, Any]:
        """The model shifts its labels, so it gets one more position, whose output is unused."""
        longer = torch.cat([hidden, hidden[:, -1:].detach()], 1)
        outputs = self._after_blocks(
            longer, labels=torch.nn.functional.pad(targets, (1, 0), value=IGNORED))
        return outputs.loss, outputs.logits[:, :-1]

    def _after_blocks(self, hidden: torch.Tensor, **named: Any) -> Any:
        tokens = torch.zeros(hidden.shape[:2], dtype=torch.long)
        most = getattr(self.model.config, "max_position_embeddings", None) or hidden.shape[1]
        if hidden.shape[1] > most and "position_ids" in inspect.signature(
                self.model.forward).parameters:
            named["position_ids"] = torch.arange(hidden.shape[1]).clamp(max=most - 1)[None]
        return self._run(tokens, lambda _number, _call: hidden, **named)

    def _run(self, tokens: torch.Tensor, at_block: Callable[[int, Call], torch.Tensor],
             **named: Any) -> Any:
        before, self._at_block = self._at_block, at_block
        try:
            return self.model(input_ids=tokens, use_cache=False, return_dict=True, **named)
        finally:
            self._at_block = before

    def _enter(self, number: int, /, *arguments: Any, **keywords: Any) -> Any:
        hidden = arguments[0] if arguments else keywords.pop("hidden_states")
        outputs = self._at_block(number, Call(hidden, arguments[1:], keywords))
        return (outputs, *[_PASSED_ON] * (self.returned - 1)) if self.returned else outputs


class Probe(Frame):
    """A frame with arbitrary parameters that take no memory. It finds how the blocks are called.

    Raises:
        ValueError: More passes between the blocks than one tensor.
    """

    def __init__(self, whole: torch.nn.Module, layers: Any) -> None:
        super().__init__(whole, layers)
        self.eval()
        self._known: dict[tuple[int, int], list[Call]] = {}
        with torch.random.fork_rng([]), torch.enable_grad():
            for one in self.parameters():
                values = torch.from_numpy(np.zeros(one.shape, np.float32))  # untouched pages
                (values[:8] if values.ndim > 1 else values).normal_()
                swap: Any = torch.utils.swap_tensors
                swap(one, torch.nn.Parameter(values))
            self._check()

    def call_of(self, number: int, examples: int, length: int) -> Call:
        """With the masks and positions that the model makes for such a batch."""
        if (examples, length) not in self._known:
            with torch.no_grad(), torch.random.fork_rng([]):
                self._known[examples, length] = self.calls(
                    torch.ones(examples, length, dtype=torch.long), self._count)
        return self._known[examples, length][number]

    def _trace(self, token: int) -> tuple[list[Call], Any]:
        """Raises ValueError unless each block gets what the one before has returned."""
        calls: list[Call] = []
        returned: list[torch.Tensor] = []

        def note(number: int, call: Call) -> torch.Tensor:
            if number != len(calls) or len(call.hidden) != 3 or (
                    returned and not torch.equal(call.hidden, returned[-1])):
                raise ValueError("it computes between its blocks")
            calls.append(call)
            returned.append(torch.randn(call.hidden.shape,
                                        generator=torch.Generator().manual_seed(number)))
            return returned[-1]

        outputs = self._run(torch.full((3, 2), token), note)
        if len(calls) != self._count or outputs.logits.shape[:2] != (3, 2):
            raise ValueError("it does not call each block once")
        return calls, outputs

    def _check(self) -> None:
        errors = []
        for self.returned in range(5):
            try:
                (calls, outputs), (other_calls, other) = self._trace(1), self._trace(2)
                break
            except Exception as error:  # the model's code has met a form that it does not expect
                errors.append(error)
        else:
            raise ValueError(f"its forward does not pass one tensor from block to block "
                             f"({errors[0]})") from errors[0]
        given, other_given = (_values_in([(one.arguments, *one.keywords.values()) for one in each])
                              for each in (calls, other_calls))
        if not all(map(_are_same, given, other_given)) or not outputs.logits.equal(other.logits):
            raise ValueError("its blocks need more of the tokens, or of each other, than one "
                             "tensor carries")
        hidden, labels = torch.randn(calls[0].hidden.shape), torch.ones(3, 2, dtype=torch.long)
        losses = [self._after_blocks(hidden, labels=one).loss
                  for one in (labels, labels + torch.tensor([1, 0]))]
        if not torch.equal(*losses):
            raise ValueError("its loss is not that of the next token")
