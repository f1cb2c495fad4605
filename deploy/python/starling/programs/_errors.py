"""The exceptions of federated programs."""
from __future__ import annotations


class ProgramRejected(ValueError):
    """The recorder, the compiler or a site has rejected the program. Nothing was sent.

    Attributes:
        kind: The reason, such as "type", "leak", "unbound_slot" or "policy".
        place: The site that rejected it, or "centre". Empty before a run.
    """

    def __init__(self, message: str, kind: str = "malformed", place: str = "") -> None:
        super().__init__(message)
        self.kind = kind
        self.place = place


class ProgramFailed(RuntimeError):
    """A run has stopped, or has no answer.

    Attributes:
        kind: "policy", "limit", "deadline" or "computation" where a part has stopped, and
            "no_answer" for a result such as separation or no convergence.
        place: The site that stopped, or "centre". Empty for "no_answer".
    """

    def __init__(self, message: str, kind: str = "computation", place: str = "") -> None:
        super().__init__(message)
        self.kind = kind
        self.place = place
