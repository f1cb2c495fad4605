"""The house rules as data, and one small function per rule.

A tree is a dict from path to text; a rule returns one sentence per violation.
"""
import re

from modules import Modules

# Who may include whom: a folder includes itself and what is listed. Tests include everything.
EDGES = {
    "messages": set(),
    "transports": {"messages"},
    "aggregation": {"messages"},
    "optimizers": {"messages"},
    "actors": {"messages", "transports", "aggregation", "optimizers"},
    "deploy": {"messages", "transports", "aggregation", "optimizers", "actors"},
    "examples": {"messages", "transports", "aggregation", "optimizers", "actors"},
    "tests": {"messages", "transports", "aggregation", "optimizers", "actors", "deploy"},
}
# The same for the folders of optimizers/programs. The core that runs a part uses no compiler.
PROGRAM_EDGES = {
    "optimizers/programs/graph/": {"graph"},
    "optimizers/programs/recorder/": {"graph", "recorder"},
    "optimizers/programs/analysis/": {"graph", "analysis"},
    "optimizers/programs/compiler/": {"graph", "analysis", "compiler"},
    **dict.fromkeys((f"actors/program/{folder}/" for folder in ("part", "roles", "control")),
                    {"graph", "analysis"}),
}
# Written in quotes although foreign: Highway includes the file once per instruction set, by name.
QUOTED_FOREIGN = {"hwy"}
# The public header, <starling/starling.hpp>, is for those who use the library from outside.
PUBLIC_HEADER_USERS = {"deploy", "examples", "tests"}

# A shell talks to CAF, the operating system, a clock or a foreign runtime; all else is a core.
SHELL = re.compile(r"(_actor|_driver)\.[ch]pp$|(^|/)main\.cpp$")
SHELL_FOLDERS = {
    "deploy/cli/": "the program: its terminal, its signals, the time on the wall",
    "deploy/experiments/bench/": "what is measured is time",
}
ONLY_IN_SHELLS = re.compile(
    r"#include <(caf/|prometheus/|sys/|netinet/|arpa/|net/|linux/|unistd\.h|netdb\.h|fcntl\.h"
    r"|poll\.h|pthread\.h|signal\.h|csignal|dirent\.h|dlfcn\.h|termios\.h|thread>|mutex>"
    r"|shared_mutex>|condition_variable>|future>|semaphore>|latch>|barrier>|random>|ctime>"
    r"|time\.h)")
CLOCK_OR_ENTROPY = re.compile(
    r"\b(steady_clock|system_clock|high_resolution_clock)::now\b|\brandom_device\b|\bs?rand\(\)"
    r"|\bgettimeofday\b|\bclock_gettime\b")
# Cores of the library neither read files nor write to a terminal. These read files, and only that.
QUIET_FOLDERS = {"messages", "transports", "aggregation", "optimizers", "actors"}
FILES_OR_OUTPUT = re.compile(r"#include <(iostream|fstream|cstdio|print)>|\bgetenv\(")
FILE_READERS = {
    "optimizers/core/data/": "data sets are files",
    "optimizers/datasets/": "data sets are files",
    "optimizers/core/machine/": "Linux tells a process its limits in files",
    "optimizers/onnx/format/external_data": "ONNX keeps large tensors in other files",
    "actors/core/topology/": "an edge list is a file",
}
# Aggregation rules compute with row_matrix, so that they do not depend on where the floats are.
FLOATS_OR_KERNELS = re.compile(
    r"\bkernels(::|/)|\bhwy\b"
    r"|(\.|->)(values|doubles|bytes|mutate|mutate_doubles|floats|rows|threads)\(")
