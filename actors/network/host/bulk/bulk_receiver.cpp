#include "actors/network/host/bulk/bulk_receiver.hpp"

#include <algorithm>
#include <cstring>
#include <set>
#include <utility>

#include "actors/network/host/bulk/bulk_tensor.hpp"

namespace starling::actors {

bulk_receiver::outcome bulk_receiver::expect(messages::tensor_announcement next) {
  outcome out;
  out.refused = refuse(next.wide, next.elements, 0, next.chunks.size());
  if (out.refused) return out;
  if (incoming_) keep_loose(incoming_->names());
  incoming_.reset();
  // The sender leaves out the chunks that are here now, even if this tensor evicts them.
  std::vector<std::pair<messages::chunk_name, messages::shared_bytes>> known;
  for (const auto& name : next.chunks) {
    if (auto bytes = find(name); !bytes.empty()) known.emplace_back(name, std::move(bytes));
  }
  cache_.make_room(next.elements * width_of(next.wide));
  incoming_ = std::make_unique<incoming_tensor>(std::move(next));
  for (auto& [name, bytes] : known) {
    if (incoming_->fill(name, std::exchange(bytes, {}).bytes()) && waiting_.empty())
      loose_.erase(name);
  }
  return out;
}

bulk_receiver::outcome bulk_receiver::take(messages::chunk piece) {
  outcome out;
  if (piece.bytes.empty() || piece.bytes.size() > messages::chunk_max) {
    out.refused = bulk_refusal::bad_chunk;
    return out;
  }
  const auto name = name_of(piece.bytes.bytes());
  const bool placed = incoming_ && incoming_->fill(name, piece.bytes.bytes());
  if (!placed) loose_.put(name, std::move(piece.bytes));
  complete_waiting(out);
  return out;
}

bulk_receiver::outcome bulk_receiver::take(messages::outline what) {
  outcome out;
  const auto* tensor = tensor_of(what.what.what);
  out.refused = tensor == nullptr || !tensor->empty()
                    ? bulk_refusal::bad_outline
                    : refuse(what.wide, what.elements, what.packed, what.chunks.size());
  if (out.refused) return out;
  out.missing.chunks = missing_of(what);
  if (out.missing.chunks.empty()) {
    complete(std::move(what), out);
    return out;
  }
  keep_loose(what.chunks);
  waiting_.push_back(std::move(what));
  if (waiting_.size() > outlines_max) {
    waiting_.pop_front();
    out.refused = bulk_refusal::outline_dropped;
  }
  return out;
}

messages::chunk_request bulk_receiver::missing() const {
  messages::chunk_request all;
  std::set<messages::chunk_name> listed;
  for (const auto& what : waiting_) {
    for (const auto& name : missing_of(what)) {
      if (listed.insert(name).second) all.chunks.push_back(name);
    }
  }
  return all;
}

std::optional<bulk_refusal> bulk_receiver::refuse(bool wide, std::uint64_t elements,
                                                  std::uint64_t packed, std::size_t chunks) const {
  if (elements == 0) return bulk_refusal::bad_outline;
  if (elements > bytes_max_ / width_of(wide)) return bulk_refusal::outline_too_large;
  const std::size_t plain = elements * width_of(wide);
  if (packed > plain || chunks != chunks_of(packed > 0 ? packed : plain)) {
    return bulk_refusal::bad_outline;
  }
  return std::nullopt;
}

messages::shared_bytes bulk_receiver::find(const messages::chunk_name& name) const {
  auto bytes = loose_.peek(name);
  if (bytes.empty() && incoming_) bytes = incoming_->chunk(name);
  return bytes.empty() ? cache_.chunk(name) : bytes;
}

std::vector<messages::chunk_name> bulk_receiver::missing_of(const messages::outline& what) const {
  std::vector<messages::chunk_name> missing;
  for (const auto& name : what.chunks) {
    if (find(name).empty()) missing.push_back(name);
  }
  return missing;
}

/// Keeps chunks beyond the life of the tensors that have them. They are copied, because a view
/// would keep more alive than it counts for.
void bulk_receiver::keep_loose(std::span<const messages::chunk_name> names) {
  for (const auto& name : names) {
    if (loose_.find(name) != nullptr) continue;
    const auto bytes = find(name);
    if (!bytes.empty()) loose_.put(name, messages::shared_bytes(bytes.bytes()));
  }
}

void bulk_receiver::release_loose(std::span<const messages::chunk_name> names) {
  std::set<messages::chunk_name> needed;
  for (const auto& what : waiting_) needed.insert(what.chunks.begin(), what.chunks.end());
  for (const auto& name : names) {
    if (!needed.contains(name)) loose_.erase(name);
  }
}

void bulk_receiver::complete_waiting(outcome& out) {
  const auto here = [this](const messages::chunk_name& name) { return !find(name).empty(); };
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    if (std::ranges::all_of(at->chunks, here)) {
      auto ready = std::move(*at);
      at = waiting_.erase(at);
      complete(std::move(ready), out);
    } else {
      ++at;
    }
  }
}

