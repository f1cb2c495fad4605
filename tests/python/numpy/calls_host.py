"""A host for calls_test.py: calls_host.py serve|start ARGUMENTS_AS_JSON."""
import hashlib
import json
import os
import sys
import threading

from starling import calls

handled = []


def handle(node, payload):
    handled.append(node)
    if payload == b"block":
        print("blocked", flush=True)
        threading.Event().wait()
    if payload == b"fail":
        raise KeyError("no such data")
    if payload == b"who":
        return json.dumps([os.getpid(), node, len(handled)]).encode()
    return payload[::-1]


def serve(**arguments):
    with calls.Network(handle, **arguments) as network:
        print(network.local_nodes, flush=True)
        network.serve()


def start(file, options, repeats):
    absent = []
    agreed = calls.exchange_start("[]", file, options, options["host"].encode() * repeats,
                                  absent=absent)
    print(json.dumps([agreed and hashlib.sha256(agreed).hexdigest(), absent]))


if __name__ == "__main__":
    {"serve": serve, "start": start}[sys.argv[1]](**json.loads(sys.argv[2]))