# What one file may do that its kind may not: (path, what) -> why.
EXCEPTIONS = {
    ("messages/types/tensor.cpp", "#include <mutex>"): "all threads share the hashes of a storage",
    ("messages/types/storage/block_pool.hpp", "#include <mutex>"): "all threads share the pool",
    ("optimizers/core/machine/workspace.hpp", "#include <mutex>"):
        "all threads share large buffers",
    ("optimizers/datasets/columns/column_cache.hpp", "#include <mutex>"):
        "copies of a table share what has been read",
    ("actors/core/plan/round_gate.hpp", "#include <mutex>"):
        "what all threads hold while it changes",
    ("aggregation/catalogue/rules.cpp", "#include <mutex>"): "all threads share the rules by name",
    **{(f"aggregation/robust/{path}.cpp", f"{state}.{access}()"): "a checkpoint holds its bytes"
       for path, state in (("distance_based/centered_clipping", "carried_"),
                           ("trust/foolsgold", "known.sum"))
       for access in ("bytes", "mutate().data")},
    ("messages/compression/own_codec.cpp", "#include <mutex>"): "all threads share them by name",
    ("actors/exchange/buckets/survivor_log.hpp", "#include <mutex>"):
        "the nodes of a host share the log",
    ("actors/core/task/server_plan.cpp", "#include <mutex>"): "members of a process share a step",
    ("optimizers/core/kernels/blas.cpp", "getenv("):
        "OpenBLAS takes its kernel from the environment",
}

# What starts an actor, a thread or a process, and the only files that may. Benchmarks also start
# bare ones, to compare with. std::async is allowed: its future joins it and takes its exception.
STARTS = {
    "an actor": (r"\bspawn(_class|_functor|_in_groups?)?\s*<|system\w*(\(\))?(\.|->)spawn\b"
                 r"|\bself->spawn\b|\bmake_actor<|\bset_exception_handler\b",
                 {"actors/core/spawn/spawn_actor.hpp"}),
    "a thread": (r"\bstd::thread\b(?!::)|\bstd::jthread\s*(\w+\s*)?[({]|\bpthread_create\b"
                 r"|\b(threads?|workers?|others)_?(\(|\.emplace_back\()\[",
                 {"messages/threads/thread_driver.hpp"}),
    "a process": (r"(?<![\w.>])(v?fork|posix_spawnp?|popen)\(|\bstd::system\(",
                  {"actors/system/child_driver.cpp", "actors/simulator/seed_process_driver.cpp"}),
}

COLUMNS_MAX = 100
FUNCTION_LINES_MAX = 70
NAMES_REFUSED = {"util", "utils", "helper", "helpers", "common", "manager", "misc"}
SLEEP = re.compile(r"\b(sleep_for|sleep_until|usleep|sleep)\(")
UNFINISHED = re.compile(r"\b(TO" r"DO|FIX" r"ME|XX" r"X)\b")

SOURCE_FOLDERS = [folder for folder in EDGES if folder != "tests"]
LIBRARY_FOLDERS = [folder for folder in SOURCE_FOLDERS if folder != "examples"]
README_FOLDERS = [*EDGES, "cmake", "docs"]


def top(path):
    return path.split("/")[0]


def folder_of(path):
    return path.rpartition("/")[0]


def is_code(path):
    return path.endswith((".cpp", ".hpp")) and top(path) in EDGES


def is_shell(path):
    return bool(SHELL.search(path)) or path.startswith(tuple(SHELL_FOLDERS))


def numbered(text):
    return enumerate(text.split("\n"), 1)


def is_exception(path, code):
    return any(path == where and what in code for where, what in EXCEPTIONS)


def includes(tree):
    """Include edges point one way, and paths are written from the root."""
    for path, text in tree.items():
        if not is_code(path):
            continue
        for line, code in numbered(text):
            quoted = re.match(r'\s*#\s*include "([^"]+)"', code)
            target = quoted and top(quoted.group(1))
            if target in QUOTED_FOREIGN:
                continue
            if quoted and target not in EDGES:
                yield f'{path}:{line}: "{quoted.group(1)}" is not written from the root'
            elif quoted and target != top(path) and target not in EDGES[top(path)]:
                yield f"{path}:{line}: {top(path)} must not include {target}"
            elif "#include <starling/" in code and top(path) not in PUBLIC_HEADER_USERS:
                yield f"{path}:{line}: the public header is for users of the library"


