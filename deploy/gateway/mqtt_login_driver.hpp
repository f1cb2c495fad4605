#pragma once

#include <functional>
#include <span>

#include "actors/core/plan/radio_options.hpp"

namespace starling::deploy {

/// Checks `radio.mqtt` against the agents of this process, and returns the broker's password. It is
/// empty if there is none, or if none of them uses MQTT.
///
/// Throws: invalid_swarm.
std::string prepare_mqtt_login(const radio_options& radio,
                               std::span<const agent_options> local_agents,
                               const std::function<void(const std::string&)>& warn);

}  // namespace starling::deploy
