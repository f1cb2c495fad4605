#!/usr/bin/env python3
"""The guards of the real cores, and the test that each one is needed.

    guards.py copy FOLDER      writes copies of the sources in which a guard can be removed
    guards.py check PROGRAM    removes each guard in turn, and expects its counterexample

PROGRAM is explore.cpp linked with those copies. It removes the guard that the variable
REMOVED_GUARD names. The product's own sources have no such switch.
"""
import os
import pathlib
import subprocess
import sys
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROUND = "actors/core/round/round.cpp"
WINDOW = "messages/security/replay_window.hpp"
STREAM, OPENING, ENDPOINT = (f"messages/security/envelope/{name}.cpp"
                             for name in ("inbound_stream", "opening", "envelope_endpoint"))
MEMBER, MESSAGES, COMBINER = (f"aggregation/secure/secure_{name}.cpp"
                              for name in ("member", "messages", "combiner"))


class Guard(NamedTuple):
    name: str
    model: str
    invariant: str
    path: str
    text: str  # occurs once in the file
    weakened: str = "KEPT && TEXT"  # KEPT is false if this guard is removed


GUARDS = [
    Guard("late update", "round_all", "NoStaleUpdate", ROUND, "!async && update.round < number_"),
    Guard("staleness bound", "round_asynchronous", "NoStaleUpdate", ROUND,
          "async && age > policy_->staleness_max"),
    Guard("new round is empty", "round_all", "NoStaleUpdate", ROUND, "arrived_.clear();",
          "if (KEPT) TEXT"),
    Guard("expected sender", "round_all", "OnlyExpectedSenders", ROUND,
          "!async && !std::binary_search(expected_"),
    Guard("one slot per sender", "round_all", "OneUpdatePerSender", ROUND,
          "at != arrived_.end() && at->what.sender == from"),
    Guard("synchronous quorum", "round_quorum", "QuorumToClose", ROUND,
          "has_quorum() && policy_->mode == round_mode::synchronous", "!KEPT || (TEXT)"),
    Guard("semi-synchronous quorum", "round_semi_synchronous", "QuorumToClose", ROUND,
          "recent_ && has_quorum()", "!KEPT || (TEXT)"),
    Guard("number seen", "replay_window", "NoReplay", WINDOW,
          "(word_of(number) >> (number % word_bits) & 1U) == 0", "!KEPT || TEXT"),
    Guard("number too old", "replay_window", "NoReplay", WINDOW, "highest_ - number >= size"),
    Guard("stream asks its window", "replay_saved", "NoReplay", STREAM,
          "!seen_.accept(header.sequence.value)"),
    Guard("endpoint asks the stream", "replay_sessions", "NoReplay", OPENING,
          "!authentic.stream_->take(authentic.header())"),
    Guard("window restored", "replay_saved", "NoReplay", ENDPOINT,
          "made.direct->restore(*before->second.direct);", "{ if (KEPT) TEXT }"),
    Guard("signer is the member", "sum_dishonest", "InputStaysHidden", MESSAGES,
          "messages::peer_id_of(keys.signer) == session.members[keys.member]", "(!KEPT || TEXT)"),
    Guard("keys are signed", "sum_dishonest", "InputStaysHidden", MESSAGES,
          "messages::verify(keys.signer, key_statement(digest, keys), keys.signature)",
          "(!KEPT || TEXT)"),
    Guard("t members masked against", "sum_dishonest", "InputStaysHidden", MEMBER,
          "delivery.shares.size() + 1 < session_.terms.threshold"),
    Guard("t survivors", "sum_dishonest", "ThresholdToUnmask", MEMBER,
          "list.survivors.size() < session_.terms.threshold"),
    Guard("signer is a survivor", "sum_dishonest", "InputStaysHidden", MEMBER,
          "!std::ranges::binary_search(list.survivors, self_)"),
    Guard("survivors were masked against", "sum_dishonest", "ThresholdToUnmask", MEMBER,
          "find_peer(peers_, survivor) == nullptr"),
    Guard("one signature", "sum_dishonest", "NeverBothShares", MEMBER,
          "if (const auto why = out_of_turn(secure_step::confirm))",
          "if (!KEPT && step() > secure_step::confirm) sent_.resize(3);\n  TEXT"),
    Guard("survivors are signed", "sum_dishonest", "OneSurvivorList", MESSAGES,
          "hash.add(survivor);", "if (KEPT) TEXT"),
    Guard("masked-against set is signed", "sum_dishonest", "OneSurvivorList", MESSAGES,
          "hash.add(masked_against.bytes());", "if (KEPT) TEXT"),
    Guard("t signatures", "sum_dishonest", "OneSurvivorList", MEMBER,
          "list.confirmations.size() < session_.terms.threshold"),
    Guard("signatures are valid", "sum_dishonest", "OneSurvivorList", MEMBER,
          "!messages::verify(signer->keys.signer, statement, signature)"),
    Guard("signers differ", "sum_dishonest", "ThresholdToUnmask", MESSAGES,
          "ascends(body.confirmations)", "!KEPT || TEXT"),
    Guard("one sum per round", "sum_dishonest", "OneSurvivorList", MEMBER,
          "session.round <= last_round"),
    Guard("inputs match the signed set", "sum_leader_restart", "SumIsExact", COMBINER,
          "found->second.header.masked_against == masked_against", "(!KEPT || TEXT)"),
]

