#!/usr/bin/env python3
"""The manual's commands of `starling bench` succeed and print every row. No speed is checked.

Usage: documented_test.py STARLING PAGE DATA_FOLDER   runs that page's commands
       documented_test.py STARLING                    checks that the manual omits no benchmark
A command keeps its sizes and its peer, but runs with one seed and one repetition.
A link has two, because each starts its processes from what the one before has left.
"""
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import time

SOURCE = pathlib.Path(__file__).resolve().parents[3]
SYNOPSES = {"docs/reference/commands.md", "docs/benchmarks/README.md"}
MINILM = "import huggingface_hub as hub; print(hub.snapshot_download('Xenova/all-MiniLM-L6-v2', " \
    "allow_patterns=['onnx/model.onnx', 'vocab.txt', 'config.json', 'tokenizer*.json']))"
HAS_AES = re.search(r"\baes\b", pathlib.Path("/proc/cpuinfo").read_text(encoding="utf-8"))
ROWS = {"train": 4, "actors": 6, "trainers": 1, "virtual-time": 2, "gossip": 1, "fedavg": 3,
        "compress": 72, "envelope": 5 if HAS_AES else 3, "masking": 2, "membership": 12,
        "federated": 71, "firmware": 118}
ROWS_BY_GROUP = {
    "scaling": {"speed": 4, "cores": 2, "memory": 3},
    "knowledge": {"search": 2, "tiers": 2, "embed": 1, "merge": 2, "converge": 1, "sync": 8},
    "reinforcement": {"speed": 1, "solve": 1, "fleet": 15, "grid": 9}}
ROWS_BY_MODEL = {"mlp": 2, "cnn-small": 3, "cnn-small:colour": 3, "resnet-8": 3,
                 "transformer-tiny": 4, "gpt-small": 4}


def value_of(words, flag):
    return words[words.index(flag) + 1] if flag in words else None


def expected_rows(words):
    name, group = words[2], value_of(words, "--group")
    if name in ROWS_BY_GROUP:
        groups = dict(ROWS_BY_GROUP[name])
        if name == "scaling" and "--members" in words:
            groups["memory"] = 1 if value_of(words, "--members") == "1" else 2
        if name == "knowledge" and "--beside" in words:
            groups["search"] *= 2  # for each of two libraries
        perceptron = 18 if name == "scaling" else 0
        return groups[group] if group else perceptron + sum(groups.values())
    if name == "models":
        return ROWS_BY_MODEL.get(value_of(words, "--model"), sum(ROWS_BY_MODEL.values()))
    if name == "devices":
        return 3 * words.count("--case")
    if name == "aggregation":
        return 144 if value_of(words, "--rule") == "growth" else 40
    if name == "link":
        return 3 if value_of(words, "--kind").startswith("caf") else 2
    if name == "optimize":
        return 5 if "--milliseconds" in words else 4
    return ROWS[name]


def commands_of(page):
    """Yields each command, with the lines before it in its block that are no benchmark."""
    text = re.sub(r" *\\\n *", " ", (SOURCE / page).read_text(encoding="utf-8"))
    setup, fenced = [], False
    for line in text.splitlines():
        fenced ^= line.startswith("```")
        if line.startswith("```") or not (fenced or line.startswith("    ")):
            setup = []
            # In a sentence, a command that begins the line is only the page's subject.
            yield from (([], one) for one in re.findall(r" `(starling bench [a-z][^`]*)`", line))
            continue
        line = line.strip().removeprefix("$ ")
        if not line.startswith("starling bench "):
            setup = [*setup, line]
            continue
        line = line.replace(" [--group NAME]", "")  # without it, all groups run
        yield setup, re.sub(r" \[[^]]*\]", "", line)
        if "[" in line:
            yield setup, line.replace("[", "").replace("]", "")


def help_of(starling, *words):
    return subprocess.run([starling, "bench", *words, "--help"], text=True, check=True,
                          capture_output=True).stdout


