#pragma once

#include <map>
#include <set>
#include <string>

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

namespace starling::actors {

/// The promises whose conditions a run meets.
struct run_promises {
  bool bounded_influence = false;  ///< There are at most as many adversaries as the defence allows.
  bool learns = false;             ///< The task is easy, and nothing slows learning down.
  bool one_result = false;         ///< No part of the swarm is asked to go on by itself.
  std::set<std::string> finishing_hosts{};  ///< They have enough others to finish with.
  bool remembers_terms = false;  ///< There are backup roots, and only a minority ever restarts.
  /// With a majority rule: the hosts that must finish, and when their last fault ends.
  std::map<std::string, messages::duration> back_at{};
  /// The hosts without faults, where links are timely and nobody lies.
  std::set<std::string> undisturbed_hosts{};
  bool hands_on_state = false;  ///< A host without a state can take that of the others.
  /// The hosts that save by themselves, and keep a disk with room.
  std::set<std::string> saving_hosts{};
  bool one_model = false;  ///< The hosts are to agree on a model.
};

/// The invariants that hold under conditions, or for honest hosts.
void check_promises(const run_history& history, const run_promises& promised,
                    invariant_checks& checks);

}  // namespace starling::actors
