#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "actors/core/plan/residence.hpp"
#include "messages/types/strong.hpp"

namespace starling::actors {

class work_tracker;

/// For each host of a swarm: whether the members of this process wait for it, and what has become
/// of its updates. Only metrics and reports read it. Thread-safe.
class update_tally {
 public:
  using counter = std::atomic<std::uint64_t>;
  struct of_host {
    counter awaited_by{0};  ///< Members of this process.
    counter expected{0};    ///< Updates, by the members here that have closed a round.
    counter missed{0};      ///< Of those, the ones that the round closed without.
    counter rejected{0};
    counter rounds_missed{0};
    counter last_missed{0};  ///< That round.
  };
  enum class link : unsigned char { indirect, closed, idle, transferring };

  explicit update_tally(std::shared_ptr<const residence> home)
      : home_(std::move(home)), hosts_(home_->hosts()) {}

  /// Before the run. Without it, nobody calls `note_awaited`.
  void expect_scrapes(std::size_t members) { awaited_.resize(members); }
  [[nodiscard]] bool is_scraped() const { return !awaited_.empty(); }

  /// Replaces what `member` has waited for. Only that member's actor calls it.
  void note_awaited(messages::node_id member, std::span<const messages::node_id> senders);
  /// A member closes round `number`.
  void count_round(messages::round_number number, std::span<const messages::node_id> answered,
                   std::span<const messages::node_id> missing);
  void count_rejection(messages::node_id sender) { ++hosts_[home_->host_of(sender)].rejected; }

  [[nodiscard]] const std::vector<of_host>& hosts() const { return hosts_; }
  /// Whether any member here has taken a step.
  [[nodiscard]] bool has_begun() const { return has_begun_; }

  std::function<link(std::size_t host)> link_to;  ///< Set before the run.
  /// Who computes, as far as the hosts have told each other; null until the run begins.
  std::atomic<std::shared_ptr<const work_tracker>> work;

 private:
  std::shared_ptr<const residence> home_;
  std::vector<of_host> hosts_;
  std::vector<std::vector<std::size_t>> awaited_;  ///< By member: the hosts.
  std::atomic<bool> has_begun_{false};
};

}  // namespace starling::actors
