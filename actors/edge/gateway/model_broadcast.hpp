#pragma once

#include <vector>

#include "messages/agent/broadcast_format.hpp"
#include "messages/agent/packed_change.hpp"
#include "messages/types/tensor.hpp"

namespace starling::actors {

/// One model as encrypted chunks, for all agents of a group that need it.
class model_broadcast {
 public:
  struct options {
    messages::agent_group group;
    std::uint32_t number;  ///< Never the same twice in a group.
    messages::change_coding coding;
    std::size_t packet_bytes_max;  ///< Without the address.
  };

  /// `base`: the model that the agents hold; empty: they differ, so the model itself is sent, in at
  /// least eight bits. Errors: none where an agent would have no room for it.
  static std::optional<model_broadcast> make(const messages::tensor& model,
                                             std::span<const messages::q20> base,
                                             const options& how);

  [[nodiscard]] std::uint32_t number() const { return number_; }
  [[nodiscard]] std::size_t chunks() const { return bytes_.size() / chunk_bytes_; }
  /// Without the group's address.
  [[nodiscard]] std::vector<std::byte> packet(std::size_t chunk) const;
  /// All chunks.
  [[nodiscard]] std::span<const std::byte> bytes() const { return bytes_; }
  /// Whether it brings an agent from `held` closer to `model`.
  [[nodiscard]] bool serves(const messages::tensor& model,
                            std::span<const messages::q20> held) const;
  /// What the agents then hold, to the bit.
  [[nodiscard]] const std::vector<messages::q20>& result() const { return result_; }

 private:
  model_broadcast() = default;

  std::uint32_t number_ = 0;
  std::size_t chunk_bytes_ = 1;
  std::vector<std::byte> bytes_;
  messages::tensor model_;
  std::vector<messages::q20> base_;
  std::vector<messages::q20> result_;
};

}  // namespace starling::actors
