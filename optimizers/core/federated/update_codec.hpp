#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "messages/compression/chain.hpp"
#include "optimizers/core/federated/fragments.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {

/// Wraps bytes in a float64 tensor: their number, then the bytes, padded with zeros.
messages::tensor tensor_of_bytes(std::span<const std::byte> bytes);
/// The inverse, as a view into `packed`; none for any other tensor.
std::optional<std::span<const std::byte>> bytes_in_tensor(const messages::tensor& packed);

/// A proposal as the compressed difference to the model that it started from. It travels as a
/// float64 tensor, which no model is: the number of bytes, then the bytes
/// (docs/protocols/compression.md).
class update_codec {
 public:
  /// `chain`: without `delta`. `seed`: the swarm's.
  update_codec(messages::compression_chain chain, std::uint64_t seed);

  /// These positions of the model, in ascending order, travel without loss.
  void keep_exact(std::vector<std::size_t> positions, fragments parts);

  /// Shapes: both d. What cannot be compressed, such as a NaN, goes as it is.
  [[nodiscard]] messages::tensor pack(const messages::tensor& proposed,
                                      const messages::tensor& base, messages::node_id sender,
                                      messages::round_number round) const;
  /// The proposal; `told` itself where that is no packed update of `base`'s size.
  [[nodiscard]] static messages::tensor unpack(const messages::tensor& told,
                                               const messages::tensor& base);

 private:
  messages::compression_chain chain_;
  std::uint64_t seed_;
  std::shared_ptr<const std::vector<std::size_t>> exact_;
  fragments parts_;
};

/// Adds to each proposal what `codec` has left out of those before. The proposal carries its
/// packed form, so that the sender need not pack it again.
///
/// Memory: d floats, once it has worked.
/// Paper:  Karimireddy et al., "Error feedback fixes SignSGD", ICML 2019.
std::unique_ptr<strategy> with_error_feedback(std::unique_ptr<strategy> inner,
                                              const update_codec& codec, fragments parts,
                                              messages::node_id self);

}  // namespace starling::optimizers
