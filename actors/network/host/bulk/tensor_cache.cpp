#include "actors/network/host/bulk/tensor_cache.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/network/host/bulk/bulk_tensor.hpp"

namespace starling::actors {

void tensor_cache::make_room(std::size_t bytes) {
  while (!entries_.empty() && limits_.exceeded_by(entries_.size() + 1, bytes_ + bytes)) {
    bytes_ -= entries_.front().whole.bytes().size();
    entries_.pop_front();
  }
}

void tensor_cache::add(entry arrived) {
  make_room(arrived.whole.bytes().size());
  bytes_ += arrived.whole.bytes().size();
  entries_.push_back(std::move(arrived));
}

std::optional<messages::tensor> tensor_cache::find(const messages::outline& what) {
  const auto found = std::ranges::find_if(entries_, [&what](const entry& one) {
    return one.names == what.chunks && one.whole.size() == what.elements &&
           one.whole.precision() == precision_of(what.wide) && one.packed.size() == what.packed;
  });
  if (found == entries_.end()) return std::nullopt;
  std::rotate(found, std::next(found), entries_.end());
  return entries_.back().whole;
}

messages::shared_bytes tensor_cache::chunk(const messages::chunk_name& name) const {
  for (const auto& one : entries_) {
    const auto found = std::ranges::find(one.names, name);
    if (found == one.names.end() || !one.exact) continue;
    const auto index = static_cast<std::size_t>(found - one.names.begin());
    return chunk_of(one.packed.empty() ? view_of(one.whole) : one.packed, index);
  }
  return {};
}

}  // namespace starling::actors
