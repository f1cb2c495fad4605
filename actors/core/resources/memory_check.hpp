#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/resources/memory_estimate.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

/// A process that is expected to need more memory than it can get.
struct memory_problem {
  bool certain = false;  ///< Even the lower bound does not fit.
  std::string key;       ///< The setting that matters most.
  std::string text;      ///< The amounts, their largest parts, and what would help.
};

/// None where the estimated peak fits. `available` was measured with the program and the data in
/// memory, and nothing else of the run.
std::optional<memory_problem> check_fit(const swarm_options& options, const memory_estimate& needed,
                                        const optimizers::available_memory& available);

/// Compares the process of one run with the memory that is available to it.
class memory_guard {
 public:
  /// `host`: the name of this process in `hosts.list`; empty: it runs all members.
  explicit memory_guard(std::string host = {}) : host_(std::move(host)) {}

  /// To be called when the data are loaded and no parameters exist yet.
  ///
  /// Throws: invalid_swarm if the run cannot fit, with any number of threads.
  void require_fit(const plan& run, const workload& sizes, std::size_t threads);

  /// After `require_fit`. Throws: invalid_swarm if the run cannot fit into that device's memory.
  void require_fit_on(const optimizers::compute_device& device, const plan& run) const;

  /// To be called just before the first round. Empty unless the estimated peak does not fit. If
  /// `require_fit` was not called, the members bring their own model, which is not counted.
  [[nodiscard]] std::string warning(const plan& run, std::size_t threads) const;

 private:
  /// None for a host that is not listed, which is reported when it joins.
  [[nodiscard]] std::optional<process_choice> process_in(const plan& run,
                                                         std::size_t threads) const;
  [[nodiscard]] std::optional<memory_problem> check(const plan& run, std::size_t threads) const;

  std::string host_;
  std::optional<workload> sizes_;
  optimizers::available_memory available_;  ///< When `sizes_` was set.
};

}  // namespace starling::actors
