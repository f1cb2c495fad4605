#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "optimizers/population.hpp"

namespace starling::actors {

/// The program's own objective, for islands: an exception is a failed point and no crash of its
/// node, and the latest best values are remembered. Thread-safe.
class guarded_objective final : public optimizers::objective, public optimizers::remembering {
 public:
  struct tally {
    std::uint64_t failed = 0;
    bool has_succeeded = false;
    std::string first_error{};
  };

  explicit guarded_objective(std::shared_ptr<const optimizers::objective> what)
      : what_(std::move(what)) {}

  [[nodiscard]] std::string_view name() const override { return what_->name(); }
  [[nodiscard]] const optimizers::search_space& space() const override { return what_->space(); }
  [[nodiscard]] std::optional<double> minimum() const override { return what_->minimum(); }
  /// NaN where the call throws.
  [[nodiscard]] double evaluate(std::span<const double> point) const override;
  void evaluate_all(std::span<const double> points, std::span<double> values) const override;
  [[nodiscard]] std::optional<double> known_value(std::span<const double> point) const override;

  [[nodiscard]] tally failures() const;

 private:
  void note_value(std::span<const double> point, double value) const;
  void note_failure() const;

  std::shared_ptr<const optimizers::objective> what_;
  mutable std::atomic<double> least_ = optimizers::worst_value;
  mutable std::atomic<bool> has_succeeded_ = false;
  mutable std::mutex mutex_;
  mutable tally failures_;
  mutable std::deque<std::pair<std::vector<double>, double>> records_;
};

}  // namespace starling::actors
