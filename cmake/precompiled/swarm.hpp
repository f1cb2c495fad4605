#pragma once

// Precompiled for the quick build of actors/, deploy/ and what links them; see standard.hpp.

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/prepared.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "actors/core/reports/run_result.hpp"
#include "cmake/precompiled/standard.hpp"

namespace starling_precompiled {

inline void use_swarm_types(std::string& text) {
  use_value<starling::swarm_options>();
  use_value<starling::run_result>();
  use_value<starling::actors::plug_ins>();
  use_value<starling::actors::run_settings>();
  use_containers_of(starling::messages::node_id{});
  use_json<nlohmann::ordered_json>(text);
}

}  // namespace starling_precompiled
