#include "transports/framing/poller.hpp"

namespace starling::transports {

void poller::ask(std::span<const std::byte> block) {
  block_.assign(block.begin(), block.end());
  head_.block = static_cast<std::uint8_t>((head_.block + 1) % 128 | code_);
  cut_for_ = 0;
  answer_.forget();
}

poller::turn poller::next(const limits& link) {
  if (cut_for_ == 0 || cut_for_ > link.symbol_bytes_max) {
    cut_for_ = link.symbol_bytes_max;
    head_ = fragment_head::cut(head_.block, block_.size(), cut_for_);
    unsent_ = head_.symbols;
    drop_answer();
  }
  const std::size_t each = (link.payload_max - sizeof head_) / cut_for_;
  if (const auto count = std::min((link.downlink_max - sizeof head_) / cut_for_, unsent_);
      count > 0) {
    std::vector<std::byte> packet(link.downlink_max);
    packet.resize(write_fragment(head_, count, block_, packet).size());
    head_.first += static_cast<std::uint8_t>(count);
    unsent_ -= count;
    return {packet};
  }
  // The first packet tells how long the answer is.
  const auto count =
      answer_.has_begun(head_.block) ? std::min(answer_.missing(), each * link.answers_max) : each;
  const fragment_poll poll{{head_.block, wanted_, static_cast<std::uint8_t>(cut_for_)},
                           static_cast<std::uint8_t>(count),
                           static_cast<std::uint8_t>(each)};
  wanted_ += poll.symbols;
  const auto bytes = std::as_bytes(std::span(&poll, 1));
  return {{bytes.begin(), bytes.end()}, (count + each - 1) / each, poll};
}

reassembler::outcome poller::hear(std::span<const std::byte> packet) {
  const auto head = fragment_head::of(packet);
  if (packet.size() < sizeof head) return reassembler::outcome::malformed;
  if (head.block != head_.block) return reassembler::outcome::known;
  if (head.symbols > 0 || packet.size() > sizeof head) return answer_.take(packet);
  unsent_ = head.first == 0 ? head_.symbols : std::min(head.first, head_.symbols);
  drop_answer();
  return reassembler::outcome::taken;
}

bool poller::drop_answer() {
  const bool begun = answer_.has_begun(head_.block);
  wanted_ = 0;
  answer_.forget();
  return begun;
}

}  // namespace starling::transports