SWITCH = """#pragma once
#include <cstdlib>
#include <string_view>
#include <type_traits>
#include "messages/assertion.hpp"
#undef STARLING_ASSERT  // it would end the search before the model's invariant is violated
#define STARLING_ASSERT(condition, problem) static_cast<void>(sizeof(condition))
inline bool guard_is_removed(std::string_view name) {
  static const char* const removed = std::getenv("REMOVED_GUARD");
  return removed != nullptr && name == removed;
}
constexpr bool guard_is_kept(std::string_view name) {
  return std::is_constant_evaluated() || !guard_is_removed(name);
}
"""


def copy(folder: pathlib.Path) -> None:
    """A guard whose text has changed is left as it is: `check` reports it."""
    files = {"guard_switch.hpp": SWITCH}
    for guard in GUARDS:
        if guard.path not in files:
            files[guard.path] = '#include "guard_switch.hpp"\n' + (ROOT / guard.path).read_text()
        if files[guard.path].count(guard.text) == 1:
            weakened = guard.weakened.replace("KEPT", f'guard_is_kept("{guard.name}")')
            files[guard.path] = files[guard.path].replace(
                guard.text, weakened.replace("TEXT", guard.text))
    files["weakened.cpp"] = "".join(f'#include "{path}"\n' for path in files)
    originals = " ".join(sorted({str(ROOT / guard.path).replace(" ", "\\ ") for guard in GUARDS}))
    files["weakened.d"] = str(folder / "weakened.cpp").replace(" ", "\\ ") + f": {originals}\n"
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)


def check(program: str) -> None:
    failures = []
    for guard in GUARDS:
        if (ROOT / guard.path).read_text().count(guard.text) != 1:
            failures.append(f"{guard.name}: {guard.path} must contain `{guard.text}` once")
            continue
        found = subprocess.run([program, guard.model, guard.invariant], text=True, check=False,
                               env={**os.environ, "REMOVED_GUARD": guard.name},
                               stdout=subprocess.PIPE).stdout
        print(f"Without the guard '{guard.name}': {found}", flush=True)
        if not found.startswith(f"{guard.invariant} is violated"):
            failures.append(f"{guard.name}: no counterexample to {guard.invariant}")
    if failures:
        sys.exit("\n".join(failures))


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] not in ("copy", "check"):
        sys.exit(__doc__)
    if sys.argv[1] == "copy":
        copy(pathlib.Path(sys.argv[2]))
    else:
        check(sys.argv[2])
