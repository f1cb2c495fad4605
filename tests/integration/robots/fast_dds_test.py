#!/usr/bin/env python3
"""`starling ros` against Fast DDS. This file serialises the messages itself."""
import json
import math
import os
import shutil
import signal
import struct
import subprocess
import tempfile
import unittest

import numpy
from bridge import HERE, PROGRAM, BridgeTest, write_linear_model

BUILD = tempfile.TemporaryDirectory()
PEER = f"{BUILD.name}/peer"
ZERO, AHEAD, LEFT, RIGHT = (0, 0), (0.2, 0), (0, 0.4), (0, -0.4)


def setUpModule():
    unittest.addModuleCleanup(BUILD.cleanup)
    compiler = ["ccache", "g++"] if shutil.which("ccache") else ["g++"]
    subprocess.run([*compiler, "-std=c++17", "-c", HERE / "fast_dds_peer.cpp", "-o", PEER + ".o"],
                   check=True)
    subprocess.run(["g++", PEER + ".o", "-lfastrtps", "-lfastcdr", "-o", PEER], check=True)


def cdr(*fields, order="<"):
    """A field is a string, or a format of `struct` followed by values."""
    body = b""
    for field in fields:
        text = field.encode() + b"\0" if isinstance(field, str) else b""
        code, *values = ("I", len(text)) if text else field
        body += bytes(-len(body) % struct.calcsize(code))
        body += struct.pack(f"{order}{len(values)}{code}", *values) + text
    return bytes([0, order == "<", 0, 0]) + body


def header(frame):
    return ("i", 0, 0), frame


def pose(x=0, y=0, yaw=0):
    return "d", x, y, 0, 0, 0, math.sin(yaw / 2), math.cos(yaw / 2)


def scan(ranges=(math.inf,) * 360, frame="base_link", order="<"):
    step = math.tau / len(ranges)
    return cdr(*header(frame), ("f", 0, math.tau - step, step, 0, 0.1, 0.1, 10),
               ("I", len(ranges)), ("f", *ranges), ("I", 0), order=order)


def odometry(**where):
    return cdr(*header("odom"), "base_link", pose(**where), ("d", *[0] * (36 + 6 + 36)))


def goal(x, y, frame="odom"):
    return cdr(*header(frame), pose(x, y))


def transform(parent, child, **where):
    return cdr(("I", 1), *header(parent), child, pose(**where))


class WithPeer(BridgeTest):
    def setUp(self):
        super().setUp()
        self.peer = self.start(PEER)

    def declare(self, role, topic, kind, qos="reliable"):
        print(role, f"rt/{topic}", kind.replace("/", "::msg::dds_::") + "_", qos,
              file=self.peer.stdin, flush=True)

    def publish(self, **messages):
        for topic, message in messages.items():
            print("write", f"rt/{topic}", message.hex(), file=self.peer.stdin, flush=True)

    def received(self, topic):
        return [bytes.fromhex(line.split()[1]) for line in self.peer.lines
                if line.startswith(f"rt/{topic} ")]


