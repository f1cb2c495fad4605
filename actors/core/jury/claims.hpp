#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "aggregation/options.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "optimizers/claim_check.hpp"
#include "optimizers/objective.hpp"

namespace starling::actors {

/// Looks whether points are worth what peers claim, by evaluating them again.
///
/// Of the claims that are better than one's own each is looked into, from the best on, until one
/// holds: what is followed is true, whatever the others say. Of all others a share is drawn from
/// the seed. What was found true is not looked into again while the same tensor is told.
/// A claim holds within the noise that is measured here.
class claims {
 public:
  /// `is_trusted`: whose claims are not looked into; empty: all are.
  claims(std::shared_ptr<const optimizers::objective> what, const verify_options& how,
         std::function<bool(messages::node_id)> is_trusted = {})
      : what_(std::move(what)), how_(how), is_trusted_(std::move(is_trusted)) {}

  /// Takes out of `heard` (ascending by sender) whose claim does not hold, and returns them:
  /// `measured` is what the point is worth, `limit` what was claimed. What `self` says is believed.
  std::vector<refused_proposal> sift(std::vector<messages::contribution>& heard,
                                     messages::node_id self, std::uint64_t seed);
  /// Evaluations so far.
  [[nodiscard]] std::uint64_t evaluations() const { return evaluations_; }

 private:
  /// None where the claim holds.
  std::optional<refused_proposal> refute(const messages::contribution& c);

  std::shared_ptr<const optimizers::objective> what_;
  verify_options how_;
  std::function<bool(messages::node_id)> is_trusted_;
  optimizers::measured_noise noise_;
  messages::tensor true_point_;
  double true_value_ = 0;
  std::uint64_t evaluations_ = 0;
};

}  // namespace starling::actors
