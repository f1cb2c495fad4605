"""A swarm: described by the sections of a swarm file, run in this process or as one host."""
from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING, Any, Callable, Mapping, Sequence, Union

from starling import _native
from starling import callbacks as _callbacks
from starling._gymnasium import adapters_for
from starling._inputs import category_texts, labelled_columns
from starling._members import settings
from starling._members.keywords import reject_unknown, whole_number
from starling._members.options import HOST_KEYWORDS, RUN_KEYWORDS, read_bounds, read_options
from starling._members.run import Run, Warner
from starling._search.search import Search
from starling.client import Array, Config, NumPyClient, Parameters
from starling.programs._tables import is_path, native_table
from starling.result import Result
from starling.running import RunningSwarm

if TYPE_CHECKING:
    from datetime import timedelta

    from typing_extensions import Unpack

    from starling._members.keyword_types import HostKeywords, Sections

__all__ = ["Result", "Swarm", "join"]

Path = Union[str, "os.PathLike[str]"]
ClientMaker = Callable[[Any], NumPyClient]
Callback = Callable[[Mapping[str, Any]], None]

_SWARM = ("file", *settings.SHORTCUTS, *settings.SECTIONS)
_TRAIN = ("client", "rounds", *RUN_KEYWORDS, "host", *HOST_KEYWORDS)
_MINIMISE = ("objective", "low", "high", "batched", "rounds", "on_round", "threads", "callbacks",
             "progress", "start", "constraints", "evaluations", "time_limit", "target",
             "processes", "on_news", "virtual_time", "report", "metrics", "resume", "start_from",
             "signing_key", "events", "background_checkpoints", "host", *HOST_KEYWORDS)
_SEARCH = ("objective", "variables", *_MINIMISE[3:])
_LEARN = ("environment", *(name for name in _TRAIN if name != "client"))
_FIT = ("table", "label", *_LEARN[1:])
_JOIN = ("client", *RUN_KEYWORDS, *(name for name in HOST_KEYWORDS if name != "key"))


