#include "actors/network/host/wire/frame_queue.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

using messages::parcel;
using messages::parcel_max;

std::size_t frame_queue::push(frame next) {
  const auto size = next.bytes.size();
  if (size == 0 || size > limits_.frame_max) return 1;
  std::size_t dropped = 0;
  const std::size_t begun = sent_ > 0 ? 1 : 0;
  while (waiting_ + size > limits_.queue_max && frames_.size() > begun) {
    const auto oldest = frames_.begin() + static_cast<std::ptrdiff_t>(begun);
    waiting_ -= oldest->bytes.size();
    frames_.erase(oldest);
    ++dropped;
  }
  waiting_ += size;
  frames_.push_back(std::move(next));
  return dropped;
}

std::optional<parcel> frame_queue::next(std::size_t bytes_max) {
  if (frames_.empty()) return std::nullopt;
  auto& [bytes, bare] = frames_.front();
  const auto size = std::min({bytes_max, parcel_max, bytes.size() - sent_});
  if (under_way_ + size > limits_.credit) return std::nullopt;
  parcel piece{
      static_cast<std::uint32_t>(bytes.size()), static_cast<std::uint32_t>(sent_), {}, bare};
  under_way_ += size;
  piece.bytes = bytes.part(sent_, size);
  sent_ += size;
  if (sent_ == piece.frame_size) {
    waiting_ -= piece.frame_size;
    frames_.pop_front();
    sent_ = 0;
  }
  return piece;
}

void frame_queue::give_credit(messages::byte_count bytes) {
  under_way_ -= std::min<std::uint64_t>(bytes.value, under_way_);
}

std::size_t frame_queue::clear() {
  under_way_ = 0;
  sent_ = 0;
  waiting_ = 0;
  const auto lost = frames_.size();
  frames_.clear();
  return lost;
}

messages::result<std::optional<frame>, parcel_refusal> frame_assembly::add(parcel next) {
  const auto refuse = [this](parcel_refusal why) {
    restart();
    return messages::failure{why};
  };
  const auto come = next.bytes.size();
  if (come == 0) return refuse(parcel_refusal::empty_parcel);
  if (come > parcel_max) return refuse(parcel_refusal::parcel_too_long);
  if (next.frame_size > limits_.frame_max) return refuse(parcel_refusal::frame_too_long);
  const bool same = taken_ == 0 || next.frame_size == size_;
  if (!same || next.offset != taken_ || come > next.frame_size - taken_) {
    return refuse(parcel_refusal::parcel_misplaced);
  }
  size_ = next.frame_size;
  if (come == size_) return std::optional(frame{std::move(next.bytes), next.bare});
  make_room(come);
  std::ranges::copy(next.bytes.bytes(), frame_.mutate().subspan(taken_).begin());
  taken_ += come;
  if (taken_ < size_) return std::optional<frame>();
  restart();
  return std::optional(frame{std::exchange(frame_, {}), next.bare});
}

void frame_assembly::make_room(std::size_t more) {
  if (taken_ == 0) frame_ = {};
  if (taken_ + more <= frame_.size()) return;
  auto larger = messages::shared_bytes::uninitialised(std::min(size_, 2 * (taken_ + more)));
  std::ranges::copy(frame_.bytes().first(taken_), larger.mutate().begin());
  frame_ = std::move(larger);
}

}  // namespace starling::actors
