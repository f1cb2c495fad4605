"""The least time of a sharded round on this machine, from its separately measured parts."""
import dataclasses
import json
import os
import subprocess

from fleets import hosts

TLS_RECORD_BYTES = 16384


def step_seconds(starling, case):
    """A round of one node on one thread: the training step, and nothing to exchange."""
    def run_seconds(rounds):
        alone = dataclasses.replace(case, nodes=1, rounds=rounds)
        done = subprocess.run([starling, "run", "-", "--threads", "1", "--quiet", "--json", "-"],
                              input=alone.swarm_file(), capture_output=True, text=True, check=True,
                              env=hosts.clean_environment())
        return json.loads(done.stdout)["seconds"]

    return (run_seconds(42) - run_seconds(2)) / 40  # without the start and the evaluation


def hash_seconds(starling, size_bytes):
    """The program's BLAKE3, in chunks."""
    done = subprocess.run([starling, "bench", "envelope", "--envelopes", "5", "--json"],
                          capture_output=True, text=True, check=True)
    for figure in map(json.loads, done.stdout.splitlines()):
        if figure["unit"] == "MB/s to hash chunks":
            return size_bytes / 1e6 / figure["value"]
    raise RuntimeError(f"{starling} is too old to measure its hash function")


def cipher_seconds(size_bytes):
    """OpenSSL's AES-256-GCM, in records of TLS."""
    done = subprocess.run(["openssl", "speed", "-mr", "-seconds", "1", "-bytes",
                           str(TLS_RECORD_BYTES), "-evp", "aes-256-gcm"],
                          capture_output=True, text=True, check=True)
    result = next(line for line in done.stdout.splitlines() if line.startswith("+F:"))
    return size_bytes / float(result.rsplit(":", 1)[1])


def parts(starling, case):
    """Seconds of a round by part, if all cores are busy. Sockets and the sum come on top.

    A host sends and receives 2 (n - 1) / n models. It hashes what it receives, and once what it
    sends: (n - 1) / n of its update, and the aggregate of its own shard.
    """
    n, size = case.nodes, case.model.size_bytes
    moved = 2 * (n - 1) / n
    hosts_per_core = n / min(n, len(os.sched_getaffinity(0)))
    return {"training step": hosts_per_core * step_seconds(starling, case),
            "hashing": hosts_per_core * (moved + 1) * hash_seconds(starling, size),
            "TLS": hosts_per_core * 2 * moved * cipher_seconds(size)}