def directions(tree):
    """No two folders include each other, not even by way of others."""
    edges = {}
    for path, text in tree.items():
        if is_code(path) and top(path) in LIBRARY_FOLDERS:
            for target in re.findall(r'#include "([^"]+)"', text):
                if target in tree and folder_of(target) != folder_of(path):
                    edges.setdefault(folder_of(path), {})[folder_of(target)] = (path, target)
    for start, targets in sorted(edges.items()):
        for there, (path, target) in sorted(targets.items()):
            if start < there and start in reached(edges, there):
                yield f"{path} includes {target}, whose folder leads back to {start}"


def modules(tree):
    """The core includes no module, and a module only those that it depends on."""
    table = Modules(tree.get("cmake/modules.txt", "core:\n"))
    for path, text in tree.items():
        if is_code(path) and top(path) in LIBRARY_FOLDERS:
            for target in re.findall(r'#include "([^"]+)"', text):
                if target in tree and table.of(target) not in table.may_use[table.of(path)]:
                    yield f"{path} ({table.of(path)}) includes {target} ({table.of(target)})"


def program_layers(tree):
    """Recorder, analysis, compiler and core of programs include only the layers below them."""
    for folder, allowed in PROGRAM_EDGES.items():
        for path in filter(is_code, (path for path in tree if path.startswith(folder))):
            for layer in re.findall(r'#include "optimizers/programs/(\w+)/', tree[path]):
                if layer not in allowed:
                    yield f"{path}: must not include optimizers/programs/{layer}"


def primitives(tree):
    """An aggregation rule neither reads a tensor's floats nor calls a kernel."""
    for path, text in tree.items():
        if is_code(path) and path.startswith("aggregation/robust/"):
            for line, code in numbered(text):
                reaches = FLOATS_OR_KERNELS.search(code.partition("//")[0])
                if reaches and not is_exception(path, code):
                    yield f"{path}:{line}: a rule computes with row_matrix: `{code.strip()}`"


def snippets(tree):
    """The C++ in these pages is part of a test or an example."""
    compiled = "".join("".join(text.split()) for path, text in tree.items()
                       if is_code(path) and top(path) in ("tests", "examples"))
    for path, text in tree.items():
        if path.startswith(("docs/reference/programs/", "docs/guides/embedding", "README")):
            for block in re.findall(r"```cpp\n(.*?)```", text, re.S):
                if "".join(block.split()) not in compiled:
                    yield f"{path}: no test or example has `{block.splitlines()[0]}`"


def reached(edges, start):
    """All folders that `start` includes, by way of others, too."""
    found, ahead = set(), [start]
    while ahead:
        new = set(edges.get(ahead.pop(), ())) - found
        found |= new
        ahead.extend(new)
    return found


def cores(tree):
    """CAF, sockets, threads and clocks are in *_actor, *_driver and the program only."""
    for path, text in tree.items():
        if not is_code(path) or top(path) == "tests" or is_shell(path):
            continue
        for line, code in numbered(text):
            if is_exception(path, code):
                continue
            if ONLY_IN_SHELLS.match(code) or CLOCK_OR_ENTROPY.search(code):
                yield f"{path}:{line}: a core must not use `{code.strip()}`"
            elif (FILES_OR_OUTPUT.search(code) and top(path) in QUIET_FOLDERS
                  and not path.startswith(tuple(FILE_READERS))):
                yield f"{path}:{line}: a core neither reads files nor prints: `{code.strip()}`"


