#!/usr/bin/env python3
"""Reads cmake/modules.txt. As a program, checks that each module links with its dependencies.

Usage: modules.py MODULES_FILE OBJECTS_FILE, the second of which lists the object files.
"""
import collections
import pathlib
import re
import subprocess
import sys


class Modules:
    def __init__(self, text):
        self.at, self.may_use = {"": "core"}, {}
        for name, needs, paths in re.findall(r"^(\w+).*:(.*)\n((?:  .*\n)*)", text, re.M):
            self.may_use[name] = {name, "core"}.union(*(self.may_use[n] for n in needs.split()))
            self.at.update(dict.fromkeys(paths.split(), name))

    def of(self, path):
        if path not in self.at:
            path = path.partition(".")[0]
        while path not in self.at:
            path = path.rpartition("/")[0]
        return self.at[path]


def unresolved(modules, objects):
    """Symbols that a module uses, and that only modules outside its dependencies define."""
    owners, used = collections.defaultdict(set), set()
    for path in objects:
        module = re.search(r"\.(\w+)\.dir/", path)[1]
        for line in subprocess.check_output(["nm", "-gP", path], text=True).splitlines():
            symbol, kind = line.split()[:2]
            if kind == "U":
                used.add((module, symbol))
            elif "8starling" in symbol:
                owners[symbol].add(module)
    assert owners, "no symbol was found"
    for module, symbol in sorted(used):
        if symbol in owners and not owners[symbol] & modules.may_use[module]:
            yield f"{module} needs {min(owners[symbol])} for {symbol}\n"


if __name__ == "__main__":
    table, listed = (pathlib.Path(word).read_text() for word in sys.argv[1:])
    found = "".join(unresolved(Modules(table), listed.strip().split(";")))
    subprocess.run(["c++filt"], input=found, text=True, check=True)
    sys.exit(1 if found else 0)
