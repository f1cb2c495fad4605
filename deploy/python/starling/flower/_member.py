"""A ClientApp as a member of a swarm."""
from __future__ import annotations

import math
from typing import Any, Callable, Mapping

from flwr.app import RecordDict

from starling.client import Config, NumPyClient
from starling.flower import _messages
from starling.flower._clients import Clients
from starling.flower._internals import NO_EVALUATE_FUNCTION
from starling.flower._metrics import MetricReader
from starling.flower._outcomes import failure_of
from starling.flower._recording import Recording
from starling.flower._template import Schedule, named_arrays


class Session:
    """How the members of one run talk to the ClientApp. Shared by all of them."""

    def __init__(self, recording: Recording, clients: Clients,
                 warn_once: Callable[[str], None]) -> None:
        self.clients, self.warn_once = clients, warn_once
        self.metrics = MetricReader(recording.weighted_by, warn_once)
        self.train = recording.train
        self.initial_arrays = self.train.at(1).initial_arrays()
        self.guesses_evaluation = recording.guesses_evaluation
        self.evaluate = recording.evaluate if recording.evaluate.templates else None
        self.drops_missing = recording.drops_missing


class AppMember(NumPyClient):
    """Sends its node the recorded messages, with the swarm's arrays and round."""

    def __init__(self, node: int, session: Session, members_at_once: int) -> None:
        self._node, self._session = node, session
        self.members_at_once = members_at_once
        self.supports = frozenset(["fedprox"] if session.train.at(1).has_proximal_mu() else [])

    def get_parameters(self, config: Config) -> Mapping[str, Any]:
        return self._session.initial_arrays

    def fit(self, parameters: Any, config: Config
            ) -> tuple[Mapping[str, Any], int, Mapping[str, Any]]:
        reply = self._call(self._session.train, parameters, config)
        arrays, clients = named_arrays(reply), self._session.clients
        missing = [name for name in parameters if name not in arrays]
        if arrays and self._session.drops_missing:  # as in FedBN: the clients keep the others
            if clients.omitted is None:
                clients.omitted = missing
            if missing != clients.omitted:
                raise ValueError("the train replies differ in which arrays they have")
            arrays = {**parameters, **arrays}
        return arrays, *self._session.metrics.of_training(reply)

    def evaluate(self, parameters: Any, config: Config) -> tuple[float, int, Mapping[str, Any]]:
        session, template = self._session, self._session.evaluate
        if template is None:
            return math.nan, 0, {}
        try:
            reply = self._call(template, parameters, config)
        except Exception as error:
            if not (session.guesses_evaluation or _is_not_implemented(error)):
                raise
            session.warn_once(f"the run has no evaluation by a node where this fails: {error}")
            return math.nan, 0, {}
        examples, metrics = session.metrics.of_evaluation(reply)
        return metrics.pop("loss", math.nan), examples, metrics

    def save_state(self) -> bytes:
        return self._session.clients.save_state(self._node)

    def load_state(self, data: bytes) -> None:
        self._session.clients.load_state(self._node, data)

    def forget_state(self) -> None:
        self._session.clients.forget_state(self._node)

    def _call(self, schedule: Schedule, arrays: Mapping[str, Any], config: Config) -> RecordDict:
        number, session = config["round"], self._session
        is_first = number == 1 and schedule is session.train
        request, message = schedule.at(number).message(
            self._node, number, arrays, config.get("proximal_mu"),
            () if is_first else session.clients.omitted or ())
        packet = self._session.clients.call(self._node, request, message)
        reply = _messages.unpack_reply(packet, request, self._node)
        failure = failure_of(reply)
        if failure is not None:
            raise RuntimeError(f"the ClientApp failed in {request.message_type}: {failure}")
        return reply.content


def _is_not_implemented(error: Exception) -> bool:
    """Flower's strategies also ask apps to evaluate that have no function for it."""
    return any(text in str(error) for text in NO_EVALUATE_FUNCTION)
