#pragma once

#include <memory>
#include <vector>

#include "actors/network/membership/host_lists.hpp"
#include "actors/simulator/scenario.hpp"

namespace starling::actors {

/// Writes the lists of a simulated swarm's hosts. Hosts are added and removed at the end only, so
/// each keeps its number.
class simulated_organiser {
 public:
  explicit simulated_organiser(swarm_options first);

  /// Writes the next list. Returns the host that is new in it, or the one that it lacks.
  std::size_t change(const host_fault& what);

  [[nodiscard]] const std::shared_ptr<const host_lists>& lists() const { return lists_; }
  /// The swarm with the latest list of `lists`.
  [[nodiscard]] const swarm_options& swarm_of(const host_lists& lists) const {
    return swarms_.at(lists.all.size() - 1);
  }

 private:
  void append(swarm_options next);

  std::vector<swarm_options> swarms_;
  std::shared_ptr<const host_lists> lists_ = std::make_shared<const host_lists>();
};

}  // namespace starling::actors
