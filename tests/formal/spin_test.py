#!/usr/bin/env python3
"""Checks the Promela models with Spin: each is safe, and unsafe without any one of its guards."""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
# model -> guard -> the invariant that fails without it
GUARDS = {
    "rounds": {
        "LATE_CHECK": "NoStaleUpdate", "EARLY_CHECK": "NoStaleUpdate",
        "SENDER_CHECK": "OnlyExpectedSenders", "DUPLICATE_CHECK": "OneUpdatePerSender",
        "QUORUM": "QuorumToClose", "ROUND_ORDER": "RoundsIncrease"},
    "replay": dict.fromkeys(
        ("SESSION_CHECK", "AGE_CHECK", "SEEN_CHECK", "SAVED_WINDOW", "FRESH_KEY"), "NoReplay"),
    "failover": {
        **dict.fromkeys(("MAJORITY", "STATE_CHECK", "TERM_CHECK", "RECOVERY"), "NoFork"),
        **dict.fromkeys(("SKIP", "WINDOW"), "NoRepeatedSecureRound")},
    "lists": dict.fromkeys(
        ("MAJORITY", "KEY_CHECK", "JOINT_MAJORITY", "LATER_LIST_CHECK", "OLD_MAJORITY",
         "EVERY_LIST", "RETURN_CHECK", "START_CHECK", "FIRST_LIST", "OLD_MAJORITY_OF_ALL",
         "NUMBER_ORDER", "LOST_MAJORITY"), "OneGroupCloses"),
    "unmasking": {
        "SECURE_TERMS": "InputStaysHidden", "MASK_THRESHOLD": "InputStaysHidden",
        "ONE_SIGNATURE": "NeverBothShares", "SURVIVOR_THRESHOLD": "ThresholdToUnmask",
        "OWN_SURVIVAL": "InputStaysHidden", "SUBSET_CHECK": "ThresholdToUnmask",
        "SIGNED_SET": "OneSurvivorList", "SIGNATURES": "OneSurvivorList",
        "ONE_SUM_PER_ROUND": "OneSurvivorList"},
}


def verify(text, *options):
    """The output of the verifier that Spin generates for the model."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "model.pml").write_text(text)
        for command in (["spin", *options, "-a", "model.pml"],
                        ["cc", "-w", "-DSAFETY", "-DNOREDUCE", "-o", "pan", "pan.c"],
                        ["./pan", "-m100000", "-w20"]):
            done = subprocess.run(command, cwd=folder, text=True, capture_output=True, check=False)
            assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout


def check(model, guards):
    text = (HERE / f"{model}.pml").read_text()
    assert set(re.findall(r"WITHOUT_([A-Z_]+)", text)) == set(guards), "a guard has no test"
    specification = (HERE / f"{model.capitalize()}.tla").read_text()
    for invariant in re.findall(r"assert\((\w+)\)", text):
        assert invariant in guards.values(), f"nothing shows that {invariant} can fail"
        assert f"\n{invariant} ==" in specification, f"the TLA+ module lacks {invariant}"
    output = verify(text)
    assert "errors: 0" in output, output
    assert not re.search("too small|not completed", output), output
    print(f"{model}: {re.search(r'([0-9]+) states, stored', output)[1]} states, no violation")
    for guard, invariant in guards.items():
        alone = re.sub(rf"assert\((?!{invariant}\))\w+\)", "skip", text)
        output = verify(alone, f"-DWITHOUT_{guard}")
        assert f"assertion violated {invariant}" in output, f"{guard}\n{output}"
        print(f"{model}: without {guard}, {invariant} is violated", flush=True)


if __name__ == "__main__":
    if not shutil.which("spin"):
        print("skipped: Spin is not installed")
        sys.exit(77)
    for name in sys.argv[1:] or GUARDS:
        check(name, GUARDS[name])
