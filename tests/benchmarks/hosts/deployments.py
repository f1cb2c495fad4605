#!/usr/bin/env python3
"""Whole deployments with TLS and default timing, each host in a network namespace of its own.

Usage, as root: unshare -n deployments.py PROGRAM CASE [ARGUMENT]
  gloo PYTHON     a mesh of 6 at 200 Mbit/s for each host, beside gloo; PYTHON has PyTorch
  loss            a star of 2 with a round trip of 50 ms and 1 % loss, beside plain TCP
  churn SECONDS   16 hosts of which one is killed every 20 s, after a minute undisturbed
  hundred         a star of 100 processes, with the root as their gateway
  root MNIST      5 hosts on unequal links, through a cut link and the loss of the root
Delay and loss need the packages vde-switch and vde-wirefilter.
"""
import contextlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

from fleets import hosts, perceptron

ONE_STEP = "strategy: {learning_rate: 0.001, batch: 1, local_steps: 1}\nevaluation: {every: 0}\n"
ECHO = """
import socket, sys, time
size, address = int(sys.argv[1]), (sys.argv[2], 7700)
serves = len(sys.argv) > 3
line = socket.create_server(address).accept()[0] if serves else socket.create_connection(address)
for _ in range(12):
    start = time.monotonic()
    if not serves:
        line.sendall(bytes(size))
    data = line.recv(size, socket.MSG_WAITALL)
    line.sendall(data) if serves else print(time.monotonic() - start)
"""
cleanup = contextlib.ExitStack()
sites = []


def shell(command, inside=()):
    subprocess.run([*inside, "sh", "-ec", command], check=True, stdout=subprocess.DEVNULL)


def background(*words):
    process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    cleanup.callback(process.kill)
    return process


class Site:
    """A namespace with a link to the bridge; `delay` is one way, in ms."""

    def __init__(self, mbit=0, delay=0, loss=0):
        sites.append(self)
        n = len(sites)
        holder = background("unshare", "-n", "sh", "-c", "echo && exec cat")
        holder.stdout.readline()
        self.inside = ["nsenter", "-n", "-t", str(holder.pid)]
        self.address, self.link = f"192.0.2.{n}", f"link{n}"
        shell(f"ip link add {self.link} up master hub type veth peer name eth0 netns {holder.pid}")
        shell(f"ip address add {self.address}/24 dev eth0; ip link set eth0 up; ip link set lo up",
              self.inside)
        for device, inside in ((self.link, ()), ("eth0", self.inside)) if mbit else ():
            shell(f"tc qdisc add dev {device} root tbf rate {mbit}mbit burst {max(mbit, 8)}k "
                  "latency 100ms", inside)
        if not delay:
            return
        shell(f"ip link add near{n} up type bridge; ip link set {self.link} master near{n};"
              f"ip tuntap add in{n} mode tap; ip link set in{n} up master near{n};"
              f"ip tuntap add out{n} mode tap; ip link set out{n} up master hub")
        background("vde_switch", "--hub", "--tap", f"in{n}", "--sock", os.path.abspath(f"hub{n}"))
        while not os.path.exists(f"hub{n}/ctl"):
            time.sleep(0.05)
        background("wirefilter", "-v", f"{os.path.abspath(f'hub{n}')}:tap://out{n}",
                   "-d", str(delay), "-l", str(loss))


def start(places, topology, swarm, more="", root_only=False):
    folder = tempfile.mkdtemp(dir=".")
    fleet = hosts.Fleet(PROGRAM, folder, [f"{one.address}:7600" for one in places], 1,
                        lambda host: places[host].inside)
    cleanup.callback(fleet.close)
    if root_only:
        fleet.roles["a"], fleet.gateways = "gateway", dict.fromkeys(fleet.names[1:], "a")
    authority = hosts.Authority(folder, "ca")
    for name in fleet.names:
        fleet.flags[name] = [*authority.vouch(name), "--report", name]
    fleet.write(f"swarm: {{nodes: {len(places)}}}\ntopology: {{kind: {topology}}}\n{swarm}\n"
                f"exchange: {{send_ahead: {str(topology == 'star').lower()}}}\nhosts:\n{more}")
    fleet.start()
    return fleet


def finish(fleet):
    """Checks that all hosts end with one verified model, and returns the first one's result."""
    for name, process in fleet.running.items():
        assert process.wait(1800) == 0, fleet.log(name)
    for name in fleet.names:
        shell(f"{PROGRAM} verify {fleet.folder / name}")
    assert len({fleet.result(name)["model_hash"] for name in fleet.names}) == 1
    return fleet.result("a")


