#include "actors/network/host/bulk/dispatch_queue.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::actors {

std::size_t dispatch_queue::push(messages::dispatch what, bool urgent) {
  const std::size_t size = messages::encoded_size(what);
  std::size_t dropped = 0;
  while (bytes_ + size > bytes_max_ && pop()) ++dropped;
  bytes_ += size;
  const auto stays_ahead = [urgent](const entry& one) {
    return !urgent || std::holds_alternative<messages::posting>(one.what);
  };
  entries_.insert(std::find_if(entries_.rbegin(), entries_.rend(), stays_ahead).base(),
                  {std::move(what), size});
  return dropped;
}

std::optional<messages::dispatch> dispatch_queue::pop() {
  if (entries_.empty()) return std::nullopt;
  auto oldest = std::move(entries_.front());
  entries_.pop_front();
  bytes_ -= oldest.bytes;
  return std::move(oldest.what);
}

bool dispatch_queue::holds(messages::letter what) const {
  auto* const carried = tensor_of(what.what);
  if (entries_.empty() || carried == nullptr) return false;
  const auto values = std::exchange(*carried, {});
  const auto encoded = messages::encode(what);
  return encoded && std::ranges::any_of(entries_, [&](const entry& one) {
           const auto* waiting = std::get_if<messages::outline>(&one.what);
           if (waiting == nullptr || waiting->packed != 0 || waiting->what.to != what.to)
             return false;
           const auto other = messages::encode(waiting->what);
           return other && *other == *encoded && waiting->chunks == chunk_names(values);
         });
}

std::size_t dispatch_queue::clear() {
  const auto lost = entries_.size();
  entries_.clear();
  bytes_ = 0;
  return lost;
}

}  // namespace starling::actors