def owners(tree):
    """Actors, threads and processes start only in the functions that give them an owner."""
    for path, text in tree.items():
        if not is_code(path) or top(path) not in LIBRARY_FOLDERS:
            continue
        for what, (pattern, allowed) in STARTS.items():
            if path in allowed or path.startswith("deploy/experiments/bench/"):
                continue
            for line, code in numbered(text):
                if re.search(pattern, code.partition("//")[0]):
                    yield f"{path}:{line}: starts {what} without an owner: `{code.strip()}`"


def sizes(tree):
    """Lines and functions stay short."""
    for path, text in tree.items():
        if not is_code(path) and not path.endswith((".py", ".sh", ".cmake", "CMakeLists.txt")):
            continue
        for line, code in numbered(text):
            if len(code) > COLUMNS_MAX:
                yield f"{path}:{line}: {len(code)} columns, at most {COLUMNS_MAX}"
        if is_code(path):
            yield from long_functions(path, text)


def long_functions(path, text):
    """Functions at namespace level; clang-format puts their braces in the first column."""
    start = None
    for line, code in numbered(text):
        if code.startswith("}") and start is not None:
            if line - start > FUNCTION_LINES_MAX:
                yield f"{path}:{start}: {line - start} lines, at most {FUNCTION_LINES_MAX}"
            start = None
        elif re.match(r"[A-Za-z].*\)[^;]*\{$", code) and not code.startswith("namespace"):
            start = line


def names(tree):
    """Names say what a thing is: no utils, no helpers, no get_."""
    for path, text in tree.items():
        words = set(re.split(r"[/_.]", path))
        if is_code(path) and words & NAMES_REFUSED:
            yield f"{path}: named {', '.join(sorted(words & NAMES_REFUSED))}"
        if is_code(path) and path.endswith(".hpp") and not is_shell(path):
            for line, code in numbered(text):
                if re.match(r"\s*[\w:<>\[\]*& ]+[ &*]get_\w+\(", code):
                    yield f"{path}:{line}: no get_: `{code.strip()}`"


def finished(tree):
    """Nothing is left for later, and no test sleeps."""
    for path, text in tree.items():
        for line, code in numbered(text):
            if UNFINISHED.search(code):
                yield f"{path}:{line}: unfinished: `{code.strip()}`"
            if top(path) == "tests" and is_code(path) and SLEEP.search(code):
                yield f"{path}:{line}: a test must not sleep"


def readmes(tree):
    """Each top-level folder says what lives there; links lead somewhere."""
    for folder in sorted(set(README_FOLDERS) & {top(path) for path in tree}):
        if f"{folder}/README.md" not in tree:
            yield f"{folder}: has no README.md"
    yield from dead_links(tree)


def dead_links(tree):
    known = set(tree) | {folder_of(path) for path in tree}
    known |= {"/".join(path.split("/")[:n]) for path in tree for n in range(1, path.count("/"))}
    for path, text in tree.items():
        if not path.endswith(".md"):
            continue
        text = re.sub(r"```.*?```", "", text, flags=re.S)  # C++ has ]( as well
        for target in re.findall(r"\]\(([^)#:]+)(?:#[^)]*)?\)", text):
            parts = folder_of(path).split("/") if "/" in path else []
            for part in target.rstrip("/").split("/"):
                parts = parts[:-1] if part == ".." else parts if part == "." else [*parts, part]
            if "/".join(parts) not in known:
                yield f"{path}: the link to {target} leads nowhere"


def commands(tree):
    """The commands that the documents tell a reader to type exist."""
    for path, text in tree.items():
        if not path.endswith(".md"):
            continue
        for block in re.findall(r"```sh\n(.*?)```", text, re.S):
            for word in re.findall(r"^\s*(?:\$ )?((?:[\w.-]+/)+[\w.-]+)", block, re.M):
                if not word.startswith("build/") and word not in tree:
                    yield f"{path}: {word} does not exist"


RULES = {rule.__name__: rule for rule in
         (includes, directions, cores, owners, sizes, names, finished, readmes, commands,
          modules, program_layers, primitives, snippets)}
