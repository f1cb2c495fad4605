"""The Python counterpart of remote_agent.cpp, with the calls that the closing case needs."""
import json
import sys

import starling

options = json.loads(sys.argv[1])
me = starling.Agent.join(options.pop("url"), **options)


def best(state):
    found = me.best(state)
    return found and {name: getattr(found, name) for name in ("action", "value", "authors")}


def recall(query, count):
    return [{"text": found.text, "author": found.author} for found in me.recall(query, count)]


calls = {"id": lambda: me.id, "learn": me.learn, "remember": me.remember, "sync": me.sync,
         "best": best, "recall": recall}
for line in sys.stdin:
    name, *arguments = json.loads(line)
    print(json.dumps(calls[name](*arguments)), flush=True)
me.close()
