"""The sum of the rows' gradients, each clipped by itself.

One backward pass for each row defines it. Opacus's hooks give the same for a whole batch at once,
but only if no layer or loss mixes rows, so they are used where a comparison shows that.
"""
from __future__ import annotations

import contextlib
import importlib
import warnings
from typing import Any, Iterator, Mapping, Sequence

import torch

from starling._torch.batches import moved
from starling._torch.task import Task

_COMPARED_ROWS = 8
_GRADIENT_BYTES_MAX = 256 << 20  # of all rows that are in the module at once
_ROWS_AT_ONCE_MAX = 384  # as the margin for rounding assumes
_REPLACEMENTS: dict[type[torch.nn.Module], str] = {
    torch.nn.LSTM: "DPLSTM", torch.nn.GRU: "DPGRU", torch.nn.RNN: "DPRNN",
    torch.nn.MultiheadAttention: "DPMultiheadAttention"}


class _WithoutDropout(torch.overrides.TorchFunctionMode):
    def __torch_function__(self, func: Any, types: Any, args: Sequence[Any] = (),
                           kwargs: Mapping[str, Any] | None = None) -> Any:
        if args and "dropout" in getattr(func, "__name__", ""):
            return args[0]
        return func(*args, **{name: 0.0 if name == "dropout_p" else one
                              for name, one in (kwargs or {}).items()})


