#pragma once

#include <memory>
#include <optional>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/workloads/search/search_environment.hpp"

namespace starling::actors {

/// A node of a shared search. It holds the points of one order until they have their results or
/// reach their time limit, and repeats its status until the coordinator sends the next order.
class search_particle final : public program_member {
 public:
  struct identity {
    messages::node_id node;
    std::uint64_t start = 0;  ///< See `particle_status`.
    std::size_t incarnation = 0;
  };

  search_particle(identity self, std::shared_ptr<const plan> shared, search_environment& process,
                  std::unique_ptr<point_evaluator> evaluator);

  void start(messages::time_point now, effects& out) override;
  void hear(const messages::letter& what, messages::time_point now, effects& out) override;
  void wake(messages::time_point now, effects& out) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;

 private:
  void begin(const messages::evaluation_order& order, messages::time_point now);
  void follow(const messages::search_status& status, effects& out);
  /// Returns whether the order has just got its results.
  bool collect(messages::time_point now);
  void falsify();
  void send_status(messages::time_point now, effects& out);

  identity self_;
  std::shared_ptr<const plan> plan_;
  search_environment* process_;
  std::unique_ptr<point_evaluator> evaluator_;
  messages::particle_status status_;
  messages::round_number order_round_;
  std::uint64_t evaluations_reported_ = 0;

  bool is_working_ = false;
  messages::time_point began_at_;
  messages::time_point emulated_until_;
  std::optional<messages::time_point> limit_at_;
  std::optional<messages::time_point> heartbeat_at_;
  std::optional<std::vector<messages::evaluation_result>> results_;  ///< Before `emulated_until_`.
};

}  // namespace starling::actors
