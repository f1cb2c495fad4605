#!/usr/bin/python3
"""clang-tidy on the lines that are new since a commit; a moved file is not new.

Usage: tidy.py BUILD_FOLDER COMMIT
Each file is compiled on its own, which also finds a missing #include. A header is checked through
the source file of its name, or else through one that includes it. What passed before and is the
same now is not checked again. Exit status 1: something was found.
"""
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

# The static analyzer follows fewer paths than in `tests/run.sh --tidy`, in a fraction of the time.
CHECKER = ["clang-tidy-14", "--quiet",
           *(f"--extra-arg={word}"
             for word in ("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"))]
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache",
                     "starling-tidy")
PATTERNS = ["*.cpp", "*.hpp"]


def git(*words):
    return subprocess.run(["git", *words], capture_output=True, text=True, check=True).stdout


def new_lines(commit):
    """Path -> [first, last] of each run of lines that was added or changed since the commit."""
    found, path = {}, None
    diff = git("diff", "--find-renames", "-l0", "--unified=0", "--no-prefix", commit, "--",
               *PATTERNS)
    for line in diff.split("\n"):
        if line.startswith("+++ "):
            path = line[4:]
        elif hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))? @@", line):
            first, count = int(hunk[1]), int(hunk[2] or 1)
            if count > 0:
                found.setdefault(path, []).append([first, first + count - 1])
    for path in git("ls-files", "--others", "--exclude-standard", "--", *PATTERNS).splitlines():
        found[path] = [[1, pathlib.Path(path).read_bytes().count(b"\n") + 1]]
    return found


def commands(build):
    """How each source file is compiled: path from here -> (folder, arguments)."""
    units = json.loads(pathlib.Path(build, "compile_commands.json").read_text(encoding="utf-8"))
    return {os.path.relpath(unit["file"]): (unit["directory"], shlex.split(unit["command"]))
            for unit in units}


def unit_of(path, known, preferred):
    """The source file through which `path` is checked; None where the build has none."""
    own = path.removesuffix(".hpp").removesuffix(".cpp") + ".cpp"
    if own in known:
        return own
    headers, seen = {path}, set()
    while headers:
        seen |= headers
        patterns = [word for header in headers for word in ("-e", f'#include "{header}"')]
        users = subprocess.run(["git", "grep", "--untracked", "-lF", *patterns], text=True,
                               capture_output=True, check=False).stdout.splitlines()
        if units := [user for user in users if user in known]:
            return min(units, key=lambda unit: (unit not in preferred, unit))
        headers = {user for user in users if user.endswith(".hpp")} - seen
    return None


def fingerprint(folder, arguments, line_filter):
    """Of all that the compiler reads, comments included: they can silence a check."""
    output = arguments.index("-o")
    text = subprocess.run([*arguments[:output], *arguments[output + 2:], "-E", "-C"], cwd=folder,
                          capture_output=True, check=False).stdout
    text = text.replace(os.getcwd().encode(), b"")  # the same in every clone
    settings = pathlib.Path(".clang-tidy").read_bytes() + repr((CHECKER, line_filter)).encode()
    return hashlib.sha256(text + settings).hexdigest()


def check(build, unit, command, lines):
    """The findings in `lines` (path -> runs of lines); empty where there are none."""
    line_filter = json.dumps([{"name": "/" + path, "lines": runs} for path, runs in lines.items()])
    passed = CACHE / fingerprint(*command, line_filter)
    if passed.exists():
        return ""
    answer = subprocess.run([*CHECKER, "-p", build, f"--line-filter={line_filter}", unit],
                            capture_output=True, text=True, check=False)
    if answer.returncode == 0:
        passed.touch()
        return ""
    return f"{answer.stdout}{answer.stderr}{unit}: clang-tidy ended with {answer.returncode}"


def main():
    build, commit = sys.argv[1:]
    known = commands(build)
    lines = new_lines(commit)
    units = {}
    for path, runs in sorted(lines.items()):
        if unit := unit_of(path, known, lines):
            units.setdefault(unit, {})[path] = runs
        else:
            print(f"clang-tidy: {path} is not part of this build")
    CACHE.mkdir(parents=True, exist_ok=True)
    failures = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for findings in pool.map(lambda unit: check(build, unit, known[unit], units[unit]), units):
            if findings:
                failures += 1
                print(findings, flush=True)
    print(f"clang-tidy: findings in {failures} of {len(units)} units")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
