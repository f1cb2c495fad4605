#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

/// What neighbouring data sets differ by. Epsilons of different units do not compose.
enum class ledger_unit : std::uint8_t { example, member };

[[nodiscard]] std::string_view name_of(ledger_unit unit);

inline constexpr std::size_t ledger_entries_max = 1024;

/// All that was ever released about one data set.
struct privacy_ledger {
  ledger_unit unit = ledger_unit::example;  ///< Set by the first charge.
  std::optional<privacy_budget> limit;      ///< The host's own; it limits the total of all runs.
  std::vector<gaussian_steps> entries;      ///< One for each noise and sample rate.

  bool operator==(const privacy_ledger&) const = default;
};

struct ledger_charge {
  gaussian_steps steps;
  /// The limit on the ledger's total, earlier runs included, unless the ledger has its own.
  privacy_budget budget;
  ledger_unit unit = ledger_unit::example;
  bool is_past = false;  ///< The steps have been taken already, so no limit refuses them.
};

/// The steps of both, with one entry for each noise and sample rate.
[[nodiscard]] std::vector<gaussian_steps> composed_steps(std::vector<gaussian_steps> first,
                                                         const std::vector<gaussian_steps>& second);
/// The steps of `history` that `held` lacks.
[[nodiscard]] std::vector<gaussian_steps> steps_beyond(std::vector<gaussian_steps> history,
                                                       const std::vector<gaussian_steps>& held);

struct ledger_error {
  enum class kind : std::uint8_t {
    over_budget,  ///< The charge would exceed the limit: the run stops in good order.
    invalid,      ///< An invalid value, another unit, or too many entries.
    storage,      ///< The file is damaged, or cannot be read or written.
  };
  kind cause = kind::invalid;
  std::string message;
};

/// Decides on charges. It remembers a larger history that was within the limit, so a run that
/// charges every round rarely calls the accountant.
class ledger_guard {
 public:
  /// Returns the ledger with the whole charge added, or why none of it may be.
  messages::result<privacy_ledger, ledger_error> charge(privacy_ledger ledger,
                                                        const ledger_charge& charge);

 private:
  bool is_within(const privacy_budget& limit, const std::vector<gaussian_steps>& entries,
                 const gaussian_steps& growing);

  privacy_budget approved_limit_;
  std::vector<gaussian_steps> approved_;
};

}  // namespace starling::optimizers
