"""Answers the host, and returns to the script whenever a round is to be trained."""
from __future__ import annotations

import contextlib
import hashlib
import sys
from typing import Any, Callable, Mapping

import numpy as np

from starling._members import tensor_format
from starling._members.flat_member import FlatMember, OpenFit
from starling._members.local_members import LocalMembers
from starling._members.outcome import model_files
from starling._members.plan import Plan
from starling._members.random_states import generators_kept
from starling._members.returns import named_tensors
from starling._members.start import source_of
from starling._members.tensors import to_tensor
from starling._script import link, usage
from starling._script.clients import ScriptClient
from starling._script.ranks import Ranks, are_ready
from starling.client import Array

Question = tuple[dict[str, Any], Array]


def _finite(metrics: Mapping[str, float]) -> dict[str, float]:
    """JSON has neither NaN nor infinity."""
    most = sys.float_info.max
    return {name: min(max(value, -most), most) for name, value in metrics.items() if value == value}


def _sample(values: Array, count: int = 1000) -> Array:
    return values.reshape(-1)[::1 + values.size // count]


class Session:
    """A process has at most one that has begun.

    A checkpoint is taken before its round's aggregate exists. So where `submit` waits for that, the
    checkpoint lacks what the script does after `submit`. A resumed script gets there by *repeating*
    the round: it is given the round once more, and `submit` then puts the saved state back.
    """

    last_round = 0
    has_ended = False
    begun: Session | None = None

    def __init__(self, client: ScriptClient) -> None:
        self.place: dict[str, Any] = link.place() or {}
        if self.place.get("parts", 1) > 1:
            raise ValueError("split.parts: a stage holds no whole model to attach; call "
                             "starling.split.train instead")
        self.client, client.warn = client, self.warn
        client.reject = self.reject
        client.is_private = self.place["private_rows"]
        self.final_model: Array | None = None
        self._warned: set[str] = set()
        self._ranks: Ranks | None = None
        self._pending: Question | None = None
        self._fit: OpenFit | None = None
        self._steps_per_round = 0
        self._start: dict[str, Any] | None = None  # until the host has been answered
        self._is_start_loaded = False
        self._saved_in_submit: bytes | None = None
        self._has_model = False  # of the next round, or the final one
        self._has_submitted = False
        self.is_repeating = False

    def warn(self, text: str) -> None:
        if text and text not in self._warned:
            self._warned.add(text)
            link.send({"do": "warn", "text": text})

    def reject(self, text: str) -> None:
        """For a mistake that makes the result wrong. A run of an earlier release may still end."""
        if not self.place.get("has_earlier_defaults", True):
            raise ValueError(text)
        self.warn(text)

    def warn_once(self, topic: str, text: str) -> None:
        """For a text that differs from round to round."""
        if topic not in self._warned:
            self._warned.add(topic)
            self.warn(text)

    def load_start(self) -> None:
        """Gives the model the parameters that the run begins with."""
        if not are_ready():
            return self.load_start_file()
        self._agree()
        assert self._start is not None
        self.client.load(self._member.decode(self._start["start"], 0))
        self._is_start_loaded = True

    def load_start_file(self) -> None:
        """Those of `--start-from`. The script may still change the model, so nothing is final."""
        with contextlib.suppress(ValueError, TypeError):
            if self.place["start_from"]:
                options = self._local_members(None, lambda _text: None).options()
                member = options["member"](self.place["number"])
                self.client.load(member.decode(options["start"], 0))

    def peek(self) -> dict[str, Any]:
        """Starts and restores the node if need be, and returns the next question unanswered."""
        ranks = self._ranks or self._agree()
        if self._start is not None:
            self._answer_start(self._start)
        while self._pending is None:
            usage.claim_files()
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
        if not self._has_model:
            self._await_model()
        elif self._fit and self.client.is_private:  # only private steps may change it
            self._load_round_model()
        self._has_model = False
        if self._fit is None:
            return None
        self.is_repeating = self._saved_in_submit is not None
        Session.last_round = self._fit.number - self.is_repeating
        if not self.is_repeating:
            self.client.begin_round(self._fit.config)
        return Session.last_round

    def submit(self, examples: int, metrics: Mapping[str, Any], waits: bool = False) -> None:
        """With `waits`, it returns once the model has the aggregate."""
        if self.is_repeating:
            assert self._saved_in_submit is not None
            self._member.load_state(self._saved_in_submit)
            self._load_round_model()
        else:
            self._send_update(examples, metrics)
            if not waits:
                return
            self.client.open_round = Session.last_round
            self._await_model()
        self._has_model, self.is_repeating = True, False
        self._saved_in_submit, self.client.open_round = None, 0

    def _await_model(self) -> None:
        while self.final_model is None and self._fit is None:
            self.peek()
            assert self._pending is not None
            (question, payload), self._pending = self._pending, None
            {"learn": self._learn, "judge": self._judge, "save": self._save, "write": self._write,
             "end": self._end}[question["do"]](question, payload)

    def _send_update(self, examples: int, metrics: Mapping[str, Any]) -> None:
        fit, self._fit = self._fit, None
        assert fit is not None and self._ranks is not None
        self.client.end_round()
        if steps := fit.config.get("private_steps"):
            examples, metrics, steps["taken"] = steps["rows"], {}, True
        update, examples, numbers = self._member.finish_fit(
            fit, (self.client.get_parameters({}), examples, metrics))
        received = fit.vector
        # A private node whose budget is spent takes no step.
        if examples and not steps and all(
                np.array_equal(update[:received.size:step], received[::step]) for step in (101, 1)):
            self.warn("a script has submitted the parameters that it received: train the very "
                      "model, list or dict that was passed to attach, and not a copy")
        elif examples and not steps and not self._has_submitted and self.place["nodes_here"] > 1:
            sample = _sample(update, 100_000).tobytes()
            link.send({"do": "claim", "key": hashlib.sha256(sample).hexdigest(),
                       "text": "several nodes have sent the same update, so they train on the same "
                               "rows: give each its own with node.data_path, or node.index"})
        self._has_submitted = True
        self.warn(usage.unread_data(self.place))
        if self._ranks.count > 1:
            self._require_one_model(update, self._ranks)
        link.send({"parameters": update.size, "examples": examples, "metrics": _finite(numbers)},
                  update)

    def load_final_model(self) -> None:
        assert self.final_model is not None
        self.client.load(self._member.decode(self.final_model, sys.maxsize))
        self._members.reset_local_buffers()

    def after_script(self) -> None:
        """Warns of what shows only at its end."""
        self.warn(usage.unread_settings(self.place))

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

    def _local_members(self, exchange: Callable[[bytes], bytes] | None,
                       warn: Callable[[str], None]) -> LocalMembers:
        place = self.place
        info = {**place, "local_nodes": [place["number"]] * place["has_node"], "alone": False,
                "cores": 4096, "sample": 1, "quorum": 1, "topology": "star", "mode": "",
                "attack": "", "keys_set": [], "checkpoints": False,
                "has_earlier_defaults": place.get("has_earlier_defaults", True)}
        plan = Plan(info, 1, False, None, warn, [], place["adapters_only"], joint_model=True)
        with generators_kept():
            members = LocalMembers(lambda _: self.client, plan)
        members.agree_on_start(
            source_of(None, place["start_from"] if place["has_node"] else None, warn), exchange)
        return members

    def _agree(self) -> Ranks:
        if Session.begun:
            raise RuntimeError("a script trains one model in a run: call attach once, with all "
                               "modules, as in attach(encoder, head, optimizer)")
        Session.begun, self._is_late = self, False
        place, ranks = self.place, Ranks()
        if place["private_rows"] and ranks.count > 1:
            raise ValueError("privacy.epsilon: one process draws and clips a node's rows, so "
                             "remove --ranks")
        self._members = self._local_members(lambda own: self._exchange_start(own, ranks), self.warn)
        if self._is_late:
            self._members.warn_of_late_start()
        self._start = self._members.options()
        if place["has_node"]:
            self._member: FlatMember = self._start["member"](place["number"])
        self._trained = [(begin, size) for _, begin, size, is_statistic in self._start["layout"]
                         if not is_statistic]
        self._ranks = ranks
        return ranks

    def _answer_start(self, options: Mapping[str, Any]) -> None:
        place, self._start = self.place, None
        if place["private_rows"] and place["has_node"] and not self.client.rows:
            raise ValueError("privacy.epsilon: the loop must clip each row's gradient; use what "
                             "node.make_private returns, or set privacy.unit: member")
        self.client.check(place)
        if self._is_start_loaded and self._differs_from(options["start"]):
            self.reject("the script has changed its model after attach, and round 1 undoes that: "
                        "load or initialise the weights before attach")
        link.send({"parameters": options["start"].size, "rows": self.client.rows,
                   "evaluates": self.client.evaluation is not None,
                   "fingerprints": dict(options["fingerprints"]), "arrays": options["arrays"],
                   "layout": [{"name": name, "size": size, "statistics": is_statistic}
                              for name, _, size, is_statistic in options["layout"]]},
                  options["start"])

    def _differs_from(self, vector: Array) -> bool:
        """By samples. The tolerance allows for a cast to 16 bits."""
        own = named_tensors(self.client.get_parameters({}), "the model").values()
        other = named_tensors(self._member.decode(vector, sys.maxsize), "the model").values()
        return any(a.is_float and not np.allclose(_sample(a.array), _sample(b.array), rtol=0.01,
                                                  atol=1e-6, equal_nan=True)
                   for a, b in zip(own, other))

    def _exchange_start(self, own: bytes, ranks: Ranks) -> bytes:
        question, payload = ranks.receive()
        if question["do"] == "begin":
            link.send({"bytes": len(own)}, own)
            question, payload = ranks.receive()
        self._is_late = question["late"]
        return payload.tobytes()

    def _learn(self, question: Mapping[str, Any], vector: Array) -> None:
        steps = question.get("private_steps")
        self._fit, parameters = self._member.begin_fit(
            vector, int(question["round"]), steps and {**steps, "handle": None, "runtime": self})
        self.client.load(parameters)

    def _load_round_model(self) -> None:
        assert self._fit is not None
        self.client.load(self._member.decode(self._fit.vector, self._fit.number - 1))

    @property
    def private_steps(self) -> dict[str, Any] | None:
        """Of the open round."""
        is_open = not (self._has_model or self.is_repeating)
        return self._fit.config.get("private_steps") if self._fit and is_open else None

    def _require_one_model(self, update: Array, ranks: Ranks) -> None:
        total = sum(float(np.abs(update[at:at + size]).sum()) for at, size in self._trained)
        totals = ranks.gather(total)
        if not np.allclose(totals, total, rtol=1e-6, atol=0, equal_nan=True):
            raise RuntimeError("the ranks have trained different models, and only one can be sent: "
                               "wrap the model in DistributedDataParallel, or call fully_shard")

    def _judge(self, question: Mapping[str, Any], vector: Array) -> None:
        examples, numbers, arrays = self._member.measure(vector, question["round"])
        self.warn(usage.unread_data(self.place))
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
        self._member.load_state(own := states[str(ranks.own)].array.tobytes())
        self._saved_in_submit = own if self.client.open_round else None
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
