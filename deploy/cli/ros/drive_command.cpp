#include <algorithm>
#include <cmath>
#include <csignal>
#include <type_traits>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/edge/ros/controller.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/ros/ros_command.hpp"
#include "deploy/config/quantity.hpp"
#include "deploy/library/saved_model.hpp"

namespace starling::deploy {

namespace {

using std::chrono::steady_clock;

/// The longest time from Ctrl-C to the stop command.
constexpr messages::duration drive_poll_interval = std::chrono::milliseconds(20);
constexpr std::chrono::seconds stop_acknowledgement_limit{2};
constexpr std::int32_t transform_queue_depth = 100;

struct drive_flags {
  ros_flags network;
  ros::controller_options controller;
  std::string model;
  std::string timeout = "500ms";
  std::string scan = "scan";
  std::string odometry = "odom";
  std::string goal = "goal_pose";
  std::string velocity = "cmd_vel";
  std::string transforms = "/tf";
  bool stamped = false;
};

ros::policy load_robot_policy(const std::string& path) {
  namespace robot = optimizers::robot;
  auto loaded = load_model(path);
  if (!loaded) throw CLI::ValidationError(loaded.error());
  const saved_model model(std::in_place, *std::move(loaded));
  const auto scores = model.predict(std::vector<float>(model.inputs())).probabilities.size();
  if (model.inputs() != robot::observations || scores != robot::actions) {
    const auto shape = [](std::size_t inputs, std::size_t outputs) {
      return std::to_string(inputs) + " inputs and " + std::to_string(outputs) + " class scores";
    };
    throw CLI::ValidationError(path, "has " + shape(model.inputs(), scores) +
                                         ", but a robot's policy has " +
                                         shape(robot::observations, robot::actions));
  }
  return [model](const ros::observation& seen) -> std::optional<std::size_t> {
    const auto output = model.predict({seen.begin(), seen.end()}).probabilities;
    if (!std::ranges::all_of(output, [](float p) { return std::isfinite(p); })) return std::nullopt;
    return static_cast<std::size_t>(std::ranges::max_element(output) - output.begin());
  };
}

ros::controller_options checked_controller_options(const drive_flags& flags) {
  auto options = flags.controller;
  const auto is_between = [](auto value, auto low, auto high) {
    return value >= low && value <= high;
  };
  if (!is_between(options.speed, 0.01, 2.0)) {
    throw CLI::ValidationError("--speed", "must be from 0.01 to 2 m/s");
  }
  if (!is_between(options.scan.robot_radius, 0.01, 2.0)) {
    throw CLI::ValidationError("--radius", "must be from 0.01 to 2 m");
  }
  const auto timeout = read_quantity(flags.timeout, durations());
  if (!timeout.value) throw CLI::ValidationError("--timeout", timeout.why);
  options.timeout = std::chrono::microseconds(*timeout.value);
  if (!is_between(options.timeout, std::chrono::milliseconds(10), std::chrono::minutes(1))) {
    throw CLI::ValidationError("--timeout", "must be from 10ms to 1min");
  }
  return options;
}

/// Connects a controller to its topics. `Command` is the type of the velocity topic.
template <class Command>
class drive_loop {
 public:
  explicit drive_loop(const drive_flags& flags)
      : controller_(load_robot_policy(flags.model), checked_controller_options(flags)),
        command_topic_(flags.network.topic(flags.velocity)),
        node_(flags.network.participant_options()),
        scans_(node_, flags.network.topic(flags.scan), dds::sensor_data),
        odometry_(node_, flags.network.topic(flags.odometry), dds::sensor_data),
        goals_(node_, flags.network.topic(flags.goal)),
        transforms_(node_, flags.network.topic(flags.transforms),
                    {.reliable = false, .depth = transform_queue_depth}),
        static_transforms_(node_, flags.network.topic(flags.transforms + "_static"),
                           {.latched = true, .depth = transform_queue_depth}),
        commands_(node_, command_topic_) {}

  /// However it ends, the last command is zero.
  void run() {
    try {
      while (!asked_to_end()) poll();
    } catch (...) {
      stop();
      throw;
    }
    stop();
  }

