#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "actors/core/reports/member_report.hpp"

namespace starling::actors {

/// A report while it waits for the monitor, as one of each node may. Most reports of a large swarm
/// have only figures and a model, and take a sixth of their size here.
class packed_report {
 public:
  explicit packed_report(member_report&& report) {
    // Names every field, so that a new one cannot be forgotten.
    auto& [member, round, what, accepted, bytes, worked, train_score, evaluated, loss, accuracy,
           model, positions, state, memory, refused, counted, held_for_liars, committed, failure,
           missing, extras, disputed, senders, replica, state_rest, totals, trained_in,
           repeats_until, is_fetched, masked, search, stand_ins, pending] = report;
    const auto are_empty = [](const auto&... parts) { return (parts.empty() && ...); };
    if (!are_empty(positions, state, memory, refused, counted, failure, missing, extras, disputed,
                   senders, trained_in) ||
        repeats_until.value > 0 || is_fetched || held_for_liars > 0 || stand_ins > 0 || committed ||
        replica || state_rest || totals || search || pending || masked != masked_update::none) {
      whole_ = std::make_unique<member_report>(std::move(report));
      return;
    }
    figures_ = {member, what,   evaluated,   round, accepted,
                bytes,  worked, train_score, loss,  accuracy};
    model_ = std::move(model);
  }

  [[nodiscard]] member_report unpack() && {
    if (whole_) return std::move(*whole_);
    member_report report;
    report.member = figures_.member;
    report.what = figures_.what;
    report.evaluated = figures_.evaluated;
    report.round = figures_.round;
    report.accepted = figures_.accepted;
    report.bytes = figures_.bytes;
    report.worked = figures_.worked;
    report.train_score = figures_.train_score;
    report.loss = figures_.loss;
    report.accuracy = figures_.accuracy;
    report.model = std::move(model_);
    return report;
  }

 private:
  struct figures {
    messages::node_id member;
    member_report::kind what;
    bool evaluated;
    messages::round_number round;
    std::uint64_t accepted;
    std::uint64_t bytes;
    std::uint64_t worked;
    double train_score;
    double loss;
    double accuracy;
  };

  figures figures_{};
  messages::tensor model_;
  std::unique_ptr<member_report> whole_;  ///< In place of the others, if it has more.
};

}  // namespace starling::actors
