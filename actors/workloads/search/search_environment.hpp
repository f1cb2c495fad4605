#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/run_cause.hpp"
#include "messages/types/time.hpp"
#include "optimizers/search/shared/shared_search.hpp"

// What the members of a shared search need of their process.

namespace starling::actors {

/// Calls the objective for one particle, an order at a time.
class point_evaluator {
 public:
  virtual ~point_evaluator() = default;
  /// Abandons the order before, if that is still running. `limit`: 0 if there is none.
  virtual void begin(const messages::evaluation_order& order, messages::duration limit) = 0;
  /// One result for each point, once; none while it is running.
  virtual std::optional<std::vector<messages::evaluation_result>> take_results() = 0;
  virtual void abandon() = 0;
};

struct search_plan {
  optimizers::search_terms terms;
  messages::duration time_limit{};
  bool takes_batches = false;
  /// A cheap built-in function that the coordinator calls itself; else null.
  std::shared_ptr<const optimizers::objective> direct{};
};

class search_environment {
 public:
  virtual ~search_environment() = default;

  [[nodiscard]] virtual const search_plan& search() const = 0;
  [[nodiscard]] virtual optimizers::journal saved_journal() const = 0;
  /// The entries are in the journal's log when it returns.
  virtual void append(std::span<const std::shared_ptr<const optimizers::journal_entry>> added) = 0;
  /// On another host than the coordinator's.
  virtual void note(const messages::search_status& status) = 0;
  /// Tells at once; the result has the warnings that follow from the journal.
  virtual void tell(const std::string& text, run_cause cause) = 0;
};

}  // namespace starling::actors