def accepted(starling, *words):
    """The choices that the program names when it rejects these words."""
    said = subprocess.run([starling, "bench", *words], text=True, check=False, capture_output=True)
    return re.search(r"accepted: ([^)\n]*)", said.stderr).group(1).split(", ")


def check_coverage(starling):
    pages = {str(page.relative_to(SOURCE)) for page in SOURCE.glob("docs/**/*.md")} - SYNOPSES
    commands = [shlex.split(line) for page in pages for _, line in commands_of(page)]
    assert all(words.count("bench") == 1 for words in commands), "two commands share a line"
    for name in accepted(starling):
        own = [words for words in commands if words[2] == name]
        assert own, f"the manual has no command for {name}"
        assert all(expected_rows(words) > 0 for words in own), name
        if "--group" in help_of(starling, name):
            assert any("--group" not in words for words in own), f"no command runs all of {name}"
        if "--kind" in help_of(starling, name):
            kinds = {value_of(words, "--kind") for words in own}
            assert kinds == set(accepted(starling, name, "--kind", "?")), kinds
    print(len(commands), "commands")


def output_of(*words):
    return subprocess.run(words, cwd=SOURCE, text=True, check=True,
                          stdout=subprocess.PIPE).stdout.strip()


def made_runnable(starling, line, data):
    for flag in ("--seeds", "--repetitions"):
        line = re.sub(f" {flag} [0-9]+", "", line)
        if flag in help_of(starling, line.split()[2]):
            line += f" {flag} {2 if line.split()[2] == 'link' else 1}"
    line = re.sub(r"--data (FOLDER|mnist)", "--data " + shlex.quote(f"{data}/mnist"), line)
    line = line.replace("--tsp ", "--tsp " + shlex.quote(f"{data}/tsplib/"))
    if "--model minilm" in line:
        python = output_of("deploy/environment.sh", "tests/python/requirements/embeddings.txt")
        line = line.replace("minilm", shlex.quote(output_of(python + "/bin/python", "-c", MINILM)))
    return line.replace(" --json", "") + " --json"


def problem_of(starling, setup, line):
    path = os.path.dirname(starling) + os.pathsep + os.environ["PATH"]
    script = "\n".join(["set -e", "{ :", *setup, "} >&2", line])
    done = subprocess.run(["bash", "-c", script], cwd=SOURCE, text=True, check=False,
                          stdout=subprocess.PIPE, env={**os.environ, "PATH": path})
    print(done.stdout, end="")
    if done.returncode != 0:
        return f"it ends with status {done.returncode}"
    rows = [json.loads(row) for row in done.stdout.splitlines()]
    words = shlex.split(line)
    if len(rows) != expected_rows(words):
        return f"it prints {len(rows)} rows of {expected_rows(words)}"
    if any(row["bench"] != words[2] or row["median_of"] < 1 for row in rows):
        return "a row has no measurement"
    return None


def run_page(starling, page, data):
    problems, skipped = [], False
    for setup, written in commands_of(page):
        if re.search("--(data|tsp) ", written) and not os.path.isdir(f"{data}/mnist"):
            print("skipped for lack of STARLING_TEST_DATA:", written)
            skipped = True
            continue
        line = made_runnable(starling, written, data)
        print("$", line, flush=True)
        began = time.monotonic()
        if problem := problem_of(starling, setup, line):
            problems.append(f"{written}: {problem}")
        print(f"({time.monotonic() - began:.0f} s)", flush=True)
    return "\n".join(problems) or (77 if skipped else 0)


if __name__ == "__main__":
    if len(sys.argv) == 2:
        check_coverage(sys.argv[1])
    else:
        sys.exit(run_page(os.path.abspath(sys.argv[1]), sys.argv[2],
                          os.environ.get("STARLING_TEST_DATA", sys.argv[3])))
