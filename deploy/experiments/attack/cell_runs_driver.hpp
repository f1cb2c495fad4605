#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <span>

#include "deploy/experiments/attack/cell_results.hpp"
#include "deploy/experiments/attack/grid.hpp"

namespace starling::actors {
class ledger_store;
}  // namespace starling::actors

namespace starling::deploy {

struct cell_run_settings {
  std::size_t jobs = 1;                             ///< Cells at once.
  std::function<void(const cell_result&)> on_cell;  ///< One at a time, as they finish.
  const std::atomic<bool>* interrupt = nullptr;     ///< What is running then is given up.
  /// Opens the ledger of a cell, on any thread. Empty, or null: as `privacy.ledger` says.
  std::function<std::shared_ptr<actors::ledger_store>(std::size_t cell)> open_ledger{};
};

/// Runs these cells of the grid on virtual time, each on one thread; the data set is loaded once
/// per seed at most. What a cell gives does not depend on `jobs`.
///
/// Throws: invalid_swarm where a cell cannot be for another reason than its rule; what `on_cell`
///         throws.
void run_cells(const grid& g, std::span<const std::size_t> cells,
               const cell_run_settings& settings);

}  // namespace starling::deploy
