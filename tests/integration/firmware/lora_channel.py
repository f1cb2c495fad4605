"""One LoRa channel in real time, between KISS modems on TCP and boards in QEMU.

All radios hear all others. Packets that overlap are lost, so a radio is also deaf while it sends.
"""
import math
import random
import socket
import subprocess
import threading
import time

from board_case import qemu

END, ESCAPE = b"\xc0", b"\xdb"


def airtime(size):
    """In seconds, at spreading factor 7 and 125 kHz, with a preamble of 24 symbols."""
    return (24 + 4.25 + 8 + 5 * math.ceil((8 * size + 16) / 28)) * 128 / 125_000


class Channel:
    def __init__(self, loss):
        self.loss, self.random, self.lock = loss, random.Random(1), threading.Lock()
        self.radios, self.packets, self.dead_until, self.collisions = [], [], 0, 0

    def transmit(self, sender, packet):
        """A radio sends its packets one after the other."""
        with self.lock:
            now = time.monotonic()
            start = max([now] + [end for who, _, end in self.packets if who is sender])
            entry = sender, start, start + airtime(len(packet))
            self.packets.append(entry)
        timer = threading.Timer(entry[2] - now, self.deliver, (entry, packet))
        timer.daemon = True
        timer.start()

    def deliver(self, entry, packet):
        sender, start, end = entry
        with self.lock:
            if any(who is not sender and begins < end and start < ends
                   for who, begins, ends in self.packets):
                self.collisions += 1
                return
            for radio in self.radios * (start >= self.dead_until):
                if radio is not sender and self.random.random() >= self.loss:
                    try:
                        radio.receive(packet)
                    except (OSError, ValueError):
                        pass  # it has no power, or no gateway


class Modem:
    """As an RNode, it puts a byte before each packet, and reports the signal strength."""

    def __init__(self, channel):
        self.channel, self.host = channel, socket.socket()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = f"tcp://127.0.0.1:{self.listener.getsockname()[1]}"
        channel.radios.append(self)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while self.listener.fileno() >= 0:
            try:
                self.host.close()
                self.host, rest = self.listener.accept()[0], b""
                while data := self.host.recv(4096):
                    *frames, rest = (rest + data).split(END)
                    for frame in (one for one in frames if one.startswith(b"\0")):
                        packet = frame[1:].replace(b"\xdb\xdc", END).replace(b"\xdb\xdd", ESCAPE)
                        self.channel.transmit(self, b"\x70" + packet)
            except OSError:
                pass  # the gateway was killed

    def receive(self, packet):
        escaped = packet[1:].replace(ESCAPE, b"\xdb\xdd").replace(END, b"\xdb\xdc")
        self.host.sendall(END + b"\x23\x55" + END + END + b"\0" + escaped + END)

    def close(self):
        self.listener.close()
        self.host.close()


class Board:
    """The sketch Radio on the stand-in SDK. `boots` has the accuracies that each start printed."""

    def __init__(self, channel, image, folder):
        self.channel, self.image, self.folder, self.boots = channel, image, folder, []
        self.power_on()
        channel.radios.append(self)

    def power_on(self):
        self.boots.append([])
        self.process = subprocess.Popen(
            qemu("rv32imc", "-serial", "stdio", "-kernel", self.image), cwd=self.folder, bufsize=0,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.reader = threading.Thread(target=self.listen, daemon=True)
        self.reader.start()

    def power_off(self):
        self.process.kill()
        self.reader.join()
        self.process.__exit__(None, None, None)

    def listen(self):
        output = iter(lambda: self.process.stdout.read(1), b"")
        for first in output:
            if first == b"\0":
                size = ord(next(output, b"\0"))
                self.channel.transmit(self, b"".join(next(output, b"") for _ in range(size)))
            else:
                line = first + self.process.stdout.readline()
                self.boots[-1].append(int(line.removeprefix(b"accuracy ")))

    def receive(self, packet):
        self.process.stdin.write(bytes([0, len(packet)]) + packet)