 private:
  void poll() {
    node_.wait(std::min(drive_poll_interval, controller_.next_deadline() - steady_clock::now()));
    // Scans are taken first and handled last, so that each sees all that arrived before it.
    const auto scans = scans_.take();
    for (auto& message : static_transforms_.take()) {
      message.is_static = true;
      step(message);
    }
    for (const auto& message : transforms_.take()) step(message);
    for (const auto& message : odometry_.take()) step(message);
    for (const auto& message : goals_.take()) step(message);
    for (const auto& message : scans) step(message);
    step(ros::deadline_passed{});
    print_warnings(node_.take_warnings());
  }

  void step(const ros::controller::event& input) {
    const auto effects = controller_.step(input, steady_clock::now());
    if (effects.command) publish(*effects.command);
    for (const auto& line : effects.log) log_line(line);
    if (effects.command && effects.command->twist != ros::velocity{}) check_subscribers();
  }

  bool publish(const ros::stamped_velocity& command) {
    if constexpr (std::is_same_v<Command, ros::velocity>) {
      return commands_.publish(command.twist);
    } else {
      return commands_.publish(command);
    }
  }

  /// DDS does not report a subscriber that expects the other type.
  void check_subscribers() {
    const bool had_subscribers = std::exchange(has_subscribers_, commands_.has_subscribers());
    if (had_subscribers && !has_subscribers_) {
      log_line("warning: " + command_topic_ +
               " has no subscriber of this type; check --cmd-vel and --stamped");
    }
  }

  void stop() {
    const bool delivered = publish(controller_.stop_command(steady_clock::now())) &&
                           commands_.flush(stop_acknowledgement_limit);
    log_line(delivered ? "stopped: exiting"
                       : "warning: a subscriber has not acknowledged the stop command");
  }

  ros::controller controller_;
  std::string command_topic_;
  dds::participant node_;
  dds::subscription<ros::laser_scan> scans_;
  dds::subscription<ros::odometry> odometry_;
  dds::subscription<ros::goal_pose> goals_;
  dds::subscription<ros::frame_links> transforms_;
  dds::subscription<ros::frame_links> static_transforms_;
  dds::publisher<Command> commands_;
  bool has_subscribers_ = true;
};

void run_drive(const drive_flags& flags) {
  heed_end_signals();
  work_has_begun();
  std::signal(SIGTSTP, SIG_IGN);  // Ctrl-Z would leave the robot at its last speed
  if (flags.stamped) {
    drive_loop<ros::stamped_velocity>(flags).run();
  } else {
    drive_loop<ros::velocity>(flags).run();
  }
}

}  // namespace

void add_ros_drive(CLI::App& parent) {
  auto& command =
      *parent.add_subcommand("drive", "Drive a robot to its goals with a trained policy");
  const auto flags = std::make_shared<drive_flags>();
  command.add_option("MODEL", flags->model, "Run folder, `model.safetensors` or `.onnx` file")
      ->required()
      ->type_name("");
  const auto add = [&command](const char* name, auto& into, const char* type, const char* what) {
    command.add_option(name, into, what)->capture_default_str()->type_name(type);
  };
  add("--speed", flags->controller.speed, "X", "Top speed in m/s. Turns are twice that in rad/s");
  add("--radius", flags->controller.scan.robot_radius, "X", "Radius of the robot in metres");
  add("--timeout", flags->timeout, "DURATION", "Stop when the scan or the odometry is this old");
  command.add_flag("--invalid-is-free", flags->controller.scan.invalid_is_free,
                   "Treat ranges of NaN or 0 as free space, for scanners that report no echo so");
  add("--scan", flags->scan, "TOPIC", "Topic of `sensor_msgs/LaserScan`");
  add("--odom", flags->odometry, "TOPIC", "Topic of `nav_msgs/Odometry`");
  add("--goal", flags->goal, "TOPIC", "Topic of `geometry_msgs/PoseStamped`");
  add("--tf", flags->transforms, "TOPIC", "Topic of transforms. Static ones are on `TOPIC_static`");
  add("--cmd-vel", flags->velocity, "TOPIC", "Topic on which to publish `geometry_msgs/Twist`");
  command.add_flag("--stamped", flags->stamped, "Publish `geometry_msgs/TwistStamped` instead");
  add_ros_flags(command, flags->network);
  command.callback([flags] { run_drive(*flags); });
}

}  // namespace starling::deploy