class Swarm:
    """Describes a swarm by a swarm file, by its sections as keywords, or by both.

    >>> Swarm("swarm.yaml", rounds={"max": 5})                  # doctest: +SKIP
    >>> Swarm(nodes=10, topology={"kind": "ring"}, aggregation={"rule": "median"})
    Swarm(nodes=10, topology={'kind': 'ring'}, aggregation={'rule': 'median'})

    Args:
        file: A swarm file. Keywords override its keys.
        **sections: A dict for each section of docs/reference/swarm-file.md; `nodes`, `seed` and
            `name` may stand alone. Values may be NumPy numbers, paths and `timedelta`s; None
            leaves a key unset. `aggregation["rule"]` may be a function `rule(updates, weights,
            byzantine)`, which gets one row of changes for each node and returns one row.

    Raises:
        TypeError: A keyword is not a section. The message suggests one.
    """

    def __init__(self, file: Path | None = None, **sections: Unpack[Sections]) -> None:
        reject_unknown("Swarm", sections, _SWARM, dict.fromkeys(_TRAIN, "train"))
        if not isinstance(file, (str, bytes, os.PathLike, type(None))):
            raise TypeError(f"file: expected the path of a swarm file, found {file!r:.60}; "
                            "everything else is a keyword, as in Swarm(nodes=10)")
        self._file = None if file is None else os.path.expanduser(os.fsdecode(file))
        self._sections: Mapping[str, Any] = sections
        self._rule: Callable[..., Any] | None = None
        aggregation = sections.get("aggregation")
        if isinstance(aggregation, Mapping) and callable(aggregation.get("rule")):
            self._rule = aggregation["rule"]
            sections["aggregation"] = {**aggregation, "rule": None}

    def __repr__(self) -> str:
        words = [] if self._file is None else [repr(self._file)]
        words += [f"{name}={value!r}" for name, value in self._sections.items()]
        return f"Swarm({', '.join(words)})"

    def train(self, client: ClientMaker | Sequence[NumPyClient] | NumPyClient | None = None, *,
              rounds: int | None = None,
              on_round: Callback | None = None, on_news: Callable[[str], None] | None = None,
              virtual_time: bool = False, threads: int = 0, report: Path | None = None,
              metrics: str | None = None, resume: Path | None = None,
              start_from: Path | None = None, host: str | None = None,
              callbacks: Sequence[_callbacks.Callback] = (), progress: bool | None = None,
              initial_parameters: Parameters | None = None,
              config: Config | Callable[[int], Config] | None = None,
              run_config: Config | None = None, signing_key: Path | None = None,
              devices: Sequence[Any] | str | None = None, adapters_only: bool = False,
              events: int | None = None, background_checkpoints: str | None = None,
              joint_model: bool = False, **as_host: Unpack[HostKeywords]) -> Result:
        """Trains until the rounds are done.

        An exception in a client or a callback ends the run and is raised here; so is Ctrl-C. Where
        `rounds.quorum` can do without that client, its traceback is a warning instead.
        A setting that has no effect gives a UserWarning before the first round.

        Args:
            client: A function that creates the client of a node, a list with one client for each
                node, or the client itself if this process has one node.
                The function is called for the nodes of this process, as `client(node)` or
                as Flower's `client_fn(context)`. Without it, the nodes train what the sections
                `script`, or `model`, `strategy` and `data` specify. If the swarm file names a
                model, clients train it together with any C++ nodes: the same parameters, in the
                same order.
            rounds: Overrides `rounds.max`.
            on_round: Called with each round's entry of the history.
            on_news: Called with each line that the `starling` command would print as a notice.
            virtual_time: Uses one thread and a simulated clock, so the seed determines the result.
            threads: How many nodes train at the same time; 0: one for each core.
            report: A folder for report.html, model.safetensors and the other files of a run.
            metrics: "HOST:PORT" on which to serve metrics for Prometheus.
            resume: A checkpoint to continue from; the section `checkpoint` writes them.
            start_from: A run folder or a safetensors file with the initial model, or a Hugging
                Face folder of GPT-2.
            host: The name of a host in `hosts.list`; only its nodes are run.
            callbacks: Instances of `starling.callbacks.Callback`.
            progress: Whether to show a progress bar. Default: in terminals and notebooks.
            initial_parameters: A list or dict of arrays, or a `state_dict`, to begin with.
                Default: what the first client's `get_parameters` returns.
            config: Entries for the `config` of `fit` and `evaluate`: a dict, or a function of the
                round that returns one.
            run_config: What a `client_fn` finds in `context.run_config`.
            signing_key: A key file that signs `report`, for `starling.verify`. Default: the key of
                the host, or a one-time key.
            devices: Such as ["cuda:0", "cuda:1"], assigned to the nodes in turn. A `Member` moves
                its module there; other clients find theirs in config["device"].
            adapters_only: For PEFT models: `report` holds no frozen weights, and
                `peft.PeftModel.from_pretrained` loads it.
            events: A file descriptor, to which typed events are written as JSON lines.
            background_checkpoints: "all" or "latest", as `starling run` has them.
            joint_model: Buffers that do not travel, such as `num_batches_tracked`, keep their
                initial values in the result, so that all hosts write the same file.
            **as_host: With `host`: `key`, `listen`, `data`, `certificate`, `tls_key`,
                `authority` and `ledger`, as for `starling node`.

        Returns:
            The model, the last evaluation and the history.

        Raises:
            TypeError: A keyword is unknown, or a client has the wrong form.
            ValueError: A setting is wrong or does not work with these clients. The message names
                the key and what is accepted.
            RunFailed: The run ended before its work was done.
        """
        reject_unknown("train", as_host, _TRAIN, dict.fromkeys(_SWARM, "Swarm"))
        if isinstance(as_host.get("data"), Mapping):
            raise TypeError("data: the section `data` is a keyword of Swarm(); train takes only "
                            "the path of a host's own data")
        options = read_options(dict(
            on_round=on_round, on_news=on_news, virtual_time=virtual_time, threads=threads,
            report=report, metrics=metrics, resume=resume, start_from=start_from, host=host,
            callbacks=callbacks, progress=progress, initial_parameters=initial_parameters,
            config=config, run_config=run_config, signing_key=signing_key, devices=devices,
            adapters_only=adapters_only or None, events=events, joint_model=joint_model or None,
            background_checkpoints=background_checkpoints, **as_host), client is not None)
        return Run(self._text(rounds), self._file or "", options, self._rule).execute(client)

    def start(self, client: ClientMaker | Sequence[NumPyClient] | NumPyClient | None = None, *,
              rounds: int | None = None, **options: Any) -> RunningSwarm:
        """Makes the clients, and starts to train in the background.

        Args:
            client: As in `train`.
            rounds: Overrides `rounds.max`.
            **options: The keywords of `train`.

        Returns:
            The handle, which stops the swarm when it is dropped.

        Raises:
            TypeError: A keyword is unknown, or a client has the wrong form.
            ValueError: A setting is wrong. The handle's `wait` raises what is found later.
        """
        reject_unknown("start", options, _TRAIN, dict.fromkeys(_SWARM, "Swarm"))
        checked = read_options(options, client is not None)
        return RunningSwarm(Run(self._text(rounds), self._file or "", checked, self._rule), client)

    def fit(self, table: Any, label: str = "", *, rounds: int | None = None,
            **options: Any) -> Result:
        """Learns one column of a table from the others.

        The table is typed, scaled and split as a file would be. Starling also chooses the model,
        the optimizer and the length of the run.

        Args:
            table: A DataFrame, a dict of columns, or the path of a table or a folder of tables.
                A categorical column has categories, even if they are numbers.
            label: The column to predict. Default: as for `data.label`.
            rounds: Overrides `rounds.max`.
            **options: The keywords of `train`, except those for clients. `report` saves the
                model, for `starling.load`.

        Returns:
            The model, its figures on the test rows, and a `diagnosis` if it is poor.

        Raises:
            TypeError: A keyword is unknown, or the table has the wrong form.
            ValueError: A setting or a column is wrong.
            RunFailed: The run ended before its work was done.
        """
        reject_unknown("fit", options, _FIT, dict.fromkeys(_SWARM, "Swarm"))
        checked = read_options(options, False)
        data = {"kind": "csv", "path": table, **({"label": str(label)} if label != "" else {})}
        if not is_path(table):
            columns = native_table("table", table, None)[1]
            texts = {str(name): cells for name, values in labelled_columns(table) or []
                     if (cells := category_texts(values)) is not None}
            checked.native["table"] = [(name, texts.get(name, cells)) for name, cells in columns]
            data["path"] = "table"
            if texts:
                stated = (self._sections.get("data") or {}).get("columns") or []
                data["columns"] = [*({name: "text"} for name in texts), *stated]
        text = self._text(rounds, {"data": data})
        return Run(text, self._file or "", checked, self._rule).execute(None)

    def learn(self, environment: str | Callable[..., Any] | None = None, *,
              rounds: int | None = None, **options: Any) -> Result:
        """Learns a policy from reward.

        The section `strategy` names the learner; without a swarm file, the default is PPO.

        Args:
            environment: The id of a Gymnasium environment, or a function that returns a new one.
                It may take the node's number; evaluations use the environment of node 0.
                Default: what the section `environment` names.
            rounds: Overrides `rounds.max`.
            **options: The keywords of `train`, except those for clients. `report` saves the
                policy, for `starling.Policy`.

        Returns:
            The mean return as `figures["metrics"]["return"]`, its negative as `loss`, and the
            success rate as `accuracy`.

        Raises:
            TypeError: A keyword is unknown, or the environment has the wrong form.
            ValueError: A setting is wrong, or the learner does not fit the environment's spaces.
            RunFailed: The run ended before its work was done.
        """
        reject_unknown("learn", options, _LEARN, dict.fromkeys(_SWARM, "Swarm"))
        more: dict[str, Any] = {}
        if isinstance(environment, str):
            if (self._sections.get("environment") or {}).get("kind", "gymnasium") != "gymnasium":
                raise ValueError("environment: the swarm names one already; remove either")
            more["environment"] = {"kind": "gymnasium", "id": environment}
        elif environment is not None and not callable(environment):
            raise TypeError("environment: expected an id, or a function that returns a new "
                            f"environment for each node; found {environment!r:.60}")
        if self._file is None and "kind" not in (self._sections.get("strategy") or {}):
            more["strategy"] = {"kind": "ppo"}
        run = Run(self._text(rounds, more), self._file or "", read_options(options, False),
                  self._rule)
        if environment is None:
            described = _native.describe(run.text, run.file, run.options.native)
            if "environment.kind" not in described["keys_set"]:
                raise ValueError("environment: pass one, or set environment.kind")
        return run.execute(None, environment if callable(environment) else None)

    def minimise(self, objective: Callable[[Array], Any], low: Sequence[float],
                 high: Sequence[float], *, batched: bool = False, rounds: int | None = None,
                 on_round: Callback | None = None, threads: int = 0,
                 callbacks: Sequence[_callbacks.Callback] = (), progress: bool | None = None,
                 start: Sequence[float] | None = None, constraints: Sequence[str] | None = None,
                 evaluations: int | None = None, time_limit: float | str | timedelta | None = None,
                 target: float | None = None, processes: bool = False, **options: Any) -> Result:
        """Searches for the minimum of a function within bounds. `search` takes named variables.

        The section `strategy` names the optimizer. The default is CMA-ES; it is a particle swarm
        where the nodes search as islands, such as with a topology or over 1,000 dimensions.
        A call that raises an `Exception` or returns NaN has failed, and the search goes on. If
        all calls fail, the first exception is raised here.

        Args:
            objective: Takes a point, an array of d numbers, and returns its value.
            low: The lower bound of each coordinate.
            high: The upper bound of each coordinate.
            batched: `objective` takes n × d numbers and returns n values.
            rounds: Overrides `rounds.max`.
            on_round: Called with each round's entry of the history.
            threads: How many calls run at the same time; 0: one for each core.
            callbacks: Instances of `starling.callbacks.Callback`.
            progress: Whether to show a progress bar. Default: in terminals and notebooks.
            start: A point to start from; overrides `objective.start`.
            constraints: The names of further outputs, none of which is above 0 at a feasible
                point. `objective` then returns the value and these in order, or a dict with
                "value" and these.
            evaluations: The exact number of calls.
            time_limit: A call that takes more seconds has failed.
            target: The search ends after a round that reaches this value.
            processes: Each worker is a forked process. Python code then uses several cores, a
                crash is a failed call, and `time_limit` ends a call in any code.
            **options: The keywords of `train`, except those for clients.

        Returns:
            The lowest value found as `loss`, and its point as `parameters[0]`. A shared search
            also has `point` and `evaluations`.

        Raises:
            TypeError: A keyword is unknown.
            ValueError: A setting or a bound is wrong.
            RunFailed: The run ended before its work was done, or no point was feasible.
        """
        reject_unknown("minimise", options, _MINIMISE,
                       {**dict.fromkeys(_SWARM, "Swarm"), "variables": "search"})
        if not callable(objective):
            raise TypeError(f"objective: expected a function, found {objective!r:.60}")
        if isinstance(low, Mapping):
            raise TypeError("low: expected numbers; search() takes a dict of variables")
        return self._search(Search(objective, read_bounds(low, high), None, start), dict(
            batched=batched, rounds=rounds, on_round=on_round, threads=threads, callbacks=callbacks,
            progress=progress, constraints=constraints, evaluations=evaluations,
            time_limit=time_limit, target=target, processes=processes, **options))

    def search(self, objective: Callable[[Any], Any] | Sequence[str] | None = None,
               variables: Mapping[str, Any] | None = None, *,
               start: Mapping[str, Any] | Sequence[float] | None = None, **options: Any) -> Result:
        """Minimises a function or a program of named variables, by default with CMA-ES.

        Args:
            objective: Takes a dict with each variable, or with `batched` a list of them, and
                returns what `minimise` expects. A list is a program and its arguments, as in
                `objective.command`. Default: what the section `objective` names.
            variables: For each name: `(low, high)`, `(low, high, "logarithmic")`,
                `(low, high, "integer")`, a `range`, a list of choices, a fixed value, or a dict as
                in `objective.variables`. Default: that key.
            start: A point to start from.
            **options: The keywords of `minimise`, such as `evaluations` and `constraints`.

        Returns:
            The lowest value found as `loss`, its point as `point`, and all calls as `evaluations`.

        Raises:
            TypeError: A keyword is unknown.
            ValueError: A setting or a variable is wrong.
            RunFailed: The run ended before its work was done, or no point was feasible.
        """
        reject_unknown("search", options, _SEARCH,
                       {**dict.fromkeys(_SWARM, "Swarm"), "low": "minimise", "high": "minimise"})
        return self._search(Search(objective, ([], []), variables, start), options)

    def _search(self, search: Search, options: Mapping[str, Any]) -> Result:
        checked = read_options(options, False)
        if self._file is None and "strategy" not in self._sections:
            checked.native["default_optimizer"] = True
        text = self._text(options.get("rounds"), {"objective": search.section(options) or None})
        return search.execute(Run(text, self._file or "", checked, self._rule),
                              bool(options.get("batched")), bool(options.get("processes")))

    def describe(self, *, parameters: int | None = None, threads: int = 0) -> dict[str, Any]:
        """Estimates the memory of a run without allocating it, as `starling describe` does.

        The Python interpreter and its modules are not counted.

        Args:
            parameters: For Python clients, how many parameters they exchange. The clients' own
                models, optimizers and data are not counted.
            threads: The threads of each process; 0: one for each core.

        Returns:
            What `starling describe --json` prints. `["memory"]["peak"]` is the bytes of one
            process with all nodes, and `["hosts"][NAME]["peak"]` those of a host.

        Raises:
            TypeError: An argument is not a whole number.
            ValueError: A setting is wrong, or the data cannot be read.
        """
        count = 0 if parameters is None else whole_number("parameters", parameters, 1, 10**12)
        native = read_options(dict(threads=threads), False).native
        native["environment"] = adapters_for(None, self._describe(), Warner())
        return dict(json.loads(_native.estimate_memory(self._text(None), self._file or "", native,
                                                       count)))

    def _describe(self, rounds: int | None = None, host: str | None = None,
                  ticket: str | None = None) -> dict[str, Any]:
        """Validates the swarm, and returns what callbacks get in `on_start`."""
        native = read_options(dict(host=host, ticket=ticket), False).native
        return dict(_native.describe("[]" if ticket else self._text(rounds), self._file or "",
                                     native))

    def _text(self, rounds: int | None, more: Mapping[str, Any] | None = None) -> str:
        overrides = {**(more or {}), **({} if rounds is None else {"rounds": {"max": rounds}})}
        return settings.to_text(self._sections, self._file is not None, overrides)


def join(ticket: str, client: ClientMaker | NumPyClient | None = None, **options: Any) -> Result:
    """Takes part in a running swarm as a guest, until the run is over.

    Args:
        ticket: What `starling invite` has printed.
        client: As in `Swarm.train`, or the client itself.
        **options: The keywords of `Swarm.train`, except `rounds`, `host` and `key`, which the
            ticket decides.

    Returns:
        The model, and the history of the rounds in which the guest took part.

    Raises:
        TypeError: A keyword is unknown.
        RuntimeError: The ticket cannot be read.
        RunFailed: The run ended before its work was done.
    """
    reject_unknown("join", options, _JOIN)
    if not isinstance(ticket, str):
        raise TypeError(f"ticket: expected what `starling invite` prints, found {ticket!r:.60}")
    is_member = hasattr(client, "fit") and not isinstance(client, type)
    checked = read_options({**options, "ticket": ticket.strip()}, client is not None)
    return Run("[]", "", checked).execute((lambda node: client) if is_member else client)
