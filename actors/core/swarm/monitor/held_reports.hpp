#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "actors/core/external/evaluation_batch_driver.hpp"
#include "actors/core/reports/member_report.hpp"

namespace starling::actors {

/// Reports whose model asynchronous members are still evaluating, and the later ones of the same
/// senders, which must not overtake them.
class held_reports {
 public:
  struct entry {
    member_report report;
    std::shared_ptr<evaluation_batch> figures;  ///< Null: it only waits for its turn.
  };

  /// False: the report need not wait, and is not taken.
  bool hold(const member_report& report, std::shared_ptr<evaluation_batch> figures);
  /// Those that need wait no longer, in order. A member that has lost its quorum waits for nothing.
  std::vector<entry> release(messages::time_point now);
  /// The first after `now`.
  [[nodiscard]] std::optional<messages::time_point> next_deadline(messages::time_point now) const;

 private:
  std::map<messages::node_id, std::deque<entry>> held_;
};

}  // namespace starling::actors
