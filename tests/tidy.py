#!/usr/bin/env python3
"""clang-tidy on the lines that are new since a commit; a moved file is not new.

Usage: tidy.py BUILD_FOLDER COMMIT
Most of the time goes into headers, so the changed files of an area, such as actors/core, are
checked as one unit. A unit that passed before and is the same now is not checked again, nor
are the lines of commits that have passed on this machine.
GCC also parses each unit: the quick build hides its warnings, and missing includes.
Exit status 1: something was found.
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
import tempfile

# These take a quarter of the time, nearly all of it in system headers; `tests/run.sh --tidy` runs
# them. GCC's warnings cover the last three.
SLOW_CHECKS = ["reserved-identifier", "stringview-nullptr", "multiple-statement-macro",
               "suspicious-semicolon"]
# The static analyzer follows fewer paths than in `tests/run.sh --tidy`, in a fraction of the time.
CHECKER = ["clang-tidy-22", "--quiet", "--config-file=.clang-tidy", "--header-filter=.*",
           "--checks=" + ",".join(f"-bugprone-{name}" for name in SLOW_CHECKS),
           *(f"--extra-arg={word}"
             for word in ("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"))]
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache",
                     "starling-tidy")
GCC = ["g++", "-fsyntax-only", "-Wshadow=local", "-Wno-subobject-linkage",
       "-Wno-dangling-reference"]
NOT_FOR_GCC = {"-Wshadow", "-Wno-everything", "-Wno-deprecated-declarations"}
FIRMWARE = "deploy/firmware/"  # built by another toolchain
PATTERNS = ["*.cpp", "*.hpp"]


def git(*words):
    return subprocess.run(["git", *words], capture_output=True, text=True, check=True).stdout


def record_of(commit):
    """The file that names the commit since which all lines of this one have passed."""
    settings = pathlib.Path(".clang-tidy").read_bytes() + repr(CHECKER).encode()
    return CACHE / f"{commit}-{hashlib.sha256(settings).hexdigest()[:16]}"


def last_passed(base):
    """The newest commit whose lines since the base have all passed, or else the base."""
    earlier = set(git("rev-list", base).split())
    for commit in git("rev-list", f"{base}..HEAD").split():
        if record_of(commit).exists() and record_of(commit).read_text("ascii") in earlier:
            return commit
    return base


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
    return {path: runs for path, runs in found.items() if has_code(path, runs)}


def has_code(path, runs):
    """Whether these lines are more than includes, which change wherever a header has moved."""
    lines = pathlib.Path(path).read_text("utf-8").split("\n")
    return any(line.strip() and not line.startswith("#include ")
               for first, last in runs for line in lines[first - 1:last])


def compiler_options(build):
    """How each source file is compiled: path from here -> options, without input and output."""
    found = {}
    for unit in json.loads(pathlib.Path(build, "compile_commands.json").read_text("utf-8")):
        words = shlex.split(unit["command"])
        found[os.path.relpath(unit["file"])] = words[1:words.index("-o")]
    return found


def area_of(path):
    return "/".join(path.split("/")[:-1][:2])


def options_for(paths, known):
    """The options of these files together; a header has those of the nearest source file."""
    sources = [path for path in paths if path in known]
    usual = (path for path, words in known.items() if "-std=c++23" in words)
    sources = sources or [min(usual, key=lambda path: -len(os.path.commonpath([path, paths[0]])))]
    options = list(known[sources[0]])
    for path in sources[1:]:
        options += [word for word in known[path] if word.startswith("-D") and word not in options]
    return options


def joined_text(paths):
    """One unit of these files. As in the build, each test file has a namespace of its own."""
    head, bodies = [], []
    for number, path in enumerate(paths):
        if path.endswith("_test.cpp") and len(paths) > 1:
            head += re.findall(r"^#include .*", pathlib.Path(path).read_text("utf-8"), re.M)
            bodies.append(f'namespace test_{number} {{\n#include "{path}"\n}}')
        else:
            head.append(f'#include "{path}"')
    return "\n".join([*head, *bodies, ""])


def check_unit(paths, lines, known):
    """The findings in the new lines of these files, compiled as one unit."""
    options = [*options_for(paths, known), "-I.", "-Wno-everything"]
    line_filter = json.dumps([{"name": "/" + path, "lines": lines[path]} for path in paths])
    # By this name the static analyzer looks into the source files that a unit includes.
    with tempfile.NamedTemporaryFile("w", prefix="UnifiedSource", suffix=".cpp") as unit:
        unit.write(joined_text(paths))
        unit.flush()
        # With comments, which can silence a check.
        text = subprocess.run(["clang++-22", *options, "-E", "-C", "-P", unit.name],
                              capture_output=True, check=False).stdout
        text = text.replace(os.getcwdb(), b".")  # so that all clones share the cache
        settings = pathlib.Path(".clang-tidy").read_bytes() + repr((CHECKER, line_filter)).encode()
        passed = CACHE / hashlib.sha256(text + settings).hexdigest()
        if passed.exists():
            return ""
        answer = subprocess.run([*CHECKER, f"--line-filter={line_filter}", unit.name, "--",
                                 *options], capture_output=True, text=True, check=False)
        if answer.returncode == 0:
            words = [word for word in options if word not in NOT_FOR_GCC]
            answer = subprocess.run([*GCC, *words, unit.name], capture_output=True, text=True,
                                    check=False)
    if answer.returncode == 0:
        passed.touch()
        return ""
    return answer.stdout or f"{paths}: {answer.stderr}"


def split(paths, key):
    parts = {}
    for path in paths:
        parts.setdefault(key(path), []).append(path)
    return list(parts.values())


def check(paths, lines, known):
    """The findings in these files; those that do not compile together are checked apart."""
    findings = check_unit(paths, lines, known)
    if "[clang-diagnostic-error]" not in findings or len(paths) == 1:
        return findings
    parts = split(paths, os.path.dirname)
    if len(parts) == 1:
        parts = [[path] for path in paths]
    return "".join(check(part, lines, known) for part in parts)


def main():
    build, commit = sys.argv[1:]
    known = compiler_options(build)
    base, head = git("rev-parse", commit, "HEAD").split()
    since = last_passed(base)
    committed = not git("status", "--porcelain", "--", *PATTERNS)
    lines = new_lines(since)
    paths = sorted(path for path in lines
                   if path in known or (path.endswith(".hpp") and not path.startswith(FIRMWARE)))
    for path in sorted(set(lines) - set(paths)):
        print(f"clang-tidy: {path} is not part of this build")
    # Each fuzz target and example is a program with an entry point of its own, and the build also
    # compiles the users of wabt one by one.
    units = split(paths, lambda path: path if path.startswith(("tests/fuzz/", "examples/"))
                  or "-std=c++17" in known.get(path, ()) else area_of(path))
    units.sort(key=len, reverse=True)
    CACHE.mkdir(parents=True, exist_ok=True)
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")  # far fewer page faults
    failures = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        running = [pool.submit(check, unit, lines, known) for unit in units]
        for done in concurrent.futures.as_completed(running):
            if findings := done.result():
                failures += 1
                print(findings, flush=True)
    print(f"clang-tidy: {len(paths)} files in {len(units)} units since {since[:8]}, "
          f"findings in {failures}")
    if committed and not failures and since != head:
        record_of(head).write_text(base, "ascii")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
