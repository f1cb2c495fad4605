#!/usr/bin/env python3
"""Times the rounds of hosts with default timing and TLS, over links with a rate and a delay.

Usage, as root: unshare -n links.py PROGRAM star|mesh WIDTH MBIT/RTT_MS…
There is one host for each MBIT/RTT_MS, and a pair has the lower rate and the longer delay of its
two. Relays in this process emulate the links, so no packet is lost. A WIDTH of 1000 gives 4 MiB.
"""
import contextlib
import json
import pathlib
import queue
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "integration"))
import hosts  # noqa: E402

ADDRESS = "192.0.2.1"  # not loopback, so hosts protect their traffic as between machines
BUFFERED_SECONDS = 0.05


def in_background(work, *arguments):
    threading.Thread(target=work, args=arguments, daemon=True).start()


def receive(source, in_flight, rate, delay):
    busy_until = 0
    with contextlib.suppress(OSError):
        while data := source.recv(min(1 << 20, int(rate / 100))):
            busy_until = max(busy_until, time.monotonic()) + len(data) / rate
            in_flight.put((busy_until + delay, data))
            time.sleep(max(0, busy_until - BUFFERED_SECONDS - time.monotonic()))
    in_flight.put(None)


def deliver(in_flight, sink):
    with contextlib.suppress(OSError):
        for due, data in iter(in_flight.get, None):
            time.sleep(max(0, due - time.monotonic()))
            sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)


def relay(listener, port, rate, delay):
    while near := listener.accept()[0]:
        try:
            far = socket.create_connection((ADDRESS, port))
        except OSError:
            near.close()
            continue
        for source, sink in (near, far), (far, near):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            in_flight = queue.SimpleQueue()
            in_background(receive, source, in_flight, rate, delay)
            in_background(deliver, in_flight, sink)


def measure(program, topology, width, links, folder):
    ports = range(7000, 7000 + len(links))
    fleet = hosts.Fleet(program, folder, [""] * len(links), nodes_each=1)
    authority = hosts.Authority(folder, "ca")
    swarm = (f"swarm: {{nodes: {len(links)}}}\ntopology: {{kind: {topology}}}\nrounds: {{max: 4}}\n"
             f"model: {{layers: [64, {width}, {width}, 10]}}\ndata: {{samples: 100, side: 8}}\n"
             f"exchange: {{send_ahead: {str(topology == 'star').lower()}}}\n"
             "strategy: {batch: 1, local_steps: 1, learning_rate: 0.001}\nhosts:\n")
    running = []
    for i, name in enumerate(fleet.names):
        fleet.addresses = [f"{ADDRESS}:{port}" for port in ports]
        for other in range(i):  # the later host connects
            listener = socket.create_server((ADDRESS, 0))
            rates, delays = zip(links[i], links[other])
            in_background(relay, listener, ports[other], min(rates) * 125e3, max(delays) / 2000)
            fleet.addresses[other] = f"{ADDRESS}:{listener.getsockname()[1]}"
        words = fleet.words(name, *authority.vouch(name), "--report", name, "--quiet")
        words[2] = fleet.write(swarm, f"{name}.yaml")
        running.append(subprocess.Popen(words, cwd=folder))
    statuses = [one.wait() for one in running]
    results = [fleet.result(name) for name in fleet.names]
    assert not any(statuses) and len({one["model_hash"] for one in results}) == 1, statuses
    return statistics.median(one["seconds"] for one in results[0]["per_round"][1:])


def main():
    program, topology, width, *links = sys.argv[1:]
    width, links = int(width), [tuple(map(float, link.split("/"))) for link in links]
    assert not subprocess.check_output(["ip", "link", "show", "up"]), __doc__
    subprocess.run(f"ip link set lo up && ip address add {ADDRESS} dev lo", shell=True, check=True)
    with tempfile.TemporaryDirectory() as folder:
        seconds = measure(str(pathlib.Path(program).resolve()), topology, width, links, folder)
    # A star sends the model up and then down, and a mesh two shards to each other host.
    megabits = 64e-6 * (width * width + 76 * width + 10) / (len(links) if topology == "mesh" else 1)
    limit = max(megabits / rate + delay / 1000 for rate, delay in links)
    print(json.dumps({"round": round(seconds, 2), "links": round(limit, 2),
                      "ratio": round(seconds / limit, 2)}))


if __name__ == "__main__":
    main()
