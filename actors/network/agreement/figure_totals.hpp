#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/network/agreement/masked_figures.hpp"

namespace starling::actors {

/// What a host of a run with secure aggregation knows of the others' figures: their totals.
class figure_totals {
 public:
  using figures = masked_figures::figures;
  struct outcome {
    figures mean;                ///< NaN where the totals are too few.
    std::vector<bool> included;  ///< By host.
  };

  explicit figure_totals(const plan& run);

  [[nodiscard]] masked_figures::bytes public_key() const { return masks_.public_key(); }
  /// Takes a `hello`, an `evaluation` or the `figures`, also this host's own.
  void hear(std::size_t host, const agreement_message& message);
  /// Replaces the figures of an `evaluation` or of `figures` by masked ones.
  void mask(agreement_message& message, const std::vector<bool>& present,
            std::optional<std::size_t> root) const;

  /// `liars`: so many totals may be false.
  [[nodiscard]] outcome of_round(std::uint64_t round, std::size_t liars) const;
  [[nodiscard]] outcome of_result(std::size_t liars) const;

 private:
  std::size_t hosts_;
  masked_figures masks_;
  std::vector<std::map<std::uint64_t, masked_figures::bytes>> said_;  ///< By host and round.
};

}  // namespace starling::actors