void bulk_receiver::complete(messages::outline what, outcome& out) {
  auto whole = cache_.find(what);
  if (!whole) {
    auto made = assemble(what);
    if (!made) {
      out.refused = made.error();
      return;
    }
    whole = made->whole;
    if (made->exact && what.packed == 0) assume_names(*whole, what.chunks);
    cache_.add(*std::move(made));
  }
  if (incoming_ && incoming_->completes(what)) incoming_.reset();
  release_loose(what.chunks);
  *tensor_of(what.what.what) = *std::move(whole);
  out.letters.push_back(std::move(what.what));
}

messages::result<tensor_cache::entry, bulk_refusal> bulk_receiver::assemble(
    const messages::outline& what) {
  if (what.packed > 0) return unpack(what);
  if (incoming_ && incoming_->completes(what)) {
    return tensor_cache::entry{what.chunks, incoming_->whole()};
  }
  return put_together(what);
}

tensor_cache::entry bulk_receiver::put_together(const messages::outline& what) {
  const auto first = find(what.chunks.front());
  if (first.size() == what.elements * width_of(what.wide)) {
    return {what.chunks, first.numbers(precision_of(what.wide))};
  }
  auto whole = messages::tensor::uninitialised(what.elements, precision_of(what.wide));
  const bool exact = copy_chunks(what, writable_bytes(whole));
  return {what.chunks, std::move(whole), {}, exact};
}

messages::result<tensor_cache::entry, bulk_refusal> bulk_receiver::unpack(
    const messages::outline& what) {
  auto packed = messages::shared_bytes::uninitialised(what.packed);
  const bool exact = copy_chunks(what, packed.mutate());
  auto whole = unpacker_.unpack(stream_of(what.what), packed.bytes(), what.elements,
                                precision_of(what.wide));
  if (whole) return tensor_cache::entry{what.chunks, *std::move(whole), std::move(packed), exact};
  return messages::failure{whole.error() == messages::compression_refusal::wrong_base
                               ? bulk_refusal::base_missing
                               : bulk_refusal::bad_packing};
}

/// Returns whether each chunk has the length of its place. One that is shorter leaves zeros, and
/// one that is longer is cut: whoever named it so signed for it.
bool bulk_receiver::copy_chunks(const messages::outline& what, std::span<std::byte> rest) const {
  bool exact = true;
  for (const auto& name : what.chunks) {
    const auto piece = find(name);
    const auto place = rest.first(std::min(rest.size(), messages::chunk_max));
    const auto fits = std::min(place.size(), piece.size());
    std::memcpy(place.data(), piece.bytes().data(), fits);
    std::memset(place.data() + fits, 0, place.size() - fits);
    exact = exact && piece.size() == place.size();
    rest = rest.subspan(place.size());
  }
  return exact;
}

}  // namespace starling::actors
