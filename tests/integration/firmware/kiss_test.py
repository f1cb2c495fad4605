#!/usr/bin/env python3
"""KISS frames agree with Dire Wolf's, and boards in QEMU train through a KISS modem.

Usage: kiss_test.py STARLING KISS_CODEC [UNITTEST OPTION]…   after deploy/firmware/build.sh
"""
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import time

from board_case import ROOT, LibraryCase, main
from lora_channel import Board, Channel, Modem

GUIDE = (ROOT / "docs/guides/radio.md").read_text("utf-8")
# The head of an AX.25 frame from N0CALL to TEST, because Dire Wolf accepts no other packets.
AX25_HEAD = (bytes(2 * letter for letter in b"TEST  ") + b"\xe0"
             + bytes(2 * letter for letter in b"N0CALL") + b"\xe1\x03\xf0")
TEXT = b"a\xc0b\xdbc\xdb\xdcd\xdd\xc0\xc0e"
# The guide advises twice the time of a round, which beside another swarm is up to two minutes.
DEADLINE_SECONDS = 240


class Kiss(LibraryCase):
    codec = None

    def filter(self, direction, data):
        return subprocess.run([self.codec, direction], input=data, capture_output=True,
                              check=True).stdout

    def test_dire_wolf_reads_our_frames_and_we_read_its(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(60)
        tool = self.enterContext(subprocess.Popen(
            ["stdbuf", "-oL", "kissutil", "-h", "127.0.0.1", "-p", str(listener.getsockname()[1])],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0))
        self.addCleanup(tool.kill)
        line = self.enterContext(listener.accept()[0])
        line.settimeout(60)
        line.sendall(self.filter("encode", AX25_HEAD + TEXT))
        shown = next(one for one in tool.stdout if b"N0CALL>TEST" in one).rstrip().split(b":", 1)[1]
        self.assertEqual(re.sub(rb"<0x(..)>", lambda byte: bytes([int(byte[1], 16)]), shown), TEXT)

        # First a command for the modem, and then a packet for its second port. We skip both.
        tool.stdin.write(b"d 30\n[1] N0CALL>TEST:other\nN0CALL>TEST:"
                         + b"".join(b"<0x%02x>" % byte for byte in TEXT) + b"\n")
        frames = b""
        while frames.count(b"\xc0") < 6:
            frames += line.recv(1)
        self.assertEqual(self.filter("decode", frames).decode().split(), [(AX25_HEAD + TEXT).hex()])

    def test_a_modem_that_is_absent_or_has_no_duty_cycle_is_named_at_once(self):
        (self.folder / "radio.yaml").write_text(json.dumps({
            "swarm": {"nodes": 1}, "model": {"kind": "softmax"},
            "data": {"kind": "digits", "side": 8},
            "radio": {"key": "gateway.key", "agents": [
                {"name": "a", "port": "unix:absent", "modem": "kiss", "samples": "own"}]}}))
        self.call("starling", "keygen", "-o", "gateway.key", "--force")
        with subprocess.Popen(["starling", "run", "radio.yaml"], cwd=self.folder, text=True,
                              env=self.environment, stderr=subprocess.PIPE) as gateway:
            said = [next(line for line in gateway.stderr if "agent a:" in line) for _ in range(2)]
            gateway.kill()
        self.assertRegex("".join(said), "no duty cycle is kept.*\n.*absent: No such file")

    def swarm(self, name, modem, boards):
        """The example's files with these boards, enrolled by the guide's commands."""
        home = self.folder / name
        examples = home / "build/firmware/starling_agent/examples"
        shutil.copytree(self.examples, examples)
        head, first, _ = (examples / "radio.yaml").read_text().split("    - ")
        (examples / "radio.yaml").write_text(
            head.replace("nodes: 2", f"nodes: {len(boards)}")
            + "".join("    - " + first.replace("north", board).replace("/dev/ttyUSB0", modem.port)
                      for board in boards))
        script = re.search("run: radio -->\n```sh\n(.*?)```", GUIDE, re.S)[1]
        self.call("sh", "-ec", f"cd {home}\n" + script.replace("north south", " ".join(boards)))
        return examples

    def boot_board(self, channel, examples, name):
        folder = self.folder / f"board-{name}"
        image = self.build_sketch(examples / name / "Radio/Radio.ino", folder)
        board = Board(channel, image, folder)
        self.addCleanup(board.power_off)
        return board

    def gateway(self, examples, rounds, *options):
        process = self.enterContext(subprocess.Popen(
            ["starling", "run", "radio.yaml", "--json", "result.json", f"--set=rounds.max={rounds}",
             "--set=model.layers=[2, 64, 2]", "--set=checkpoint.path=saved",
             f"--set=rounds.deadline={DEADLINE_SECONDS}s", "--set=checkpoint.every=1", *options],
            cwd=examples, env=self.environment, text=True, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def await_round(self, gateway, number):
        said = []
        for line in gateway.stderr:
            said.append(line)
            if re.match(rf"round +{number}\b", line):
                return
        self.fail("".join(said))

    def result_of(self, gateway, examples):
        said = gateway.stderr.read()
        self.assertEqual(gateway.wait(), 0, said)
        return json.loads((examples / "result.json").read_text())

    def test_four_boards_outlast_a_power_cut_a_restart_and_an_outage_beside_another_swarm(self):
        self.build_sdk("platform")
        channel = Channel(loss=0.03)
        modems = Modem(channel), Modem(channel)
        for modem in modems:
            self.addCleanup(modem.close)
        names = ["north", "south", "east", "west"]
        ours = self.swarm("ours", modems[0], names)
        theirs = self.swarm("theirs", modems[1], ["far"])
        boards = [self.boot_board(channel, ours, name) for name in names]
        stranger = self.boot_board(channel, theirs, "far")
        other_gateway, gateway = self.gateway(theirs, 12), self.gateway(ours, 7)

        self.await_round(gateway, 2)
        boards[1].power_off()
        boards[1].power_on()
        self.await_round(gateway, 3)
        gateway.kill()
        gateway.wait()
        before = [len(sum(board.boots, [])) for board in boards]
        gateway = self.gateway(ours, 7, "--resume", "saved")
        self.await_round(gateway, 5)
        channel.dead_until = time.monotonic() + DEADLINE_SECONDS / 2  # as long as a node waits
        self.await_round(gateway, 6)
        self.assertGreater(time.monotonic(), channel.dead_until)
        result = self.result_of(gateway, ours)
        other = self.result_of(other_gateway, theirs)

        print([board.boots for board in boards], channel.collisions, "collisions", result["agents"])
        self.assertEqual((result["rounds"], other["rounds"]), (7, 12))
        self.assertGreater(min(result["accuracy"], other["accuracy"]), 0.9)
        self.assertEqual(other["agents"]["far"]["updates"], 12)
        self.assertGreaterEqual(stranger.boots[0][-1], 90)
        for board, counts, count in zip(boards, (result["agents"][name] for name in names), before):
            seen = sum(board.boots, [])
            self.assertEqual(seen[0], -1)
            self.assertGreaterEqual(min(seen[count - 1:]), 90, board.boots)
            self.assertGreaterEqual(counts["updates"], 3)
            self.assertNotIn("rounds_without_training", counts)
            self.assertGreater(counts["broadcast_models"], 0)
        self.assertEqual(boards[1].boots[1][0], boards[1].boots[0][-1])
        self.assertGreaterEqual(min(boards[1].boots[1]), 85)

        # A new run that does not succeed leaves the board its model.
        count = len(stranger.boots[0])
        gateway = self.gateway(theirs, 1000, "--report=new", "--set=checkpoint.path=anew")
        self.await_round(gateway, 2)
        gateway.kill()
        gateway.wait()
        self.assertGreaterEqual(min(stranger.boots[0][count - 1:]), 90, stranger.boots)


if __name__ == "__main__":
    Kiss.codec = os.path.abspath(sys.argv.pop(2))
    main()