class Drive(WithPeer):
    def setUp(self):
        super().setUp()
        self.declare("writer", "scan", "sensor_msgs/LaserScan", "best_effort")
        self.declare("writer", "odom", "nav_msgs/Odometry")
        self.declare("writer", "goal_pose", "geometry_msgs/PoseStamped")
        self.declare("reader", "cmd_vel", "geometry_msgs/Twist")
        self.inputs = dict(goal_pose=goal(4, 0), odom=odometry(), scan=scan())

    def last_command(self):
        for message in self.received("cmd_vel")[-1:]:
            linear, *unused, angular = struct.unpack("<6d", message[4:])
            self.assertEqual(unused, [0] * 4)
            return linear, angular
        return None

    def expect(self, twist, **messages):
        self.until(lambda: self.last_command() == twist, lambda: self.publish(**messages))

    def expect_line(self, driver, text, **messages):
        self.until(lambda: driver.printed(text), lambda: self.publish(**messages))

    def test_it_waits_for_a_goal_steers_and_stops_on_arrival(self):
        driver = self.drive()
        self.expect_line(driver, "waiting for a goal", odom=odometry(), scan=scan())
        self.expect(ZERO, scan=scan())
        self.expect(AHEAD, **self.inputs)
        self.expect(LEFT, goal_pose=goal(0, 4), scan=scan(order=">"))
        self.expect(RIGHT, odom=odometry(yaw=3), scan=scan())
        self.expect(ZERO, odom=odometry(y=3.8), scan=scan())
        self.expect_line(driver, "stopped: arrived")

    def test_it_stops_when_scans_or_odometry_stop_and_then_resumes(self):
        self.drive(timeout="500ms")
        for remaining in ({"odom": odometry()}, {"scan": scan()}, {}):
            self.expect(AHEAD, **self.inputs)
            self.expect(ZERO, **remaining)

    def test_a_signal_stops_the_robot(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            driver = self.drive()
            self.expect(AHEAD, **self.inputs)
            driver.send_signal(signal.SIGTSTP)
            driver.send_signal(number)
            self.assertEqual(driver.finish(), 0)
            self.expect(ZERO)

    def test_it_answers_each_of_a_thousand_scans(self):
        self.drive()
        self.expect(AHEAD, **self.inputs)
        for message, twist in [(scan([math.nan] * 360), ZERO), (scan(), AHEAD)] * 500:
            self.publish(scan=message)
            self.expect(twist)

    def test_frames_come_from_tf(self):
        self.declare("writer", "tf", "tf2_msgs/TFMessage")
        self.declare("writer", "tf_static", "tf2_msgs/TFMessage", "latched")
        self.publish(tf_static=transform("base_link", "laser", yaw=math.pi))
        driver = self.drive()
        free = scan(frame="laser")
        self.expect_line(driver, "no transform from the goal's frame 'map' to the odometry's",
                         goal_pose=goal(4, 0, "map"), odom=odometry(), scan=free)
        self.expect(ZERO, scan=free)
        self.expect(LEFT, tf=transform("map", "odom", yaw=-1.5), scan=free)
        self.expect(AHEAD, tf=transform("map", "odom"), scan=free)
        behind_scanner = [0.22 if degrees == 180 else math.inf for degrees in range(360)]
        self.expect(RIGHT, scan=scan(behind_scanner, "laser"))

    def test_truncated_scans_count_as_none(self):
        self.drive(timeout="500ms")
        self.expect(AHEAD, **self.inputs)
        self.expect(ZERO, odom=odometry(), scan=scan()[:200])
        self.expect(AHEAD, **self.inputs)

    def test_a_wrong_type_or_quality_of_service_is_reported(self):
        driver = self.drive("--stamped")
        self.expect_line(driver, "/cmd_vel has no subscriber of this type", **self.inputs)
        self.declare("writer", "tf_static", "tf2_msgs/TFMessage", "best_effort")
        self.expect_line(driver, "/tf_static: a node with incompatible QoS")

    def test_a_model_that_overflows_stops_the_robot(self):
        write_linear_model(self.folder / "policy.onnx", numpy.full((9, 15), 3e38), [0] * 9)
        self.expect_line(self.drive(), "the model's output is not finite", **self.inputs)
        self.expect(ZERO, **self.inputs)

    def test_subnet_discovery_uses_the_configuration_of_cyclone_dds(self):
        (self.folder / "cyclone.xml").write_text(
            "<CycloneDDS><Domain id='any'><Tracing><Verbosity>config</Verbosity>"
            "<OutputFile>stderr</OutputFile></Tracing></Domain></CycloneDDS>")
        driver = self.drive("--discovery", "subnet",
                            CYCLONEDDS_URI=f"file://{self.folder}/cyclone.xml")
        self.expect(AHEAD, **self.inputs)
        self.expect_line(driver, "MaxSampleSize/#text: 2 MiB")


class Topics(WithPeer):
    def test_texts_go_both_ways_until_the_bridge_is_banned(self):
        self.declare("writer", "status", "std_msgs/String")
        self.declare("reader", "orders", "std_msgs/String")
        bridge = self.ros("topics", self.start_hub(), "--ticket", "a",
                          "--from-ros", "status=reports", "--to-ros", "orders=plans")

        def orders():
            return [one[8:].rstrip(b"\0").decode() for one in self.received("orders")]

        self.until(lambda: "Tür" in orders(), lambda: self.publish(status=cdr("Tür")))
        texts = ["", "x" * 2**20, *map(str, range(50))]
        for text in ["binary", "x" * (2**20 + 1), *texts]:
            self.publish(status=cdr(text))
        self.until(lambda: texts[-1] in orders())
        self.assertTrue([text for text in orders() if text != "Tür"] == texts)
        self.until(lambda: bridge.printed("dropped a message on plans"))
        self.until(lambda: bridge.printed("dropped a message on /status"))
        self.publish(status=cdr("ban"))
        self.assertEqual(bridge.finish(), 1)
        self.assertTrue(bridge.printed("rejected"), bridge.lines)


class Commands(BridgeTest):
    def test_the_simulated_robot_arrives_in_its_namespace_and_domain(self):
        self.drive("--namespace", "robot1", "--speed", "0.5", ROS_DOMAIN_ID="7")
        robot = self.ros("simulate", "--namespace", "robot1", "--domain", "7", "--trips", "3",
                         "--obstacles", "0", "--lockstep", "--json")
        self.assertEqual(robot.finish(), 0)
        self.assertEqual(json.loads(robot.lines[-1]),
                         {"trips": 3, "arrivals": 3, "collisions": 0, "timeouts": 0})

    def test_invalid_input_is_rejected(self):
        write_linear_model(self.folder / "other.onnx", numpy.ones((2, 4)), [0, 0])
        os.chmod(self.folder / "other.onnx", 0o644)
        topics = "topics http://127.0.0.1:1 --ticket other.onnx"
        for words, variables, message in [
                ("drive absent.onnx", {}, "absent.onnx"),
                ("drive other.onnx", {}, "4 inputs and 2 class scores"),
                ("drive policy.onnx --speed nan", {}, "0.01 to 2 m/s"),
                ("drive policy.onnx --radius 0", {}, "0.01 to 2 m"),
                ("drive policy.onnx --timeout 0s", {}, "10ms to 1min"),
                ("drive policy.onnx --scan a-b", {}, "'/a-b' is not a ROS topic"),
                ("drive policy.onnx", {"ROS_DOMAIN_ID": "233"}, "ROS_DOMAIN_ID"),
                ("drive policy.onnx", {"ROS_AUTOMATIC_DISCOVERY_RANGE": "OFF"}, "LOCALHOST"),
                ("simulate", {"ROS_SECURITY_ENABLE": "true"}, "SROS 2"),
                ("simulate --obstacles 13", {}, "12"),
                (topics, {}, "--from-ros or --to-ros"),
                (topics + " --to-ros a=b", {}, "chmod 600"),
                (topics + " --to-ros a=b --from-ros a=b", {}, "would loop")]:
            with self.subTest(words):
                child = self.start(PROGRAM, "ros", *words.split(), **variables)
                self.assertEqual(child.finish(), 2, child.lines)
                self.assertTrue(child.printed(message), child.lines)


if __name__ == "__main__":
    unittest.main()
