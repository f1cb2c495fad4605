"""A progress bar for terminals and notebooks."""
from __future__ import annotations

import contextlib
import datetime
import html
import importlib
import os
import sys
import time
import unicodedata
from typing import TYPE_CHECKING, Any, Mapping, TextIO

from starling.callbacks import Callback, measured

if TYPE_CHECKING:
    from starling import Result

__all__ = ["ProgressBar", "wanted"]

_BAR_CELLS = 20
_REDRAW_SECONDS = 0.1
_LOG_LINE_SECONDS = 5.0
_FIRST = ("loss", "accuracy", "epsilon", "seeded_noise", "train_loss")
_HIDDEN = frozenset(("accuracy_min", "accuracy_max", "accepted", "refused", "nodes", "seconds",
                     "bytes", "updates_rejected", "updates_down_weighted"))


def wanted() -> bool:
    """Returns whether a progress bar would be visible.

    Returns:
        True in a notebook, or if standard error is a terminal that can redraw a line.
    """
    return _in_notebook() or _is_terminal(sys.stderr)


class ProgressBar(Callback):
    """Shows the round, the elapsed and remaining time, and the latest metrics.

    `Swarm.train` adds one automatically in terminals and notebooks; `progress=False` turns it off.
    On a stream that is not a terminal it writes a plain line every few seconds.

    Args:
        stream: Where to write. Default: the notebook's cell, or else standard error.
    """

    def __init__(self, stream: TextIO | None = None) -> None:
        self._stream = stream
        self._view: _Notebook | _Stream | None = None
        self._status = _Status(0)
        self._drawn_at = 0.0

    def on_start(self, info: Mapping[str, Any]) -> None:
        self._status = (_Status(info["evaluations"], "evaluations") if info.get("evaluations")
                        else _Status(int(info.get("rounds", 0))))
        in_cell = self._stream is None and _in_notebook()
        self._view = _Notebook() if in_cell else _Stream(self._stream or sys.stderr)
        self._draw()

    def on_round(self, figures: Mapping[str, Any]) -> None:
        is_first = self._status.rounds_seen == 0
        self._status.record(figures)
        if self._view and (is_first or time.monotonic() - self._drawn_at >= self._view.interval):
            self._draw()

    def on_end(self, result: Result | None) -> None:
        self._status.outcome = "stopped" if result is None else "done"
        self._draw()
        self._view = None

    def _draw(self) -> None:
        self._drawn_at = time.monotonic()
        if self._view is not None:
            with contextlib.suppress(OSError, ValueError):  # a closed terminal ends no training
                self._view.draw(self._status)


class _Status:
    """How far a run has come. A resumed run does not begin with round 1."""

    def __init__(self, total: int, unit: str = "round") -> None:
        self.total = total
        self._unit = unit
        self.round = 0
        self.rounds_seen = 0
        self.outcome = ""
        self._metrics: dict[str, float] = {}
        self._started_at = time.monotonic()

    def record(self, figures: Mapping[str, Any]) -> None:
        before, self.round = self.round, int(figures.get(self._unit, self.round))
        self.rounds_seen += (self.round - before if self.rounds_seen
                             else max(1, self.round // max(1, int(figures["round"]))))
        self._metrics.update(measured(figures))  # not every round is evaluated
        self._metrics.pop(self._unit, None)

    def fraction(self) -> float:
        return min(1.0, self.round / self.total) if self.total else 0.0

    def fields(self) -> list[str]:
        """The most important first."""
        names = [name for name in _FIRST if name in self._metrics]
        names += [name for name in self._metrics if name not in _FIRST and name not in _HIDDEN]
        return [f"{self._unit} {self.round}" + (f"/{self.total}" if self.total else ""),
                self._time(),
                *(f"{_printable(name)} {self._metrics[name]:.4g}" for name in names)]

    def _time(self) -> str:
        elapsed = time.monotonic() - self._started_at
        if self.outcome:
            return f"{self.outcome} after {_clock(elapsed)}"
        if not self.rounds_seen or self.total <= self.round:
            return _clock(elapsed)
        return f"{_clock(elapsed / self.rounds_seen * (self.total - self.round))} left"


class _Stream:
    def __init__(self, stream: TextIO | None) -> None:
        self._stream = stream
        self._redraws = _is_terminal(stream)
        self.interval = _REDRAW_SECONDS if self._redraws else _LOG_LINE_SECONDS

    def draw(self, status: _Status) -> None:
        if self._stream is None:  # as under pythonw
            return
        encoding = getattr(self._stream, "encoding", None) or "utf-8"
        fields = [one.encode(encoding, "replace").decode(encoding) for one in status.fields()]
        if self._redraws:
            columns = os.get_terminal_size(self._stream.fileno()).columns or 80
            cells = "█░" if encoding.lower().startswith("utf") else "#-"
            line = _fit(fields, status.fraction(), columns - 1, cells)
            self._stream.write(f"\r{line}\x1b[K" + ("\n" if status.outcome else ""))
        else:
            self._stream.write("  ".join(fields) + "\n")
        self._stream.flush()


class _Notebook:
    interval = _REDRAW_SECONDS

    def __init__(self) -> None:
        self._display = importlib.import_module("IPython.display")
        self._handle: Any = None

    def draw(self, status: _Status) -> None:
        fields = status.fields()
        bundle = {"text/plain": "  ".join(fields),
                  "text/html": f'<progress value="{status.fraction():.4f}" max="1"></progress> '
                               + " &middot; ".join(map(html.escape, fields))}
        if self._handle is None:
            self._handle = self._display.display(bundle, raw=True, display_id=True)
        else:
            self._handle.update(bundle, raw=True)


def _fit(fields: list[str], fraction: float, columns: int, cells: str) -> str:
    """Returns a line of at most `columns`: one that wraps could not be redrawn."""
    size = min(_BAR_CELLS, columns // 6)
    filled = int(fraction * size)
    line = cells[0] * filled + cells[1] * (size - filled)
    for field in fields:
        longer = f"{line}  {field}"
        if sum(1 + (unicodedata.east_asian_width(one) in "WF") for one in longer) > columns:
            break
        line = longer
    return line


def _printable(name: str) -> str:
    return "".join(one if one.isprintable() else "?" for one in name)


def _clock(seconds: float) -> str:
    capped = min(round(seconds), 999 * 86400)
    return str(datetime.timedelta(seconds=capped)).removeprefix("0:")


def _is_terminal(stream: TextIO | None) -> bool:
    try:
        return stream is not None and stream.isatty() and os.environ.get("TERM") != "dumb"
    except (AttributeError, ValueError):  # a replaced or closed stream
        return False


def _in_notebook() -> bool:
    ipython = sys.modules.get("IPython")  # a kernel has imported it
    return ipython is not None and hasattr(ipython.get_ipython(), "kernel")
