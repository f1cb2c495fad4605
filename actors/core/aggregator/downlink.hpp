#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "messages/compression/chain.hpp"
#include "optimizers/core/federated/fragments.hpp"
#include "optimizers/core/federated/model_changes.hpp"

namespace starling::actors {

/// Sends an aggregator's model to its children as compressed changes.
///
/// The root moves its own model by the compressed change too, and adds what was left out to the
/// next one. So every member has the same bits, whether it gets one change, several or the whole
/// model. The model that a child holds is a guess: the last one that was sent to it before its
/// last update. A child that cannot use the changes says what it holds, which corrects the guess.
///
/// Memory: recent changes, at most the size of one model; at the root one more model, the residual.
/// Paper:  Tang et al., "DoubleSqueeze: parallel stochastic gradient descent with double-pass
///         error-compensated compression", ICML 2019.
class downlink {
 public:
  struct options {
    messages::compression_chain chain;  ///< Without `delta`.
    optimizers::fragments parts;
    std::size_t children = 0;
    std::uint64_t seed = 0;  ///< The swarm's.
    std::span<const std::size_t>
        exact{};  ///< Positions that follow in a change of their own, without loss.
  };
  /// All children start from `initial`.
  downlink(const options& how, const messages::tensor& initial);

  /// At the root: returns the model after `round`, which is `present` moved towards `wanted`. It is
  /// `wanted` itself if the change cannot be compressed.
  ///
  /// Shapes: both d; they differ only in the round's fragment.
  [[nodiscard]] messages::tensor advance(const messages::tensor& present, messages::tensor wanted,
                                         messages::round_number round);
  /// Below the root: the parent's changes have led to the present model.
  void append(const optimizers::model_changes& changes);
  /// The present model is `model`, and no known change leads to it.
  void replace(const messages::tensor& model);

  /// Returns the packed changes that the child lacks; none if it needs the whole model.
  [[nodiscard]] std::optional<messages::tensor> changes_for(std::size_t child);
  /// The child has sent an update, so it has the model that it was last sent.
  void confirm(std::size_t child) { held_.at(child) = sent_.at(child); }
  /// The child has said that it holds this model.
  void correct(std::size_t child, const optimizers::model_digest& held);

  /// What a checkpoint holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.residual_, self.oldest_, self.log_, self.version_, self.held_, self.sent_);
  }

 private:
  /// Of a child whose model is not known.
  static constexpr std::uint64_t no_version = 0;

  [[nodiscard]] std::optional<messages::tensor> compress(const messages::tensor& change,
                                                         const messages::tensor& present,
                                                         messages::round_number round,
                                                         const messages::compression_chain& chain);
  void record(optimizers::model_change change);
  /// The digest of the model before `log_[index]`; of the present one for `log_.size()`.
  [[nodiscard]] const optimizers::model_digest& digest_before(std::size_t index) const;

  options how_;
  messages::tensor residual_;  ///< Shape: d; empty stands for zeros.
  optimizers::model_digest oldest_;
  std::deque<optimizers::model_change> log_;  ///< From `oldest_` to the present model.
  std::uint64_t version_ = 1;                 ///< Of the present model; each change adds one.
  std::vector<std::uint64_t> held_;           ///< The version that each child is known to have.
  std::vector<std::uint64_t> sent_;           ///< The version that it was last sent.
  /// By the number of changes in it: children that lack the same ones share one tensor.
  std::map<std::size_t, messages::tensor> packed_;
};

}  // namespace starling::actors
