"""Finds out whether a call is the last thing that the body of a `for` loop does.

Nothing can then see the model before the next round, or change what a checkpoint must hold. Where
the bytecode is not as expected, the answer is no, which is always safe.
"""
from __future__ import annotations

import dis
import functools
from types import CodeType, FrameType
from typing import NamedTuple


class Position(NamedTuple):
    code: CodeType
    offset: int

    @staticmethod
    def of(frame: FrameType) -> Position:
        return Position(frame.f_code, frame.f_lasti)


@functools.lru_cache(8)
def ends_body(call: Position, loop: Position) -> bool:
    """`loop`: where the loop has asked for its next item."""
    steps = [one for one in dis.get_instructions(call.code) if one.opname != "EXTENDED_ARG"]
    after = [one for one in steps if one.offset > call.offset][:2]
    head = [one for one in steps if one.offset <= loop.offset][-1:]
    if call.code is not loop.code or [one.opname for one in head + after] not in (
            ["FOR_ITER", "POP_TOP", "JUMP_BACKWARD"], ["FOR_ITER", "POP_TOP", "JUMP_ABSOLUTE"]):
        return False
    return next(one for one in steps if one.offset >= after[1].argval) is head[0]
