"""What the tests of `starling ros` share. STARLING and TOPIC_HUB name the programs."""
import os
import pathlib
import subprocess
import tempfile
import threading
import time
import unittest

import numpy
import onnx
from onnx import helper, numpy_helper

HERE = pathlib.Path(__file__).resolve().parent
PROGRAM = os.environ["STARLING"]
PATIENCE = 120  # seconds

# Some kernels add tunnel devices to every namespace, but they are down.
UP = subprocess.check_output(["ip", "-brief", "link", "show", "up"], text=True).splitlines()
if [line.split()[0] for line in UP] != ["lo"]:
    raise SystemExit("these tests send velocity commands: run them through loopback_only.sh")
for variable in [name for name in os.environ if name.startswith(("ROS_", "CYCLONEDDS_"))]:
    del os.environ[variable]
for variable in ("FASTRTPS_DEFAULT_PROFILES_FILE", "FASTDDS_DEFAULT_PROFILES_FILE"):
    os.environ[variable] = str(HERE / "udp_only.xml")


def write_linear_model(path, weights, bias):
    rows, columns = numpy.shape(weights)
    graph = helper.make_graph(
        [helper.make_node("Gemm", ["x", "w", "b"], ["y"], transB=1)], "policy",
        [helper.make_tensor_value_info("x", onnx.TensorProto.FLOAT, ["n", columns])],
        [helper.make_tensor_value_info("y", onnx.TensorProto.FLOAT, ["n", rows])],
        [numpy_helper.from_array(numpy.float32(weights), "w"),
         numpy_helper.from_array(numpy.float32(bias), "b")])
    onnx.save(helper.make_model(graph, opset_imports=[helper.make_opsetid("", 17)], ir_version=8),
              str(path))


def write_steering_policy(path):
    """Turns towards the goal and away from obstacles, and advances if the goal is ahead."""
    seen = numpy.eye(15)
    left = seen[13] - 0.4 * (seen[0] + seen[1] - seen[11])
    advance = seen[12] - 0.25 * seen[0]
    actions = [(speed, turn) for speed in (0, 1, 2) for turn in (-1, 0, 1)]
    write_linear_model(
        path, [speed * advance + turn * left - 0.15 * abs(turn) * seen[12]
               for speed, turn in actions], [-0.3 * speed for speed, _ in actions])


class Child(subprocess.Popen):
    """A process whose lines of output collect in `lines`."""

    def __init__(self, command, changed, **options):
        super().__init__(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                         stderr=subprocess.STDOUT, text=True, **options)
        self.lines = []
        self.reader = threading.Thread(target=self.collect, args=[changed])
        self.reader.start()

    def collect(self, changed):
        for line in self.stdout:
            self.lines.append(line.rstrip("\n"))
            changed.set()

    def printed(self, text):
        return any(text in line for line in self.lines)

    def finish(self):
        status = self.wait(PATIENCE)
        self.reader.join()
        return status

    def close(self):
        with self:
            self.kill()
            self.finish()


class BridgeTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        write_steering_policy(self.folder / "policy.onnx")
        self.changed = threading.Event()
        self.children = []

    def start(self, *command, **variables):
        child = Child(command, self.changed, cwd=self.folder, env=os.environ | variables)
        self.addCleanup(child.close)
        self.children.append(child)
        return child

    def ros(self, *words, **variables):
        return self.start(PROGRAM, "ros", *words, **{"ROS_LOCALHOST_ONLY": "1", **variables})

    def drive(self, *words, timeout="1min", **variables):
        return self.ros("drive", "policy.onnx", "--timeout", timeout, *words, **variables)

    def start_hub(self):
        """Returns its URL. The files `a` and `b` hold tickets, as Windows editors save them."""
        hub = self.start(os.environ["TOPIC_HUB"])
        self.until(lambda: hub.lines)
        url, *tickets = hub.lines[0].split()
        for name, ticket in zip("ab", tickets):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(ticket + "\r\n", encoding="utf-8-sig")
        return url

    def wait_for_event(self):
        self.changed.wait(0.05)
        self.changed.clear()

    def until(self, condition, publish=lambda: None):
        """Publishes repeatedly, as a sensor does, because DDS drops messages before discovery."""
        end = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > end:
                self.fail([line[:200] for child in self.children for line in child.lines[-5:]])
            publish()
            self.wait_for_event()
