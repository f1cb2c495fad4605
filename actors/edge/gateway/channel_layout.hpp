#pragma once

#include "actors/core/plan/swarm_options.hpp"
#include "actors/edge/gateway/radio_channel.hpp"
#include "transports/radio/emulated_medium.hpp"

namespace starling::actors {

inline const messages::agent_profile& profile_of(const agent_options& agent) {
  return agent.signs ? messages::embedded_alloc : messages::embedded_min;
}

/// Whether its packets need an address even with a modem of its own, since others may hear them.
bool is_on_air_with_address(const agent_options& agent);

/// The share of any hour in which the agent may be on air, and so may its gateway.
///
/// Throws: invalid_swarm where its channel lies in no sub-band.
double duty_cycle_of(const agent_options& agent, const radio_options& radio);

/// A transmission of an earlier run.
struct earlier_airtime {
  transports::radio_time airtime;
  transports::radio_time end;  ///< At most 0.
};

/// How a gateway reaches an agent. The callbacks run on threads of the runtime.
struct agent_line {
  messages::node_id board{};
  std::unique_ptr<transports::byte_pipe> pipe{};  ///< Null: an earlier line has opened its port.
  messages::agent_credentials keys{};
  messages::agent_nonce entropy{};  ///< Never the same twice.
  transports::packet_line::log_callback on_log{};
  decltype(transports::bridge::parts::on_turn) on_turn{};
  std::vector<earlier_airtime> earlier{};  ///< In the order of their ends.
};

/// All agents of one process.
struct gateway_lines {
  std::vector<agent_line> agents{};
  messages::agent_key entropy{};           ///< For the keys of broadcasts; never the same twice.
  std::vector<earlier_airtime> earlier{};  ///< Of the gateway on real LoRa.
  transports::emulated_medium::air_callback on_air{};
};

/// Real LoRa agents take turns on one channel, and emulated ones on another. Each other port is a
/// channel of its own.
///
/// Throws: invalid_swarm where two agents of one modem have the same address.
std::vector<radio_channel> lay_out_channels(const swarm_options& swarm,
                                            const optimizers::small_mlp& net, gateway_lines lines);

}  // namespace starling::actors
