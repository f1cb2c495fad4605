#include "actors/core/spawn/actor_kind.hpp"

#include <algorithm>
#include <array>
#include <functional>

namespace starling::actors {

namespace {

constexpr auto all_actor_traits = std::to_array<actor_traits>({
    {.kind = actor_kind::node, .name = "node", .runs_user_code = true},
    {.kind = actor_kind::aggregator, .name = "aggregator", .runs_user_code = true},
    {.kind = actor_kind::program_part, .name = "program_part", .runs_user_code = true},
    {.kind = actor_kind::link, .name = "link", .runs_user_code = true},
    {.kind = actor_kind::monitor, .name = "monitor", .runs_user_code = true},
    {.kind = actor_kind::supervisor,
     .name = "supervisor",
     .is_probed = true,
     .runs_user_code = true},
    {.kind = actor_kind::conspiracy, .name = "conspiracy", .runs_user_code = true},
    {.kind = actor_kind::swarm, .name = "swarm"},
    {.kind = actor_kind::trainer_link, .name = "trainer_link"},
    {.kind = actor_kind::courier, .name = "courier", .is_exposed = true},
    {.kind = actor_kind::reception, .name = "reception", .is_exposed = true},
    {.kind = actor_kind::connector, .name = "connector"},
    {.kind = actor_kind::channel, .name = "channel"},
    {.kind = actor_kind::muster, .name = "muster", .is_probed = true},
    {.kind = actor_kind::notice, .name = "notice"},
    {.kind = actor_kind::membership, .name = "membership"},
    {.kind = actor_kind::endpoint, .name = "endpoint", .is_probed = true},
    {.kind = actor_kind::handler, .name = "handler", .runs_user_code = true},
    {.kind = actor_kind::peer, .name = "peer", .is_probed = true},
    {.kind = actor_kind::peer_probe, .name = "peer_probe"},
    {.kind = actor_kind::peer_events, .name = "peer_events"},
    {.kind = actor_kind::memory_link, .name = "memory_link"},
    {.kind = actor_kind::dispatcher, .name = "dispatcher", .is_probed = true},
    {.kind = actor_kind::verifier, .name = "verifier"},
    {.kind = actor_kind::worker, .name = "worker", .is_probed = true},
    {.kind = actor_kind::sandbox, .name = "sandbox"},
    {.kind = actor_kind::agent, .name = "agent", .is_probed = true},
    {.kind = actor_kind::hub, .name = "hub", .is_probed = true},
    {.kind = actor_kind::site, .name = "site", .is_probed = true},
    {.kind = actor_kind::site_worker, .name = "site_worker"},
    {.kind = actor_kind::coordinator, .name = "coordinator", .runs_user_code = true},
    {.kind = actor_kind::particle, .name = "particle", .runs_user_code = true},
    {.kind = actor_kind::radio_link, .name = "radio_link", .runs_user_code = true},
    {.kind = actor_kind::device, .name = "device"},
});
static_assert(all_actor_traits.size() == actor_kinds &&
              std::ranges::is_sorted(all_actor_traits, std::less_equal(), &actor_traits::kind));

}  // namespace

const actor_traits& traits_of(actor_kind kind) {
  return all_actor_traits[static_cast<std::size_t>(kind)];
}

std::optional<actor_kind> actor_kind_named(std::string_view name) {
  const auto* found = std::ranges::find(all_actor_traits, name, &actor_traits::name);
  return found == all_actor_traits.end() ? std::nullopt : std::optional(found->kind);
}

std::string actor_kind_names() {
  std::string names;
  for (const auto& one : all_actor_traits) names.append(names.empty() ? "" : ", ").append(one.name);
  return names;
}

}  // namespace starling::actors
