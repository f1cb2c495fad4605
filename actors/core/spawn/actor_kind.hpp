#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace starling::actors {

/// What an actor is to the metrics and the health check. See docs/architecture.md for the tree.
enum class actor_kind : unsigned char {
  node,
  aggregator,
  program_part,
  link,
  monitor,
  supervisor,
  conspiracy,
  swarm,
  trainer_link,
  courier,
  reception,
  connector,
  channel,
  muster,
  notice,
  membership,
  endpoint,
  handler,
  peer,
  peer_probe,
  peer_events,
  memory_link,
  dispatcher,
  verifier,
  worker,
  sandbox,
  agent,
  hub,
  site,
  site_worker,
  coordinator,
  particle,
  radio_link,
  device,
};
inline constexpr std::size_t actor_kinds = static_cast<std::size_t>(actor_kind::device) + 1;

struct actor_traits {
  actor_kind kind;
  std::string_view name;
  bool is_probed = false;  ///< The health check asks it.
  /// It runs the application's code: a step may take any time, and its exception stays as it is.
  bool runs_user_code = false;
  bool is_exposed = false;  ///< Other processes can send it any message of CAF.
};

const actor_traits& traits_of(actor_kind kind);
std::optional<actor_kind> actor_kind_named(std::string_view name);
/// "node, aggregator, …"
std::string actor_kind_names();

}  // namespace starling::actors
