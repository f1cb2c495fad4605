#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <vector>

#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// An announced tensor, whose chunks are written to their final place as they arrive.
class incoming_tensor {
 public:
  /// `announced` must list as many chunks as its elements need.
  explicit incoming_tensor(messages::tensor_announcement announced);
  incoming_tensor(const incoming_tensor&) = delete;
  incoming_tensor& operator=(const incoming_tensor&) = delete;
  ~incoming_tensor() = default;

  /// Writes a chunk wherever it is missing; `name` must be its hash. False: it has no such place.
  bool fill(const messages::chunk_name& name, std::span<const std::byte> bytes);
  /// Empty unless this chunk has arrived.
  [[nodiscard]] messages::shared_bytes chunk(const messages::chunk_name& name) const;
  /// Whether all chunks have arrived, and this is the tensor that the outline describes.
  [[nodiscard]] bool completes(const messages::outline& what) const;
  [[nodiscard]] const std::vector<messages::chunk_name>& names() const { return announced_.chunks; }
  /// Valid once it `completes` an outline.
  [[nodiscard]] const messages::tensor& whole() const { return whole_; }

 private:
  messages::tensor_announcement announced_;
  messages::tensor whole_;
  std::span<std::byte> bytes_;                                // of `whole_`; each is written once
  std::multimap<messages::chunk_name, std::size_t> missing_;  // to the chunk's index
  std::map<messages::chunk_name, std::size_t> arrived_;
};

}  // namespace starling::actors
