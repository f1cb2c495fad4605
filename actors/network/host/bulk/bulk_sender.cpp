#include "actors/network/host/bulk/bulk_sender.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <utility>

#include "actors/network/host/bulk/bulk_tensor.hpp"

namespace starling::actors {

std::vector<messages::dispatch> bulk_sender::cut(messages::letter what) {
  std::vector<messages::dispatch> out;
  auto* const large = tensor_of(what.what);
  if (large == nullptr || large->bytes().size() < (packer_.active() ? packed_min : bulk_min)) {
    out.emplace_back(std::move(what));
    return out;
  }
  const auto content = std::exchange(*large, {});
  const auto& known = remember(stream_of(what), content, out);
  out.emplace_back(messages::outline{std::move(what),
                                     content.precision() == messages::precision::float64,
                                     content.size(), known.packed.bytes.size(), known.names});
  return out;
}

/// Whether the bytes of an earlier tensor can stand for this one. Where a stream goes by
/// differences, those of another stream or from before its last tensor would mislead the receiver.
bool bulk_sender::repeats(const sent& before, const tensor_stream& stream,
                          const messages::tensor& what) const {
  if (!before.what.same_storage(what)) return false;
  if (before.packed.bytes.empty()) return true;
  if (stream.exact && !before.stream.exact) return false;
  return packer_.knows(stream) ? before.stream == stream && packer_.latest(stream, what)
                               : !before.packed.based;
}

/// Shares the tensor's memory where it was not compressed.
messages::shared_bytes bulk_sender::sent::chunk(std::size_t i) const {
  const auto piece = chunk_of(bytes(), i);
  if (!packed.bytes.empty()) return messages::shared_bytes(piece);
  return {what, i * messages::chunk_max, piece.size()};
}

/// Tells what is new of it, once however many letters carry it.
const bulk_sender::sent& bulk_sender::remember(const tensor_stream& stream,
                                               const messages::tensor& what,
                                               std::vector<messages::dispatch>& out) {
  const auto before = std::find_if(recent_.rbegin(), recent_.rend(),
                                   [&](const sent& one) { return repeats(one, stream, what); });
  if (before != recent_.rend()) {
    spared_ += before->names.size();
    std::rotate(std::prev(before.base()), before.base(), recent_.end());
    return recent_.back();
  }
  sent now{what, stream, packer_.pack(stream, what), {}};
  now.names = now.packed.bytes.empty() ? chunk_names(what) : names_of(now.bytes());
  bytes_saved_ += what.bytes().size() - now.bytes().size();
  add_new_chunks(now, out);
  // The receiver keeps equal tensors once.
  const auto equal = std::ranges::find(recent_, now.names, &sent::names);
  if (equal != recent_.end()) forget(equal);
  bytes_ += what.bytes().size();
  recent_.push_back(std::move(now));
  while (recent_.size() > 1 && limits_.exceeded_by(recent_.size(), bytes_)) forget(recent_.begin());
  return recent_.back();
}

void bulk_sender::add_new_chunks(const sent& now, std::vector<messages::dispatch>& out) {
  const auto is_new = [this](const messages::chunk_name& name) { return !had_.contains(name); };
  if (now.packed.bytes.empty() && now.names.size() > 1 && std::ranges::any_of(now.names, is_new)) {
    out.emplace_back(messages::tensor_announcement{
        now.what.precision() == messages::precision::float64, now.what.size(), now.names});
  }
  for (std::size_t i = 0; i < now.names.size(); ++i) {
    if (had_[now.names[i]]++ == 0 && !ahead_.contains(now.names[i])) {
      out.emplace_back(messages::chunk{now.chunk(i)});
    } else {
      ++spared_;
    }
  }
  if (now.names.size() > 1) ahead_.clear();
}

void bulk_sender::forget(const std::deque<sent>::iterator& which) {
  for (const auto& name : which->names) {
    const auto at = had_.find(name);
    if (--at->second == 0) had_.erase(at);
  }
  bytes_ -= which->what.bytes().size();
  recent_.erase(which);
}

std::vector<messages::dispatch> bulk_sender::answer(const messages::chunk_request& wanted) {
  std::vector<messages::dispatch> out;
  if (wanted.chunks.empty()) forget_bases();
  const auto first = std::span(wanted.chunks).first(std::min(wanted.chunks.size(), request_max));
  std::set<messages::chunk_name> names(first.begin(), first.end());
  for (const auto& one : recent_) {
    for (std::size_t i = 0; i < one.names.size(); ++i) {
      if (names.erase(one.names[i]) > 0) out.emplace_back(messages::chunk{one.chunk(i)});
    }
  }
  return out;
}

bool bulk_sender::send_ahead(const messages::tensor& chunk) {
  const auto name = chunk_names(chunk).at(0);
  return !had_.contains(name) && ahead_.insert(name).second;
}

}  // namespace starling::actors
