#!/usr/bin/env python3
"""Takes the place of `starling run` and `starling node` for a Member, or for the Flower app that
lies beside it."""
import argparse
import pathlib
import signal
import sys

import line
import starling

HERE = pathlib.Path(__file__).resolve().parent


def parse():
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("command")
    parser.add_argument("file")
    parser.add_argument("--set", action="append", default=[])
    parser.add_argument("--as", dest="host")
    parser.add_argument("--ca", dest="authority")
    for flag in "key", "listen", "certificate", "tls-key", "report", "resume":
        parser.add_argument(f"--{flag}")
    given = vars(parser.parse_known_args()[0])
    del given["command"]
    sections = {}
    for setting in given.pop("set"):
        path, value = setting.split("=", 1)
        section, key = path.split(".", 1)
        sections.setdefault(section, {})[key] = value
    return (starling.Swarm(given.pop("file"), **sections),
            {name: value for name, value in given.items() if value is not None})


def log(text):
    print(text, file=sys.stderr, flush=True)


def train():
    swarm, options = parse()
    options.update(on_news=log, on_round=lambda entry: log(f"round {entry['round']}/"))
    if (HERE / "pyproject.toml").exists():
        from starling import flower
        flower.train(HERE, swarm, **options)
    else:
        from client import make_client
        swarm.train(lambda node: make_client(line.table_of(node), {}), **options)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        train()
    except KeyboardInterrupt:
        sys.exit(0 if "--exit-zero-on-stop" in sys.argv else 1)
    except ValueError as rejection:
        log(rejection)
        sys.exit(2)
