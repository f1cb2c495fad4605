#include "actors/network/host/bulk/incoming_tensor.hpp"

#include <cstring>
#include <utility>

#include "actors/network/host/bulk/bulk_tensor.hpp"

namespace starling::actors {

incoming_tensor::incoming_tensor(messages::tensor_announcement announced)
    : announced_(std::move(announced)),
      whole_(messages::tensor::uninitialised(announced_.elements, precision_of(announced_.wide))),
      bytes_(writable_bytes(whole_)) {
  for (std::size_t i = 0; i < names().size(); ++i) missing_.emplace(names()[i], i);
}

bool incoming_tensor::fill(const messages::chunk_name& name, std::span<const std::byte> bytes) {
  bool placed = false;
  for (auto [place, end] = missing_.equal_range(name); place != end;) {
    const auto index = place->second;
    if (chunk_of(bytes_, index).size() != bytes.size()) {
      ++place;
      continue;
    }
    std::memcpy(&bytes_[index * messages::chunk_max], bytes.data(), bytes.size());
    arrived_.emplace(name, index);
    place = missing_.erase(place);
    placed = true;
  }
  return placed;
}

messages::shared_bytes incoming_tensor::chunk(const messages::chunk_name& name) const {
  const auto found = arrived_.find(name);
  if (found == arrived_.end()) return {};
  return chunk_of(view_of(whole_), found->second);
}

bool incoming_tensor::completes(const messages::outline& what) const {
  return missing_.empty() && what.packed == 0 && what.wide == announced_.wide &&
         what.elements == announced_.elements && what.chunks == names();
}

}  // namespace starling::actors
