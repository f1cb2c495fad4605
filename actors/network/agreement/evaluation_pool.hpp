#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "actors/core/plan/host_services.hpp"

namespace starling::actors {

/// The hosts' evaluations of the rounds, each on its own held-out examples.
class evaluation_pool {
 public:
  /// Of one host; older ones are dropped.
  static constexpr std::size_t rounds_kept_max = 4096;

  using figures = result_agreement::figures;

  explicit evaluation_pool(std::size_t hosts) : by_host_(hosts) {}

  void add(std::size_t host, std::uint64_t round, const figures& measured);
  /// Whether the host has reported this round or a later one.
  [[nodiscard]] bool has_passed(std::size_t host, std::uint64_t round) const;

  /// The bounded mean over the `counted` hosts. A host without figures of this round counts with
  /// its last, so that rounds stay comparable, and is left out if it has none yet. Either makes the
  /// result stale. NaN where no host has any.
  [[nodiscard]] figures pooled(std::uint64_t round, const std::vector<bool>& counted,
                               std::size_t liars) const;

 private:
  struct host_figures {
    std::uint64_t next_round = 0;
    std::map<std::uint64_t, figures> by_round;
  };
  std::vector<host_figures> by_host_;
};

}  // namespace starling::actors
