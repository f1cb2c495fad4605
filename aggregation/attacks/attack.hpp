#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"
#include "messages/vocabulary/contribution.hpp"

namespace starling::aggregation {

/// What an adversary knows when it forges its proposal of one round.
struct knowledge {
  messages::tensor honest;  ///< Shape: d; what the node would have proposed.
  messages::tensor base;    ///< Shape: d; the model it started from; empty: zero.
  messages::node_id self{};
  messages::round_number round{};
  std::uint64_t seed = 0;            ///< This node's substream for this round.
  std::uint64_t collusion_seed = 0;  ///< The same for all adversaries of this round.
  std::size_t adversaries = 1;       ///< How many lie, this one included.
  std::size_t colluder = 0;          ///< Which of them this one is, from 0 on.
  std::size_t nodes = 1;             ///< n, liars included.
  /// The honest proposals of this round, by sender; only for attacks that eavesdrop. Empty where
  /// nothing could be overheard: then `honest` stands for them all.
  std::span<const messages::contribution> overheard{};
  /// What the rule in use would make of these proposals (sorted by sender); none where it refuses.
  /// Only for attacks that eavesdrop.
  std::function<std::optional<messages::tensor>(std::span<const messages::contribution>)> defence{};
};

/// What an adversary tells instead of the truth. Pure: the same arguments give the same bits.
class attack {
 public:
  virtual ~attack() = default;
  [[nodiscard]] virtual std::string_view name() const = 0;

  /// Whether it has no effect where all honest updates are equal.
  [[nodiscard]] virtual bool needs_spread() const { return eavesdrops(); }
  /// Whether it needs to know the honest proposals of the round before it speaks.
  [[nodiscard]] virtual bool eavesdrops() const { return false; }
  /// Whether those who overheard the same, from the same base, forge the same: then it is asked
  /// once for all of them.
  [[nodiscard]] virtual bool forges_alike() const { return false; }
  /// The forged score, of an honest one.
  [[nodiscard]] virtual double claim(double honest) const { return honest; }
  /// Whether it never looks into the parameters, so that they may be float64.
  [[nodiscard]] virtual bool spares_parameters() const { return false; }
  /// The forged proposal (d); none: it says nothing this round.
  [[nodiscard]] virtual std::optional<messages::tensor> forge(const knowledge& known) const = 0;
  /// What it goes on as, once this was known of a round; null: as it is. Only of attacks that
  /// eavesdrop, once a round for all who lie.
  [[nodiscard]] virtual std::shared_ptr<const attack> after(const knowledge& /*known*/) const {
    return nullptr;
  }
  /// All that `after` has made of it, for a checkpoint; the more it has learned, the greater.
  /// Empty: it learns nothing.
  [[nodiscard]] virtual std::vector<double> memory() const { return {}; }
  /// What it was when it had this memory; null: that is not one of its own.
  [[nodiscard]] virtual std::shared_ptr<const attack> recall(
      std::span<const double> /*memory*/) const {
    return nullptr;
  }
};

}  // namespace starling::aggregation
