#pragma once

#include <optional>
#include <string>

#include "actors/edge/ros/topic_routes.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/ros/dds/participant_driver.hpp"

// What the subcommands of `starling ros` share. Invalid input throws CLI::ValidationError.

namespace starling::deploy {

namespace ros = actors::ros;

struct ros_flags {
  std::optional<std::uint32_t> domain{};
  std::string discovery{};  ///< Empty: as the environment says.
  std::string name_space{};

  /// The flags, completed from the environment variables of ROS 2.
  [[nodiscard]] dds::participant_options participant_options() const;
  /// The absolute name.
  [[nodiscard]] std::string topic(const std::string& name) const;
};

void add_ros_flags(CLI::App& command, ros_flags& into);

void add_ros_drive(CLI::App& parent);
void add_ros_simulate(CLI::App& parent);
void add_ros_topics(CLI::App& parent);

}  // namespace starling::deploy
