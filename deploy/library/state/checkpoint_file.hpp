#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/identity/setting_lines.hpp"
#include "actors/core/plan/plan.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// By what a checkpoint names its swarm: only the same goes on from it.
struct swarm_names {
  std::string now;
  std::string first;               ///< As version 1 did.
  actors::setting_map settings{};  ///< Behind `now`.
  bool sites_may_differ = false;   ///< Also accept a swarm that had other hosts or nodes.
  bool all_may_differ = false;
  bool may_be_adjusted = false;  ///< Also accept other values of the adjustable keys.
  /// `now` with the adjustable keys of these settings.
  std::function<std::string(const actors::setting_map&)> before_adjustments{};
};

/// What the model's inputs and classes are called, in order. Both empty: nothing is recorded.
struct data_names {
  std::vector<std::string> inputs{};
  std::vector<std::string> classes{};

  [[nodiscard]] bool empty() const { return inputs.empty() && classes.empty(); }
};

/// A sentence with the first difference; empty where there is none, or nothing is `recorded`.
std::string difference_in_names(const data_names& recorded, const data_names& now);

/// The same for reinforcement learning, whose two inputs are the environment's description and the
/// hash of the logged episodes.
std::string difference_in_experience(const data_names& recorded, const data_names& now);

/// By name: the files that make a checkpoint a model. Reading a checkpoint skips them.
using checkpoint_files = std::map<std::string, std::string>;

/// Version 3 of the format, see docs/reference/checkpoint.md: its name, a hash of all that follows,
/// a line of JSON, and the parts that the line lists, one after the other.
std::string checkpoint_bytes(const actors::checkpoint& what, std::string_view swarm,
                             const data_names& names = {}, const checkpoint_files& files = {});

/// The same bytes, piece by piece. False: `take` has returned that, or a state cannot be read.
bool stream_checkpoint(const actors::checkpoint& what, std::string_view swarm,
                       const data_names& names, const std::function<bool(std::string_view)>& take,
                       const checkpoint_files& files = {});

/// As `read_checkpoint`, but large states of the first `nodes` members stay in the file. Returns
/// nothing unless the file is of version 3, and not sealed.
std::optional<messages::result<actors::checkpoint, std::string>> read_streamed_checkpoint(
    const std::shared_ptr<optimizers::state_file>& file, std::size_t nodes,
    const swarm_names& swarm, data_names* recorded);

/// Any bytes give a checkpoint, of version 1 to 3, or one sentence that says why not: of another
/// swarm, cut, changed. Nothing is allocated for a length before its bytes are there.
/// `recorded`, unless null, gets the names that the checkpoint holds.
messages::result<actors::checkpoint, std::string> read_checkpoint(std::string_view bytes,
                                                                  const swarm_names& swarm,
                                                                  data_names* recorded = nullptr);

}  // namespace starling::deploy