class RowGradients:
    """`rows` is a data set, and `collate` makes a batch from a list of its items."""

    def __init__(self, module: torch.nn.Module, task: Task, rows: Any, collate: Any) -> None:
        self._module, self._task, self._rows, self._collate = module, task, rows, collate
        self.parameters = [one for one in module.parameters() if one.requires_grad]
        self._batched: bool | None = None
        self._wrapper: Any = None
        self._flip = False
        self._labelled = task.labelled_loss()
        self._rows_at_once = _ROWS_AT_ONCE_MAX
        self._padding_is_checked = False

    @contextlib.contextmanager
    def ready(self, flip: bool) -> Iterator[None]:
        """Outside the block, the module has no hooks."""
        self._flip = flip
        if self._batched is None:
            self._batched = self._hooks_are_right()
        with self._hooked() if self._batched else contextlib.nullcontext():
            yield

    def clipped_sum(self, positions: Sequence[int], clip: float) -> torch.Tensor:
        """Returns one flat tensor. A row whose gradient is not finite adds nothing."""
        sizes = [one.numel() for one in self.parameters]
        total = torch.zeros(sum(sizes), device=self.parameters[0].device)
        at_once = max(1, min(self._rows_at_once, _GRADIENT_BYTES_MAX // (4 * sum(sizes))))
        groups = -(-len(positions) // (at_once if self._batched else _ROWS_AT_ONCE_MAX))
        for index in range(groups):
            group, partial = positions[index::groups], torch.zeros_like(total)
            together = self._of_batch(group) if self._batched else None
            for gradients in [together] if together else map(self._of_row, group):
                _add_clipped(gradients, clip, partial)
            total += partial
        self._module.zero_grad(set_to_none=True)
        return total

    def _batch(self, positions: Sequence[int]) -> Any:
        return moved(self._collate([self._rows[i] for i in positions]), self.parameters[0].device)

    def _flat(self, gradients: Sequence[Any], rows: int) -> list[torch.Tensor]:
        return [torch.zeros(rows, parameter.numel(), device=parameter.device) if one is None
                else one.float().flatten(1)
                for one, parameter in zip(gradients, self.parameters)]

    def _of_row(self, position: int) -> list[torch.Tensor]:
        self._module.zero_grad(set_to_none=True)
        if self._wrapper:
            self._wrapper.disable_hooks()
        outcome: Any = self._task.run(self._batch([position]), self._flip)
        if outcome is not None:
            outcome.loss.backward()
        return self._flat([None if one.grad is None else one.grad.to_dense().reshape(1, -1)
                           for one in self.parameters], 1)

    def _of_batch(self, positions: Sequence[int]) -> list[torch.Tensor] | None:
        if len(positions) < 2:  # a module may squeeze the batch's axis away
            return None
        if self._labelled and not self._padding_is_checked and len(self._shapes(positions)) > 1:
            return None
        self._wrapper.enable_hooks()
        self._wrapper.zero_grad(set_to_none=True)
        batch = self._batch(positions)
        counts = self._labelled.labels_by_row(batch) if self._labelled else None
        loss: Any = (self._task.sum_of_row_losses(batch, self._flip) if counts is None
                     else self._labelled.of_batch(self._module, batch) * counts.sum())
        if loss is None:
            return None
        loss.backward()
        found = self._flat([getattr(one, "grad_sample") for one in self.parameters], len(positions))
        if counts is None or bool((counts == 1).all()):
            return found
        return [one / counts.clamp(min=1)[:, None] for one in found]

    def _shapes(self, positions: Sequence[int]) -> dict[Any, int]:
        """One position for each shape of a row."""
        return {_shape_of(self._rows[i]): i for i in positions}

    @contextlib.contextmanager
    def _hooked(self) -> Iterator[None]:
        opacus = importlib.import_module("opacus")
        warnings.filterwarnings("ignore", "Full backward hook is firing")
        self._wrapper = opacus.GradSampleModule(self._module, loss_reduction="sum", strict=False)
        try:
            yield
        finally:
            self._wrapper.to_standard_module()
            self._wrapper = None

    def _hooks_are_right(self) -> bool:
        positions: Sequence[int] = range(min(_COMPARED_ROWS, len(self._rows)))
        if len(positions) < 2:
            return False
        why = None
        if self._labelled:
            positions = self._rows_with_padding(positions)
            why = self._labelled.why_not_by_label(batch := self._batch(positions))
            self._rows_at_once = min(_ROWS_AT_ONCE_MAX, self._labelled.rows_at_once(batch))
        elif not self._has_row_losses(positions):
            return False
        why = why or next((f"replace {name!r}, a {type(layer).__name__}, by opacus.layers.{new}"
                           for name, layer in self._module.named_modules()
                           for kind, new in _REPLACEMENTS.items() if isinstance(layer, kind)
                           and any(one.requires_grad for one in layer.parameters())), None)
        why = why or self._difference(positions)
        if why:
            warnings.warn(f"private training takes one row at a time, which is slow: {why}",
                          stacklevel=2)
        return not why

    def _has_row_losses(self, positions: Sequence[int]) -> bool:
        with torch.no_grad():
            self._task.run(self._batch(positions))  # its first batch decides the default loss
            # Padding could make a row's gradient depend on the others' lengths.
            return (self._collate is torch.utils.data.default_collate
                    and self._task.sum_of_row_losses(self._batch(positions), False) is not None)

    def _rows_with_padding(self, first: Sequence[int]) -> list[int]:
        """Rows of different lengths, so that the comparison shows whether padding matters."""
        shapes = self._shapes(range(min(len(self._rows), 256)))
        self._padding_is_checked = len(shapes) > 1
        return list(dict.fromkeys([shapes[min(shapes)], shapes[max(shapes)], *first]))[:4]

    def _difference(self, positions: Sequence[int]) -> str | None:
        try:
            with self._hooked(), _WithoutDropout():
                together = torch.cat(self._of_batch(positions) or [], 1)
                alone = torch.cat([torch.cat(self._of_row(i), 1) for i in positions])
        except ImportError:
            return "install opacus"
        except (RuntimeError, ValueError, TypeError, AttributeError, IndexError) as error:
            if "inplace" in str(error):
                return "Opacus needs inplace=False in activations, and x = x + y for x += y"
            return f"Opacus fails on this module: {error!s:.200}"
        finite = alone.isfinite().all(1)
        if together.shape == alone.shape and finite.sum() > 1 and (
                (together - alone)[finite].norm() < 1e-3 * alone[finite].norm()):
            return None
        return ("Opacus's gradients differ from those of single rows, as when a module mixes the "
                "rows of a batch, is random beyond dropout, has a padding_idx, or uses a weight "
                "outside its layer")


def _shape_of(row: Any) -> tuple[int, ...]:
    if isinstance(row, Mapping):
        return tuple(length for one in row.values() for length in _shape_of(one))
    return tuple(getattr(row, "shape", [len(row)] if hasattr(row, "__len__") else []))


def clipped_sum_of(gradients: list[torch.Tensor], clip: float) -> torch.Tensor:
    """`gradients` has one tensor of rows × entries for each parameter."""
    total = gradients[0].new_zeros(sum(one.shape[1] for one in gradients))
    for first in range(0, len(gradients[0]), _ROWS_AT_ONCE_MAX):
        partial = torch.zeros_like(total)
        _add_clipped([one[first:first + _ROWS_AT_ONCE_MAX] for one in gradients], clip, partial)
        total += partial
    return total


def _add_clipped(gradients: list[torch.Tensor], clip: float, total: torch.Tensor) -> None:
    norms = torch.stack([_norms(one) for one in gradients], 1).norm(dim=1)
    finite = norms.isfinite()
    if not finite.all():
        warnings.warn("rows whose gradient is not finite are left out", stacklevel=3)
        gradients, norms = [one[finite] for one in gradients], norms[finite]
    factors = clip / norms.clamp(min=clip)
    for part, gradient in zip(torch.split(total, [one.shape[1] for one in gradients]), gradients):
        part += factors @ gradient


def _norms(gradients: torch.Tensor) -> torch.Tensor:
    """In pieces, because a long float32 sum of squares comes out too small."""
    parts = [one.norm(dim=1) for one in torch.split(gradients, 1 << 15, 1)]
    norms: torch.Tensor = parts[0] if len(parts) == 1 else torch.stack(parts, 1).norm(dim=1)
    return norms
