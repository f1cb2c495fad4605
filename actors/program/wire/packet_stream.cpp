#include "actors/program/wire/packet_stream.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace starling::programs {

namespace {

// The first byte of a fragment.
constexpr std::byte more_fragments{0};
constexpr std::byte last_fragment{1};
/// What an unread item costs besides its bytes, so that empty ones are bounded too.
constexpr std::size_t unread_item_overhead = 64;

}  // namespace

void packet_stream::send(std::span<const std::byte> item) {
  do {
    const auto piece = item.first(std::min(item.size(), fragment_bytes_max));
    item = item.subspan(piece.size());
    auto fragment = messages::shared_bytes::uninitialised(piece.size() + 1);
    const auto bytes = fragment.mutate();
    bytes[0] = item.empty() ? last_fragment : more_fragments;
    std::copy(piece.begin(), piece.end(), bytes.begin() + 1);
    unacknowledged_.push_back(std::move(fragment));
  } while (!item.empty());
}

std::optional<packet_stream::fault> packet_stream::receive(const messages::program_packet& packet,
                                                           messages::time_point now) {
  if (packet.acknowledged > sent_) return fault::restarted;
  if (packet.acknowledged > acknowledged_) {
    for (; acknowledged_ < packet.acknowledged; ++acknowledged_) unacknowledged_.pop_front();
    timeouts_ = 0;
    resend_oldest_ = acknowledged_ < recover_until_;
    resend_at_.reset();
    if (acknowledged_ < sent_) resend_at_ = now + timeout_;
  }
  if (packet.sequence == 0) return std::nullopt;
  if (packet.payload.empty() || packet.payload.size() > fragment_bytes_max + 1) {
    return fault::malformed;
  }
  owes_acknowledgement_ = true;
  const bool in_window =
      packet.sequence > received_ && packet.sequence - received_ <= packet_window;
  if (!in_window || unread_bytes_ > item_bytes_max) return std::nullopt;
  early_.emplace(packet.sequence, packet.payload);
  return assemble() ? std::nullopt : std::optional(fault::malformed);
}

bool packet_stream::assemble() {
  while (const auto next = early_.extract(received_ + 1)) {
    ++received_;
    const auto bytes = next.mapped().bytes();
    if (bytes[0] > last_fragment || partial_.size() + bytes.size() - 1 > item_bytes_max) {
      return false;
    }
    partial_.insert(partial_.end(), bytes.begin() + 1, bytes.end());
    if (bytes[0] == more_fragments) continue;
    unread_bytes_ += partial_.size() + unread_item_overhead;
    items_.push_back(std::exchange(partial_, {}));
  }
  return true;
}

std::optional<std::vector<std::byte>> packet_stream::take_item() {
  if (items_.empty()) return std::nullopt;
  auto item = std::move(items_.front());
  items_.pop_front();
  unread_bytes_ -= item.size() + unread_item_overhead;
  return item;
}

std::vector<messages::program_packet> packet_stream::flush(messages::time_point now) {
  if (resend_at_ && now >= *resend_at_) {
    ++timeouts_;
    recover_until_ = sent_;
    resend_at_ = now + timeout_;
    // A large fragment may merely be slow, so it is repeated at doubling intervals.
    constexpr std::size_t small_bytes_max = 64U << 10U;
    constexpr std::int64_t interval_max = 8;
    resend_oldest_ = unacknowledged_.front().size() <= small_bytes_max ||
                     std::has_single_bit(static_cast<std::uint64_t>(timeouts_)) ||
                     timeouts_ % interval_max == 0;
  }
  std::vector<messages::program_packet> packets;
  if (std::exchange(resend_oldest_, false)) {
    packets.push_back({{}, acknowledged_ + 1, received_, unacknowledged_.front()});
    ++resent_;
  }
  const auto sendable = std::min<std::uint64_t>(unacknowledged_.size(), packet_window);
  for (; sent_ < acknowledged_ + sendable; ++sent_) {
    packets.push_back({{}, sent_ + 1, received_, unacknowledged_[sent_ - acknowledged_]});
    if (!resend_at_) resend_at_ = now + timeout_;
  }
  if (std::exchange(owes_acknowledgement_, false) && packets.empty()) {
    packets.push_back({{}, 0, received_, {}});
  }
  return packets;
}

}  // namespace starling::programs
