"""The progress bar, on a real pseudo-terminal and on pipes."""
import contextlib
import fcntl
import io
import os
import pty
import struct
import subprocess
import sys
import termios

import pytest

import starling
from starling.progress import ProgressBar

TRAIN = """import starling
starling.Swarm(nodes=2, data={"samples": 50}, model={"kind": "softmax"}).train(rounds=3%s)"""


def on_terminal(use, columns=100):
    """Returns what `use(descriptor)` writes to a terminal."""
    screen, device = pty.openpty()
    fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("4H", 24, columns, 0, 0))
    use(device)
    os.close(device)
    shown = b""
    with contextlib.suppress(OSError):  # how Linux reports the end
        while piece := os.read(screen, 4096):
            shown += piece
    os.close(screen)
    return shown.decode()


def train_in_process(stderr, keywords="", term="xterm"):
    return subprocess.run([sys.executable, "-c", TRAIN % keywords], stderr=stderr, check=True,
                          stdout=subprocess.PIPE, env=dict(os.environ, TERM=term, PYTHONUTF8="1"))


def test_a_terminal_shows_one_line_that_is_redrawn():
    shown = on_terminal(train_in_process)
    assert "round 0/3" in shown and shown.count("\n") == 1
    last = shown.rstrip().rpartition("\r")[2]
    assert all(part in last for part in ("█" * 16, "round 3/3", "done", "loss", "accuracy"))


def test_pipes_dumb_terminals_and_progress_false_are_silent():
    done = train_in_process(subprocess.PIPE)
    assert done.stdout + done.stderr == b""
    assert on_terminal(lambda device: train_in_process(device, term="dumb")) == ""
    assert on_terminal(lambda device: train_in_process(device, ", progress=False")) == ""


@pytest.mark.parametrize("columns", [30, 120])
def test_a_line_fits_and_has_no_control_characters_of_a_metric(monkeypatch, columns):
    def draw(device):
        with open(device, "w", encoding="ascii", closefd=False) as stream:
            bar = ProgressBar(stream)
            bar.on_start({"rounds": 10})
            bar.on_round({"round": 6, "loss": 0.5, "accuracy": float("nan"), "é\x1b[2J\n": 1})
            bar.on_end(None)

    monkeypatch.setenv("TERM", "xterm")
    lines = on_terminal(draw, columns).replace("\x1b[K", "").split("\r")[1:-1]
    assert all(len(line) < columns and line.isprintable() for line in lines)
    assert "round 6/10" in lines[-1] and "accuracy" not in lines[-1]
    assert lines[-1].endswith("loss 0.5  ??[2J? 1") == (columns == 120)


def test_a_log_gets_plain_lines_and_a_closed_one_ends_no_run():
    log, closed = io.StringIO(), io.StringIO()
    closed.close()
    starling.Swarm(nodes=2, data={"samples": 50}, model={"kind": "softmax"}).train(
        rounds=3, callbacks=[ProgressBar(log), ProgressBar(closed)])
    assert all(line.isprintable() for line in log.getvalue().split("\n"))
    assert log.getvalue().splitlines()[-1].startswith("round 3/3  done")
