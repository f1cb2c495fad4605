#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "messages/types/time.hpp"

namespace starling::actors {

/// Decides for how long tensors that move on one connection keep the default deadline from passing.
/// A round has a limited number of such bytes and each part buys little time, so no peer can hold
/// a round for ever by sending.
class transfer_progress {
 public:
  static constexpr messages::duration wait_min = std::chrono::seconds(1);
  static constexpr messages::duration wait_max = std::chrono::seconds(5);

  /// In one round, for parcels that were sized before the link became much slower.
  static constexpr messages::duration stall_max = std::chrono::minutes(5);

  struct verdict {
    messages::duration wait{};
    bool slow = false;   ///< Other hosts should wait too.
    std::string news{};  ///< For the user, every ten seconds.
  };

  struct allowance {
    std::uint64_t round_bytes = 0;
    /// Rounds can close faster than a link carries their tensors, so this much of what they have
    /// left unused carries over.
    std::uint64_t backlog_bytes = 0;
  };

  /// `bytes` of a tensor have arrived, here or there. `round` counts the rounds that have closed.
  verdict note(std::uint64_t bytes, std::uint64_t round, allowance limit, messages::time_point now);

  /// A parcel is under way, and nothing has arrived. Returns whether to `note` it as progress.
  bool excuses_stall(messages::time_point now);

 private:
  std::optional<std::uint64_t> round_;
  std::uint64_t bytes_ = 0;
  std::uint64_t carried_over_ = 0;
  messages::duration stalled_{};
  messages::time_point began_;
  messages::time_point last_;
  messages::time_point reported_;
};

}  // namespace starling::actors
