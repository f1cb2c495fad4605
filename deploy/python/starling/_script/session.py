"""Answers the host, and returns to the script whenever a round is to be trained."""
from __future__ import annotations

import sys
from typing import Any, Mapping

import numpy as np

from starling._members import tensor_format
from starling._members.flat_member import FlatMember, OpenFit
from starling._members.local_members import LocalMembers
from starling._members.outcome import model_files
from starling._members.plan import Plan
from starling._members.random_states import generators_kept
from starling._members.start import source_of
from starling._members.tensors import to_tensor
from starling._script import link
from starling._script.clients import ScriptClient
from starling._script.ranks import Ranks
from starling.client import Array

Question = tuple[dict[str, Any], Array]


def _finite(metrics: Mapping[str, float]) -> dict[str, float]:
    """JSON has neither NaN nor infinity."""
    most = sys.float_info.max
    return {name: min(max(value, -most), most) for name, value in metrics.items() if value == value}


class Session:
    """A process has at most one that has begun. Nothing is said before the first `peek`."""

    last_round = 0
    has_ended = False
    _has_begun = False

    def __init__(self, client: ScriptClient) -> None:
        self.place: dict[str, Any] = link.place() or {}
        if self.place.get("parts", 1) > 1:
            raise ValueError("split.parts: a stage holds no whole model to attach; call "
                             "starling.split.train instead")
        self.client, client.warn = client, self.warn
        client.is_private = self.place["private_rows"]
        self.final_model: Array | None = None
        self._warned: set[str] = set()
        self._ranks: Ranks | None = None
        self._pending: Question | None = None
        self._fit: OpenFit | None = None
        self._steps_per_round = 0

    def warn(self, text: str) -> None:
        if text not in self._warned:
            self._warned.add(text)
            link.send({"do": "warn", "text": text})

    def peek(self) -> dict[str, Any]:
        """Starts and restores the node if need be, and returns the next question unanswered."""
        ranks = self._ranks or self._begin()
        while self._pending is None:
            question, payload = ranks.receive()
            self._steps_per_round = question.get("private_steps", {}).get("count",
                                                                          self._steps_per_round)
            if question["do"] == "restore":
                self._restore(payload, ranks)
            else:
                self._pending = question, payload
        return self._pending[0]

    def next_round(self) -> int | None:
        """Returns its number once the model has the swarm's parameters; None after the last."""
        while self.final_model is None:
            self.peek()
            assert self._pending is not None
            (question, payload), self._pending = self._pending, None
            if question["do"] == "learn":
                return self._begin_round(question, payload)
            {"judge": self._judge, "save": self._save, "write": self._write,
             "end": self._end}[question["do"]](question, payload)
        return None

    def submit(self, examples: int, metrics: Mapping[str, Any]) -> None:
        fit, self._fit = self._fit, None
        assert fit is not None and self._ranks is not None
        self.client.end_round()
        if steps := fit.config.get("private_steps"):
            examples, metrics, steps["taken"] = steps["rows"], {}, True
        update, examples, numbers = self._member.finish_fit(
            fit, (self.client.get_parameters({}), examples, metrics))
        received = fit.vector
        if examples and all(np.array_equal(update[:received.size:step], received[::step])
                            for step in (101, 1)):
            self.warn("a script has submitted the parameters that it received: train the very "
                      "model, list or dict that was passed to attach, and not a copy")
        if self._ranks.count > 1:
            self._require_one_model(update, self._ranks)
        link.send({"parameters": update.size, "examples": examples, "metrics": _finite(numbers)},
                  update)

    def load_final_model(self) -> None:
        assert self.final_model is not None
        self.client.load(self._member.decode(self.final_model, sys.maxsize))
        self._members.reset_local_buffers()

    # What `PrivateSteps` takes from the runtime, which is in the host's process here.

    def private_steps_per_round(self) -> int:
        if self._ranks is None:
            self.peek()
        return max(1, self._steps_per_round)

    def private_step_begin(self, _handle: None, rows: int) -> tuple[list[int], int] | None:
        link.send({"do": "sample", "rows": rows})
        drawn, _ = link.receive()
        return (drawn["positions"], drawn["seed"]) if drawn else None

    def private_step_finish(self, _handle: None, clipped_sum: Array) -> Array:
        link.send({"do": "add_noise", "parameters": clipped_sum.size}, clipped_sum)
        return link.receive()[1]

    def _begin(self) -> Ranks:
        if Session._has_begun:
            raise RuntimeError("a script trains one model in a run: attach it once")
        Session._has_begun = True
        place, ranks = self.place, Ranks()
        if place["private_rows"] and ranks.count > 1:
            raise ValueError("privacy.epsilon: one process draws and clips a node's rows, so "
                             "remove --ranks")
        if place["private_rows"] and place["has_node"] and not self.client.rows:
            raise ValueError("privacy.epsilon: the loop must clip each row's gradient; use what "
                             "node.make_private returns, or set privacy.unit: member")
        info = {**place, "local_nodes": [place["number"]] * place["has_node"], "alone": False,
                "cores": 4096, "sample": 1, "quorum": 1, "topology": "star", "mode": "",
                "attack": "", "keys_set": [], "checkpoints": False}
        plan = Plan(info, 1, False, None, self.warn, [], place["adapters_only"], joint_model=True)
        with generators_kept():
            self._members = LocalMembers(lambda _: self.client, plan)
        source = source_of(None, place["start_from"] if place["has_node"] else None, self.warn)
        self._members.agree_on_start(source, lambda own: self._exchange_start(own, ranks))
        options = self._members.options()
        if place["has_node"]:
            self._member: FlatMember = options["member"](place["number"])
        self._trained = [(begin, size) for _, begin, size, is_statistic in options["layout"]
                         if not is_statistic]
        link.send({"parameters": options["start"].size, "rows": self.client.rows,
                   "evaluates": self.client.evaluation is not None,
                   "fingerprints": dict(options["fingerprints"]),
                   "layout": [{"name": name, "size": size, "statistics": is_statistic}
                              for name, _, size, is_statistic in options["layout"]]},
                  options["start"])
        self._ranks = ranks
        return ranks

    def _exchange_start(self, own: bytes, ranks: Ranks) -> bytes:
        question, payload = ranks.receive()
        if question["do"] == "begin":
            link.send({"bytes": len(own)}, own)
            question, payload = ranks.receive()
        if question["late"]:
            self._members.warn_of_late_start()
        return payload.tobytes()

    def _begin_round(self, question: Mapping[str, Any], vector: Array) -> int:
        Session.last_round = number = int(question["round"])
        steps = question.get("private_steps")
        self._fit, parameters = self._member.begin_fit(
            vector, number, steps and {**steps, "handle": None, "runtime": self})
        self.client.load(parameters)
        self.client.begin_round(self._fit.config)
        return number

    @property
    def private_steps(self) -> dict[str, Any] | None:
        """Of the open round."""
        return self._fit.config.get("private_steps") if self._fit else None

    def _require_one_model(self, update: Array, ranks: Ranks) -> None:
        total = sum(float(np.abs(update[at:at + size]).sum()) for at, size in self._trained)
        totals = ranks.gather(total)
        if not np.allclose(totals, total, rtol=1e-6, atol=0, equal_nan=True):
            raise RuntimeError("the ranks have trained different models, and only one can be sent: "
                               "wrap the model in DistributedDataParallel, or call fully_shard")

    def _judge(self, question: Mapping[str, Any], vector: Array) -> None:
        examples, numbers, arrays = self._member.measure(vector, question["round"])
        link.send({"examples": examples, "metrics": _finite(numbers), "sums": arrays})

    def _save(self, _question: Mapping[str, Any], _payload: Array) -> None:
        assert self._ranks is not None
        states = self._ranks.gather(self._member.save_state())
        data = tensor_format.encode({str(rank): to_tensor(np.frombuffer(one, np.uint8))
                                     for rank, one in enumerate(states)}, {})
        link.send({"bytes": len(data)}, data)

    def _restore(self, payload: Array, ranks: Ranks) -> None:
        states, _ = tensor_format.decode(payload.tobytes())
        if len(states) != ranks.count:
            raise ValueError(f"the checkpoint was saved with --ranks {len(states)}, not "
                             f"{ranks.count}; --start-from continues with another number")
        self._member.load_state(states[str(ranks.own)].array.tobytes())
        link.send({})

    def _write(self, question: Mapping[str, Any], vector: Array) -> None:
        only_adapters = self.place["adapters_only"]
        model = self._members.final_model(vector, with_frozen=not only_adapters)
        files = model_files(self._members, question["name"], model,
                            {"format": "pt", "members": "python", **question["metadata"]},
                            only_adapters)
        data = b"".join(files.values())
        sizes = [{"name": name, "size": len(one)} for name, one in files.items()]
        link.send({"bytes": len(data), "files": sizes}, data)

    def _end(self, _question: Mapping[str, Any], vector: Array) -> None:
        """The answer follows when the script has ended."""
        self.final_model, Session.has_ended = vector, True
        if self.place["has_node"]:
            self.load_final_model()