def round_seconds(places, topology, model, rounds):
    swarm = f"rounds: {{max: {rounds}}}\n{ONE_STEP}{model.sections}"
    result = finish(start(places, topology, swarm))
    assert all(one["accepted"] == len(places) for one in result["per_round"])
    return statistics.median(one["seconds"] for one in result["per_round"][1:-1])


def gloo(python):
    places, model = [Site(200) for _ in range(6)], perceptron(35)
    ranks = [background(*one.inside, "env", "GLOO_SOCKET_IFNAME=eth0", python,
                        pathlib.Path(__file__).with_name("gloo.py"), "6", str(model.size_bytes),
                        "4", str(rank), os.path.abspath("store"))
             for rank, one in enumerate(places)]
    theirs = statistics.median(json.loads([one.communicate()[0] for one in ranks][0]))
    return {"round": round_seconds(places, "mesh", model, 7), "gloo": theirs}


def loss():
    places, model = [Site(100), Site(100, 25, 1)], perceptron(3)
    echo = [sys.executable, "-c", ECHO, str(model.size_bytes), places[0].address]
    background(*places[0].inside, *echo, "serve")
    ours = round_seconds(places, "star", model, 12)
    theirs = background(*places[1].inside, *echo).communicate()[0].split()[1:-1]
    return {"round": ours, "tcp, there and back": statistics.median(map(float, theirs))}


def churn(seconds):
    swarm = (f"rounds: {{max: {int(seconds) + 70}}}\nfaults: {{work: 1s}}\n"
             "model: {layers: [64, 32, 10]}\ndata: {samples: 1600, side: 8}")
    fleet = start([Site() for _ in range(16)], "mesh", swarm)
    assert fleet.wait_for_round("a", 2), fleet.log("a")
    marks = [fleet.rounds("a")]
    time.sleep(60)
    marks.append(fleet.rounds("a"))
    for turn in range(int(seconds) // 20):
        fleet.kill(name := fleet.names[turn % 16])
        fleet.start(name)
        time.sleep(20)
    marks.append(fleet.rounds("a"))
    finish(fleet)
    return {"rounds": marks[2] - marks[1], "undisturbed": (marks[1] - marks[0]) * int(seconds) / 60}


def hundred():
    swarm = "rounds: {max: 20}\nmodel: {layers: [784, 32, 10]}\ndata: {samples: 1000}"
    began = time.monotonic()
    result = finish(start([Site() for _ in range(100)], "star", swarm, root_only=True))
    return {"round": statistics.median(one["seconds"] for one in result["per_round"]),
            "first round": result["per_round"][0]["seconds"],
            "fewest updates": min(one["accepted"] for one in result["per_round"]),
            "root, MiB": result["peak_rss_bytes"] >> 20, "in all": time.monotonic() - began}


def root(mnist):
    places = [Site(1000), Site(100, 10), Site(20, 25), Site(10, 100), Site(2, 50)]
    fleet = start(places, "star", "rounds: {max: 20}\nstrategy: {local_steps: 50}\n"
                  f"data: {{kind: idx, path: {mnist}}}", "  backup_roots: [b, c]\n")
    assert fleet.wait_for_round("a", 3)
    shell(f"ip link set {places[3].link} down; sleep 15; ip link set {places[3].link} up")
    assert fleet.wait_for_round("d", 9)
    fleet.kill("a")
    lost = time.monotonic()
    assert fleet.wait_for_line("b", lambda line: "has taken over the root" in line)
    takeover = time.monotonic() - lost
    assert fleet.wait_for_round("b", 13)
    fleet.start("a")
    result = finish(fleet)
    return {"takeover": takeover, "accuracy": result["accuracy"], "warnings": result["warnings"],
            "signatures": len(result["result_record"]["signatures"])}


if __name__ == "__main__":
    assert sys.argv[2:] and not subprocess.check_output(["ip", "link", "show", "up"]), __doc__
    PROGRAM, *ARGUMENTS = [os.path.abspath(word) if os.path.exists(word) else word
                           for word in (sys.argv[1], *sys.argv[3:])]
    with cleanup:
        os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory()))
        shell("ip link add hub up type bridge")
        cases = {case.__name__: case for case in (gloo, loss, churn, hundred, root)}
        print(json.dumps(cases[sys.argv[2]](*ARGUMENTS)))
