"""What the members of a process know about their run."""
from __future__ import annotations

import dataclasses
from typing import Any, Callable, Mapping

from starling._members.devices import device_for


@dataclasses.dataclass(frozen=True)
class Plan:
    """What the members need to know about the run."""

    info: Mapping[str, Any]  # from _native.describe
    threads: int  # of the runtime; 0: one for each core
    shares_model: bool  # members in C++ train the same vector
    config: Any  # the user's: a mapping, a function of the round, or None
    warn: Callable[[str], None]
    devices: list[str]
    adapters_only: bool
    share_all: bool = False  # every floating-point entry of a module travels
    joint_model: bool = False  # what does not travel keeps its initial value in the result

    def reject(self, text: str) -> None:
        """For a mistake that makes the result wrong. A run that began earlier may still end."""
        if not (self.info.get("resumes") or self.info.get("has_earlier_defaults")):
            raise ValueError(text)
        self.warn(text)

    def config_for(self, node: int, number: int, fitting: bool) -> dict[str, Any]:
        own = self.config(number) if callable(self.config) else self.config
        config = {**(own or {}), "round": number, "node": node, **device_for(self.devices, node)}
        if fitting and self.info["strategy"] == "fedprox":
            config["proximal_mu"] = self.info["mu"]
        if fitting and self.info["attack"] == "label_flip" and node in self.info["adversaries"]:
            config["flip_labels"] = True
        return config
