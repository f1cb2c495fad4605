#include "actors/core/spawn/health_driver.hpp"

#include <future>
#include <vector>

#include <caf/abstract_actor.hpp>

#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/spawn/owner_driver.hpp"

namespace starling::actors {

namespace {

struct open_probe {
  std::shared_ptr<actor_owner> owner;
  actor_kind kind;
  std::future<void> answered;  ///< Ready when the message, and its promise, are gone.
};

bool is_user_code_running() {
  for (std::size_t i = 0; i < actor_kinds; ++i) {
    const auto kind = static_cast<actor_kind>(i);
    if (traits_of(kind).runs_user_code && figures_of(kind).in_handler > 0) return true;
  }
  return false;
}

}  // namespace

std::string health_problem(std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  std::vector<open_probe> probes;
  for (const auto& owner : actor_owner::all_probed()) {
    // A failed run ends by itself, and a server that has started it goes on.
    if (owner->options().escalates == escalation::end_process && owner->has_failed())
      return owner->options().name + std::string(" has failed");
    for (const auto& [actor, kind] : owner->probed_actors()) {
      auto promise = std::make_shared<std::promise<void>>();
      probes.push_back({owner, kind, promise->get_future()});
      actor->enqueue(make_probe(std::move(promise)), nullptr);
    }
  }
  bool has_computed = is_user_code_running();
  for (const auto& [owner, kind, answered] : probes) {
    if (answered.wait_until(deadline) == std::future_status::ready) continue;
    has_computed = has_computed || is_user_code_running();
    if (has_computed && owner->options().escalates == escalation::fail_run) continue;
    return "the " + std::string(traits_of(kind).name) + " actor of " + owner->options().name +
           " does not answer";
  }
  return {};
}

}  // namespace starling::actors
