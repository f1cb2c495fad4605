#include <iostream>
#include <limits>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/edge/ros/simulated_robot.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/ros/ros_command.hpp"

namespace starling::deploy {

namespace {

/// In real time, a command holds for this many scans.
constexpr std::size_t command_lifetime_scans = 10;
/// Lockstep begins when the robot moves, or after this many scans. Until then the controller may
/// still be discovering topics, and its stop commands would use up the trips at once.
constexpr std::size_t discovery_scans_max = 100;

struct robot_simulation_flags {
  /// A real robot nearby must not receive simulated scans and goals by accident.
  ros_flags network{.discovery = "localhost"};
  ros::simulation_options robot;
  std::size_t trips = 10;
  bool lockstep = false;
  bool json = false;
};

/// Returns the last command of one scan period; in lockstep, the first.
std::optional<ros::velocity> await_velocity(const dds::participant& node,
                                            const dds::subscription<ros::velocity>& commands,
                                            bool lockstep) {
  std::optional<ros::velocity> latest;
  auto now = std::chrono::steady_clock::now();
  for (const auto end = now + ros::scan_period; now < end; now = std::chrono::steady_clock::now()) {
    node.wait(end - now);
    for (const auto& command : commands.take()) latest = command;
    if (latest && lockstep) break;
  }
  return latest;
}

ros::trip_counts simulate_trips(const robot_simulation_flags& flags) {
  const ros_flags& network = flags.network;
  dds::participant node(network.participant_options());
  const dds::publisher<ros::goal_pose> goals(node, network.topic("goal_pose"));
  const dds::publisher<ros::odometry> odometry(node, network.topic("odom"));
  const dds::publisher<ros::laser_scan> scans(node, network.topic("scan"));
  const dds::subscription<ros::velocity> commands(node, network.topic("cmd_vel"));
  log_line("waiting for commands on " + network.topic("cmd_vel"));
  ros::simulated_robot robot(flags.robot);
  ros::velocity twist;
  std::size_t scans_left = 0;
  std::size_t answered_scans = 0;
  bool in_lockstep = false;
  while (robot.trips().total() < flags.trips && !asked_to_end()) {
    goals.publish(robot.goal());
    odometry.publish(robot.pose());
    scans.publish(robot.scan());
    if (const auto command = await_velocity(node, commands, in_lockstep)) {
      twist = *command;
      ++answered_scans;
      if (twist != ros::velocity{} || answered_scans > discovery_scans_max) {
        in_lockstep = flags.lockstep;
      }
      scans_left = flags.lockstep ? 1 : command_lifetime_scans;
    }
    if (scans_left > 0) {
      --scans_left;
      robot.advance(twist);
    } else {
      robot.idle();
    }
    print_warnings(node.take_warnings());
  }
  return robot.trips();
}

void run_robot_simulation(const robot_simulation_flags& flags) {
  heed_end_signals();
  work_has_begun();
  const auto trips = simulate_trips(flags);
  if (flags.json) {
    std::cout << "{\"trips\": " << trips.total() << ", \"arrivals\": " << trips.arrivals
              << ", \"collisions\": " << trips.collisions << ", \"timeouts\": " << trips.timeouts
              << "}\n";
  } else {
    std::cout << trips.total() << " trips: " << trips.arrivals << " arrived, " << trips.collisions
              << " collided, " << trips.timeouts << " timed out\n";
  }
  if (trips.total() < flags.trips) throw std::runtime_error("interrupted before the last trip");
}

}  // namespace

void add_ros_simulate(CLI::App& parent) {
  auto& command = *parent.add_subcommand(
      "simulate", "Simulate a robot on ROS topics, and count its arrivals and collisions");
  const auto flags = std::make_shared<robot_simulation_flags>();
  const auto add = [&command](const char* name, auto& into, const char* what) {
    return command.add_option(name, into, what)->capture_default_str()->type_name("N");
  };
  add("--trips", flags->trips, "Number of trips")->check(whole_number(1, 1'000'000));
  add("--obstacles", flags->robot.obstacles, "Number of obstacles")
      ->check(whole_number(0, ros::obstacles_max));
  add("--seed", flags->robot.seed, "Seed of the starts, goals and obstacles")
      ->check(whole_number(0, std::numeric_limits<std::uint64_t>::max()));
  command.add_flag("--lockstep", flags->lockstep,
                   "Publish the next scan as soon as a command arrives, instead of in real time");
  command.add_flag("--json", flags->json, "Print the counts as JSON");
  add_ros_flags(command, flags->network);
  command.callback([flags] { run_robot_simulation(*flags); });
}

}  // namespace starling::deploy
