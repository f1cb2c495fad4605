"""Rewrites a checkpoint into the form that it had before members saved their own state."""
import hashlib
import json


def remove_client_states(path, parameters):
    """Leaves each member's round, parameters and count, as docs/reference/checkpoint.md says."""
    version, _hash, head, states = path.read_bytes().split(b"\n", 3)
    head = json.loads(head)
    body, kept = b"", 8 + 4 * parameters + 8
    for size in head["sizes"]:
        body += states[:kept - 1] + b"\0"
        states = states[size:]
    head["sizes"] = [kept] * len(head["sizes"])
    rest = b"\n" + json.dumps(head).encode() + b"\n" + body + states
    digest = hashlib.blake2b(version + b"\n" + rest, digest_size=32).hexdigest()
    path.write_bytes(version + b"\n" + digest.encode() + rest)
