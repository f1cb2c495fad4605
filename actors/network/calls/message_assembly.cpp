#include "actors/network/calls/message_assembly.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

namespace {

std::size_t size_limit(messages::call_kind kind) {
  using enum messages::call_kind;
  const bool large = kind == request || kind == reply || kind == start_payload;
  return large ? payload_max : control_payload_max;
}

}  // namespace

message_assembly::status message_assembly::add(const messages::call_segment& segment,
                                               const segment_filter& expected) {
  const bool first = missing_ == 0;
  if (first) {
    header_ = {segment.kind, segment.id, segment.node};
    size_ = missing_ = segment.size;
  }
  const bool continues = segment.kind == header_.kind && segment.id == header_.id &&
                         segment.node == header_.node && segment.size == size_;
  const auto length = segment.bytes.size();
  if (!continues || size_ > size_limit(segment.kind) || (length == 0 && size_ > 0) ||
      length > std::min<std::uint64_t>(missing_, messages::call_segment_max)) {
    return status::malformed;
  }
  missing_ -= length;
  if (first) skipping_ = !expected(segment);
  if (skipping_) return first ? status::unexpected : status::incomplete;
  append(segment.bytes.bytes());
  return missing_ == 0 ? status::complete : status::incomplete;
}

void message_assembly::append(std::span<const std::byte> bytes) {
  const auto needed = bytes_.size() + bytes.size();
  if (needed > bytes_.capacity()) bytes_.reserve(std::min<std::uint64_t>(size_, 2 * needed));
  bytes_.insert(bytes_.end(), bytes.begin(), bytes.end());
}

call_message message_assembly::take() {
  auto whole = header_;
  whole.content = payload::of(std::exchange(bytes_, {}));
  return whole;
}

}  // namespace starling::actors
