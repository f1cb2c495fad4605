#!/usr/bin/env python3
"""The agent in plain C joins a ring, as its README says, and over a line that loses packets."""
import json
import random
import re
import shutil
import socket
import subprocess
import threading
import zlib

from board_case import ROOT, BoardCase, main

EXAMPLE = ROOT / "examples/c_agent"
COMMANDS = re.search(r"```sh\n(.*?)```", (EXAMPLE / "README.md").read_text(), re.S)[1]
CHECKED = "-Wall -Wextra -Werror -fsanitize=address,undefined -fno-sanitize-recover=all"
# The class, and eight inputs, of which that of the class is the largest.
ROWS = [[i % 4] + [2 * (j == i % 4) + (i * 7 + j * 3) % 5 / 8 for j in range(8)]
        for i in range(200)]


def sample_frame(row):
    whole = bytes([1, row[0], *(round(32 * x) for x in row[1:])])
    runs = (whole + zlib.crc32(whole).to_bytes(4, "little")).split(b"\0")
    return b"\0" + b"".join(bytes([len(run) + 1]) + run for run in runs) + b"\0"


def forward_most_frames(source, sinks, chance):
    rest = b""
    try:
        while data := source.recv(4096):
            *frames, rest = (rest + data).split(b"\0")
            for sink in sinks:
                sink.sendall(b"".join(b"\0" + one + b"\0" for one in frames
                                      if one and chance.random() > 0.1))
    except OSError:
        pass  # the other direction has ended first


class PlainAgent(BoardCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(EXAMPLE, self.folder, dirs_exist_ok=True)

    def test_it_joins_a_ring(self):
        self.call("bash", "-ec", "trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n" + COMMANDS)
        result = json.loads((self.folder / "run/run.json").read_text())
        firmware = self.run_swarm("ring.yaml", "--virtual-time", "--set",
                                  "radio.agents=[{name: a, port: native, coding: int8}, "
                                  "{name: b, port: native, coding: int8}]")
        self.assertAlmostEqual(result["accuracy"], firmware["accuracy"], delta=0.03)
        for counts in result["agents"].values():
            self.assertEqual((counts["updates"], counts["sessions"], counts["final_models"]),
                             (20, 1, 1))

    def test_it_starts_on_the_socket_of_an_earlier_run_and_keeps_other_files(self):
        self.call("bash", "-ec", COMMANDS.split("for name")[0])
        self.call("starling", "enroll", "ring.yaml", "--agent", "left", "-o", "left.bin")
        for _ in range(2):
            with subprocess.Popen(["build/c_agent", "left.bin", "left.line"], cwd=self.folder,
                                  stdout=subprocess.PIPE, text=True) as agent:
                said = agent.stdout.readline()
                agent.kill()
            self.assertEqual(said, "waiting for a gateway\n")
        self.call("build/c_agent", "left.bin", "ring.yaml", status=1)
        self.assertTrue((self.folder / "ring.yaml").is_file())

    def test_three_share_a_lossy_bus_and_take_broadcasts(self):
        self.call("bash", "-ec", COMMANDS.split("for name")[0].replace("cc ", f"cc {CHECKED} "))
        (self.folder / "rows.csv").write_text("".join(
            ",".join(map(str, [*row[1:], row[0]])) + "\n"
            for row in [["label", *"abcdefgh"], *ROWS]))
        swarm = {"swarm": {"nodes": 3}, "topology": {"kind": "star"},
                 "rounds": {"max": 8, "deadline": "2min"}, "model": {"kind": "softmax"},
                 "strategy": {"kind": "sgd", "learning_rate": 0.1, "batch": 8, "local_steps": 5},
                 "data": {"kind": "csv", "path": "rows.csv", "scale": "none"},
                 "radio": {"key": "gateway.key", "agents": [
                     {"name": name, "port": "unix:bus", "baud": 4000000, "samples": "own",
                      "drift": 0}
                     for name in "abc"]}}
        (self.folder / "bus.yaml").write_text(json.dumps(swarm, indent=1))
        ends = []
        for name in "abc":
            self.call("starling", "enroll", "bus.yaml", "--agent", name, "-o", "page", "--force")
            page = bytearray((self.folder / "page").read_bytes())
            page[6] = 1  # this test is its sensor, and comes over its line
            (self.folder / "page").write_bytes(page)
            ends.append(self.start_agent("page", f"{name}.line")[1])
            ends[-1].sendall(b"".join(sample_frame(row) for row in ROWS))
        listener = self.listen("bus")

        def bus():
            with listener.accept()[0] as near:
                for seed, end in enumerate(ends):
                    threading.Thread(target=forward_most_frames, daemon=True,
                                     args=(end, [near], random.Random(seed))).start()
                forward_most_frames(near, ends, random.Random(9))

        threading.Thread(target=bus, daemon=True).start()
        result = self.run_swarm("bus.yaml")
        self.assertGreater(result["accuracy"], 0.9)
        for counts in result["agents"].values():
            self.assertEqual((counts["updates"], counts["sessions"], counts["final_models"]),
                             (8, 1, 1))
            self.assertGreaterEqual(counts["broadcast_models"], 6)
            self.assertNotIn("refused bad_broadcast", counts)

    def start_agent(self, page, line):
        agent = self.enterContext(subprocess.Popen(["build/c_agent", page, line],
                                                   cwd=self.folder, stdout=subprocess.PIPE))
        self.addCleanup(agent.kill)
        agent.stdout.readline()
        far = self.enterContext(socket.socket(socket.AF_UNIX))
        far.connect(str(self.folder / line))
        return agent, far

    def listen(self, line):
        listener = self.enterContext(socket.socket(socket.AF_UNIX))
        listener.bind(str(self.folder / line))
        listener.listen()
        return listener

    def test_it_learns_alone_and_repairs_lost_packets(self):
        self.call("bash", "-ec", COMMANDS.split("for name")[0].replace("cc ", f"cc {CHECKED} "))
        self.call("starling", "enroll", "ring.yaml", "--agent", "left", "-o", "left.bin")
        agent, far = self.start_agent("left.bin", "agent.line")
        listener = self.listen("left.line")

        def relay():
            with listener.accept()[0] as near:
                threading.Thread(target=forward_most_frames, args=(far, [near], random.Random(1)),
                                 daemon=True).start()
                forward_most_frames(near, [far], random.Random(2))

        threading.Thread(target=relay, daemon=True).start()
        result = self.run_swarm(
            "ring.yaml", "--set", "swarm.nodes=1", "--set", "topology.kind=star", "--set",
            "rounds.max=8", "--set", "rounds.deadline=2min", "--set",
            "radio.agents=[{name: left, port: 'unix:left.line', coding: int8, baud: 4000000, "
            "top_k: 300}]")
        counts = result["agents"]["left"]
        self.assertEqual((counts["updates"], counts["sessions"]), (8, 1))
        self.assertGreater(result["accuracy"], 0.6)
        self.assertIsNone(agent.poll())


if __name__ == "__main__":
    main()
