"""`starling ros` against ROS 2's own client library, message types and default middleware."""
import json
import math
import os
import pathlib
import unittest

import rclpy
from bridge import BridgeTest
from geometry_msgs.msg import PoseStamped, Twist, TwistStamped
from nav_msgs.msg import Odometry
from rclpy.qos import qos_profile_sensor_data
from rclpy.time import Time
from sensor_msgs.msg import LaserScan
from std_msgs.msg import Header, String

GOAL, PILLAR, PILLAR_RADIUS = (4.0, 0.0), (2.0, 0.2), 0.2


class Robot:
    """Its scanner sweeps 270 degrees clockwise, and has dropouts of NaN and 0."""

    def __init__(self):
        self.x, self.y, self.yaw, self.seconds = 0.0, 0.0, 1.5, 1000

    def header(self, frame):
        return Header(stamp=Time(seconds=self.seconds).to_msg(), frame_id=frame)

    def range_at(self, angle):
        distance = math.dist(PILLAR, (self.x, self.y))
        off = math.atan2(PILLAR[1] - self.y, PILLAR[0] - self.x) - self.yaw - angle
        depth = PILLAR_RADIUS**2 - (distance * math.sin(off))**2
        if depth < 0 or math.cos(off) < 0:
            return math.inf
        return round(distance * math.cos(off) - math.sqrt(depth), 3)

    def messages(self):
        goal = PoseStamped(header=self.header("odom"))
        goal.pose.position.x, goal.pose.position.y = GOAL
        odom = Odometry(header=self.header("odom"), child_frame_id="base_link")
        pose = odom.pose.pose
        pose.position.x, pose.position.y = self.x, self.y
        pose.orientation.z, pose.orientation.w = math.sin(self.yaw / 2), math.cos(self.yaw / 2)
        ranges = [{0: math.nan, 5: 0.0}.get((i + self.seconds) % 11, self.range_at(2.35 - 0.1 * i))
                  for i in range(48)]
        scan = LaserScan(header=self.header("base_link"), angle_min=2.35, angle_max=-2.35,
                         angle_increment=-0.1, range_min=0.1, range_max=10.0, ranges=ranges,
                         intensities=[47.0] * 48)
        return {"goal_pose": goal, "odom": odom, "scan": scan}

    def move(self, twist):
        self.yaw += twist.angular.z
        self.x += twist.linear.x * math.cos(self.yaw)
        self.y += twist.linear.x * math.sin(self.yaw)


def to_record(topic, message):
    line = {"topic": topic, "stamp": Time.from_msg(message.header.stamp).nanoseconds,
            "frame": message.header.frame_id}
    if topic == "cmd_vel":
        return line | {"linear": message.twist.linear.x, "angular": message.twist.angular.z}
    if topic == "scan":
        fields = ("angle_min", "angle_increment", "range_min", "range_max")
        line |= {name: getattr(message, name) for name in fields}
        return line | {"ranges": [f"{value:g}" for value in message.ranges]}
    if topic == "odom":
        line["child"] = message.child_frame_id
        message = message.pose
    p, q = message.pose.position, message.pose.orientation
    return line | {"pose": [p.x, p.y, p.z, q.x, q.y, q.z, q.w]}


class Ros(BridgeTest):
    def setUp(self):
        super().setUp()
        os.environ["ROS_LOG_DIR"] = str(self.folder)
        rclpy.init()
        self.addCleanup(rclpy.shutdown)
        self.node = rclpy.create_node("test")
        self.addCleanup(self.node.destroy_node)

    def wait_for_event(self):
        rclpy.spin_once(self.node, timeout_sec=0.05)

    def subscribe(self, kind, topic):
        received = []
        self.node.create_subscription(kind, topic, lambda one: received.append(one), 10)
        return received

    def test_a_robot_is_driven_around_a_pillar_to_its_goal(self):
        robot, records = Robot(), []
        publishers = {
            "goal_pose": self.node.create_publisher(PoseStamped, "goal_pose", 10),
            "odom": self.node.create_publisher(Odometry, "odom", qos_profile_sensor_data),
            "scan": self.node.create_publisher(LaserScan, "scan", qos_profile_sensor_data)}
        commands = self.subscribe(TwistStamped, "cmd_vel")
        driver = self.drive("--stamped")

        def publish():
            # Stamps far apart show which scan a command answers, however slow the machine is.
            robot.seconds += 1000
            for topic, message in robot.messages().items():
                publishers[topic].publish(message)

        self.until(lambda: commands and commands[-1].twist != Twist(), publish)
        for _ in range(60):
            publish()
            self.until(lambda: commands[-1].header.stamp.sec >= robot.seconds
                       and (commands[-1].twist != Twist() or driver.printed("arrived")))
            exchanged = robot.messages() | {"cmd_vel": commands[-1]}
            records += [to_record(*one) for one in exchanged.items()]
            if commands[-1].twist == Twist():
                break
            robot.move(commands[-1].twist)
            self.assertGreater(math.dist(PILLAR, (robot.x, robot.y)), PILLAR_RADIUS + 0.2)
        self.assertLess(math.dist(GOAL, (robot.x, robot.y)), 0.3)
        self.assertEqual(commands[-1].header.frame_id, "base_link")
        if path := os.environ.get("RECORD_TRIP"):
            pathlib.Path(path).write_text("".join(json.dumps(one) + "\n" for one in records))

    def test_the_simulated_robot_publishes_its_topics_and_obeys(self):
        scans = self.subscribe(LaserScan, "scan")
        poses = self.subscribe(Odometry, "odom")
        goals = self.subscribe(PoseStamped, "goal_pose")
        commands = self.node.create_publisher(Twist, "cmd_vel", 10)
        robot = self.ros("simulate", "--trips", "1")
        self.until(lambda: scans and poses and goals)
        self.assertEqual(len(scans[0].ranges), 360)
        self.assertAlmostEqual(scans[0].angle_max, math.radians(179), places=5)
        self.assertEqual(poses[0].child_frame_id, scans[0].header.frame_id)
        start, goal = poses[0].pose.pose.position, goals[0].pose.position
        self.assertGreaterEqual(math.hypot(goal.x - start.x, goal.y - start.y), 3)
        blindly = Twist()
        blindly.linear.x = 2.0
        self.until(lambda: robot.printed("0 arrived, 1 collided"),
                   lambda: commands.publish(blindly))

    def test_two_bridges_carry_a_string_through_a_starling_topic(self):
        url = self.start_hub()
        bridges = [self.ros("topics", url, "--ticket", name, "--namespace", name,
                            "--from-ros", "outbox=news", "--to-ros", "inbox=news") for name in "ab"]
        inbox = self.subscribe(String, "b/inbox")
        outbox = self.node.create_publisher(String, "a/outbox", 10)
        self.until(lambda: inbox, lambda: outbox.publish(String(data="Tür")))
        self.assertEqual(inbox[0].data, "Tür")
        for bridge in bridges:
            bridge.terminate()
            self.assertEqual(bridge.finish(), 0)


if __name__ == "__main__":
    unittest.main()
