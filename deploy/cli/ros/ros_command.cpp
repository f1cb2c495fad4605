#include "deploy/cli/ros/ros_command.hpp"

#include <cstdlib>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/log_lines.hpp"

namespace starling::deploy {

namespace {

constexpr std::uint32_t dds_domain_max = 232;  // the ports of higher ones exceed 65535

/// Empty if it is not set.
std::string ros_variable(const char* name, const CLI::Validator& check = {}) {
  const char* const found = std::getenv(name);
  std::string value = found != nullptr ? found : "";
  if (value.empty()) return value;
  if (const auto error = check(value); !error.empty()) throw CLI::ValidationError(name, error);
  return value;
}

bool environment_asks_for_localhost() {
  return ros_variable("ROS_LOCALHOST_ONLY", one_word_of({"0", "1"})) == "1" ||
         ros_variable("ROS_AUTOMATIC_DISCOVERY_RANGE",
                      one_word_of({"LOCALHOST", "SUBNET", "SYSTEM_DEFAULT"})) == "LOCALHOST";
}

std::uint32_t domain_of_environment() {
  const auto text = ros_variable("ROS_DOMAIN_ID", whole_number(0, dds_domain_max));
  return text.empty() ? 0 : static_cast<std::uint32_t>(std::stoul(text));
}

}  // namespace

dds::participant_options ros_flags::participant_options() const {
  if (ros_variable("ROS_SECURITY_ENABLE") == "true") {
    throw CLI::ValidationError("ROS_SECURITY_ENABLE", "the bridge does not support SROS 2");
  }
  const dds::participant_options options{.domain = domain ? *domain : domain_of_environment(),
                                         .localhost_only = discovery.empty()
                                                               ? environment_asks_for_localhost()
                                                               : discovery == "localhost"};
  if (!ros_variable("ROS_STATIC_PEERS").empty()) {
    log_line("warning: ROS_STATIC_PEERS is ignored; list the peers in CYCLONEDDS_URI");
  }
  if (options.localhost_only && !ros_variable("CYCLONEDDS_URI").empty()) {
    log_line("warning: CYCLONEDDS_URI is ignored, because discovery is limited to localhost");
  }
  return options;
}

std::string ros_flags::topic(const std::string& name) const {
  const auto absolute = ros::resolve_topic(name, name_space);
  if (!absolute) throw CLI::ValidationError(absolute.error());
  return *absolute;
}

void add_ros_flags(CLI::App& command, ros_flags& into) {
  command
      .add_option("--namespace", into.name_space, "Prefix of ROS topics without a leading slash")
      ->type_name("NAME");
  command.add_option("--domain", into.domain, "DDS domain. Default: `ROS_DOMAIN_ID`, or 0")
      ->check(whole_number(0, dds_domain_max))
      ->type_name("N");
  const std::string otherwise =
      into.discovery.empty()
          ? "as `ROS_LOCALHOST_ONLY` or `ROS_AUTOMATIC_DISCOVERY_RANGE` says, or `subnet`"
          : "`" + into.discovery + "`";
  command
      .add_option("--discovery", into.discovery,
                  "Where to look for ROS nodes. Default: " + otherwise)
      ->check(one_word_of({"localhost", "subnet"}))
      ->type_name("WORD");
}

void add_ros(CLI::App& program) {
  auto& command =
      *program.add_subcommand("ros", "Drive a ROS 2 robot with a trained policy, or bridge topics");
  command.require_subcommand(1);
  add_ros_drive(command);
  add_ros_simulate(command);
  add_ros_topics(command);
}

void register_ros(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto&, int&) { add_ros(app); });
}

}  // namespace starling::deploy
