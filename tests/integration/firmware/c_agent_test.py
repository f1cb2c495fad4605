#!/usr/bin/python3
"""The agent in plain C joins a ring, as its README says, and over a line that loses packets."""
import json
import random
import re
import shutil
import socket
import subprocess
import threading

from board_case import ROOT, BoardCase, main

EXAMPLE = ROOT / "examples/c_agent"
COMMANDS = re.search(r"```sh\n(.*?)```", (EXAMPLE / "README.md").read_text(), re.S)[1]


def forward_most_frames(source, sink, chance):
    rest = b""
    try:
        while data := source.recv(4096):
            *frames, rest = (rest + data).split(b"\0")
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

    def test_it_learns_alone_and_repairs_lost_packets(self):
        self.call("bash", "-ec", COMMANDS.split("for name")[0].replace(
            "cc ", "cc -Wall -Wextra -Werror -fsanitize=address,undefined "
                   "-fno-sanitize-recover=all "))
        self.call("starling", "enroll", "ring.yaml", "--agent", "left", "-o", "left.bin")
        agent = self.enterContext(subprocess.Popen(["build/c_agent", "left.bin", "agent.line"],
                                                   cwd=self.folder, stdout=subprocess.PIPE))
        self.addCleanup(agent.kill)
        agent.stdout.readline()
        listener = self.enterContext(socket.socket(socket.AF_UNIX))
        listener.bind(str(self.folder / "left.line"))
        listener.listen()
        far = self.enterContext(socket.socket(socket.AF_UNIX))
        far.connect(str(self.folder / "agent.line"))

        def relay():
            with listener.accept()[0] as near:
                threading.Thread(target=forward_most_frames, args=(far, near, random.Random(1)),
                                 daemon=True).start()
                forward_most_frames(near, far, random.Random(2))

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
