"""Runs a ServerApp on probes, to learn what it sends and whether a swarm does the same."""
from __future__ import annotations

import contextlib
import logging
import re
from typing import Any, Iterator, Mapping

from flwr.serverapp import ServerApp

from starling._members.random_states import generators_kept
from starling.flower._clients import Clients
from starling.flower._loops import SECTIONS, loops_replaced
from starling.flower._probes import Probes
from starling.flower._project import Project, load_component
from starling.flower._recording import Recorded, Recording, RecordingGrid

_ROUNDS_KEYS = ("num-server-rounds", "num_server_rounds", "num-rounds", "num_rounds")
_KEYS = {"server": "server.kind and server.learning_rate", "aggregation": "aggregation.rule"}


def record(project: Project, clients: Clients, info: Mapping[str, Any]) -> Recording:
    """Raises ValueError if the app cannot train without its server at all."""
    app = load_component(project, "serverapp", ServerApp)
    own_rounds = next((value for key in _ROUNDS_KEYS
                       if isinstance(value := project.run_config.get(key), int)), None)
    grid = RecordingGrid(project, clients, info, own_rounds, Probes(improving=False))
    with generators_kept():
        ended = _run(app, grid)
    found = grid.recording
    if ended:
        found.rounds = found.recorded
    _check_aggregation(found, grid.probes, info["weighs_examples"])
    changes = len(found.train.templates) > 1 or len(found.evaluate.templates) > 1
    if found.differences or not (changes or ended):
        return found
    if changes and (grid.wanted or 0) > found.recorded:
        found.differences.append(f"its config changes, and is unknown after round {found.recorded}")
    again = RecordingGrid(project, clients, info, own_rounds, Probes(improving=True))
    _run(app, again)
    other = again.recording
    if number := (found.train.first_difference(other.train)
                  or found.evaluate.first_difference(other.evaluate)):
        found.differences.append(f"its config of round {number} depends on replies or on the time")
    elif other.recorded != found.recorded:
        found.differences.append("its number of rounds depends on the replies")
    return found


def _run(app: ServerApp, grid: RecordingGrid) -> bool:
    """Returns whether the ServerApp has ended by itself."""
    recording, ended = grid.recording, False
    try:
        with loops_replaced(grid), _quiet_flwr(), grid.guards:
            app(grid, grid.server_context())
        ended = True
    except Recorded:
        pass
    except (Exception, SystemExit) as error:
        ended = isinstance(error, SystemExit) and not error.code
        if not (ended or recording.recorded):
            raise
        if not ended:
            recording.differences.append(f"it fails on made-up replies after round "
                                         f"{recording.recorded}: {error!r:.200}")
    finally:
        grid.stop("the dry run is over")
    if not recording.recorded:
        raise ValueError("the ServerApp sends no train message, so there is nothing to train "
                         "without a server; run the app as written")
    if not grid.probes.compared:
        grid.guess_evaluation()
    grid.close_round()
    if not recording.train.templates:
        raise ValueError(f"the ServerApp cannot be recorded: {recording.differences[0]}")
    return ended


def _check_aggregation(found: Recording, probes: Probes, weighted: bool) -> None:
    kept = [name for name in found.strategies if name not in found.replaced]
    section = next((section for name in kept for section, names in SECTIONS.items()
                    if re.match(names, name)), None)
    if section == "privacy":
        found.differences.append("it adds the noise of differential privacy, so without the "
                                 "section privacy this model is NOT differentially private")
    elif True in probes.deviates and False in probes.deviates:
        found.differences.append(
            f"its aggregation in round {max(probes.deviates.values())} is not the mean of the "
            "replies" + (f"; set {_KEYS[section]} to replace {kept[0]}" if section else ""))
    elif weighted and True in probes.deviates:
        found.differences.append("it weighs all nodes equally, as aggregation.weights.samples: "
                                 "false would")
    elif not probes.compared and not found.differences:
        found.differences.append("it sends no aggregated model that could be checked")


@contextlib.contextmanager
def _quiet_flwr() -> Iterator[None]:
    """Flower's progress lines would describe a server that does not run."""
    logger = logging.getLogger("flwr")
    level = logger.level
    logger.setLevel(max(level, logging.ERROR))
    try:
        yield
    finally:
        logger.setLevel(level)
