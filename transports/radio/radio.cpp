#include "transports/radio/radio.hpp"

#include <algorithm>
#include <cmath>

#include "transports/framing/fragments.hpp"

namespace starling::transports {

using starling::link::radio_class;

namespace {

constexpr std::size_t att_mtu_min = 23;
constexpr std::size_t att_head_bytes = 3;

/// A KISS modem chooses its preamble. RNode's lasts 24 ms, and has at least 18 symbols.
lora_modulation with_preamble(lora_modulation modulation, starling::link::modem_kind modem) {
  constexpr int milliseconds = 24;
  constexpr int symbols_min = 18;
  if (modem != starling::link::modem_kind::kiss) return modulation;
  const int chips = 1 << modulation.spreading_factor;
  modulation.preamble_symbols =
      std::max(symbols_min, (milliseconds * modulation.bandwidth_khz + chips - 1) / chips);
  return modulation;
}

class radio_link final : public link {
 public:
  radio_link(const radio& by, double speed, std::uint64_t seed)
      : radio_(by), air_(seed), speed_(speed) {}

  void carry(const passage& letter, messages::duration since_start,
             std::vector<messages::duration>& arrivals) override {
    using std::chrono::duration_cast;
    arrivals.clear();
    const auto now = duration_cast<radio_time>(since_start * speed_);
    free_ = std::max(free_, now);
    if (free_ - now > std::chrono::minutes(1)) return;
    bool whole = true;
    for (std::size_t left = letter.size.value; left > 0;) {
      const auto bytes = std::min(left, radio_.payload_max());
      const bool heard = air_.carry({0, 1, free_, bytes}, radio_) == air::fate::heard;
      free_ += radio_.airtime(bytes);
      heard ? radio_.heard() : radio_.unanswered();
      whole = whole && heard;
      left -= bytes;
    }
    if (whole) arrivals.push_back(duration_cast<messages::duration>((free_ - now) / speed_));
  }

 private:
  radio radio_;
  air air_;
  double speed_;
  radio_time free_{};
};

}  // namespace

std::size_t radio::payload_max(direction way) const {
  if (options_.kind == radio_class::lora) return rate(way).payload_max;
  if (options_.kind != radio_class::ble) return 1400;
  return (polls_until_lost_ > 0 ? options_.mtu : att_mtu_min) - att_head_bytes;
}

std::size_t radio::symbol_bytes_max() const {
  const auto packet = options_.kind == radio_class::ble
                          ? att_mtu_min - att_head_bytes
                          : std::min(payload_max(), payload_max(direction::downlink));
  return std::min(packet, messages::embedded_min.packet_bytes_max) - sizeof(fragment_head);
}

radio_time radio::airtime(std::size_t bytes, direction way) const {
  switch (options_.kind) {
    case radio_class::lora:
      return with_preamble(rate(way).modulation, options_.modem)
          .time_on_air(bytes + lora_overhead_bytes);
    case radio_class::ble:  // 1 Mbit/s, with heads, spaces and the empty answer
      return std::max(options_.interval / 4, radio_time(8 * (bytes + 17) + 380));
    case radio_class::wifi:  // 8 Mbit/s, after waiting for the channel
      return radio_time(300 + bytes);
    case radio_class::wire:
      break;
  }
  const auto byte_microseconds = (10'000'000 + options_.baud - 1) / options_.baud;  // 8N1: ten bits
  return radio_time(byte_microseconds * (bytes + 9));                               // in a frame
}

radio_time radio::turnaround() const {
  if (options_.kind == radio_class::ble) return options_.interval;
  return std::chrono::milliseconds(options_.kind == radio_class::lora ? 1000 : 10);
}

bool radio::too_weak(double snr_db) const {
  return options_.kind == radio_class::lora && snr_db < rate_.rate().modulation.snr_db_min();
}

void radio::heard() {
  polls_until_lost_ = 3;
  if (options_.adaptive) rate_.heard(options_.snr_db);
}

void radio::unanswered() {
  polls_until_lost_ = std::max(0, polls_until_lost_ - 1);
  if (options_.adaptive) rate_.unanswered();
}

air::fate air::carry(const transmission& packet, const radio& by) {
  const auto& o = by.options();
  if (packet.bytes > by.payload_max(packet.way)) return fate::too_long;
  const bool overlaps = packet.start < busy_until_;
  const bool deaf = overlaps && speaker_ == packet.to;
  if (const auto end = packet.start + by.airtime(packet.bytes, packet.way); end > busy_until_) {
    busy_until_ = end;
    speaker_ = packet.from;
  }
  if (deaf) return fate::half_duplex;
  // Strangers send as in pure ALOHA (Abramson 1970).
  if (overlaps || random_.uniform() >= std::exp(-2 * o.load)) return fate::collided;
  if (packet.start % o.gap_every >= o.gap_every - o.gap) return fate::in_gap;
  constexpr double fading_db = 2;
  const bool weak = by.too_weak(o.snr_db + fading_db * random_.normal());
  return weak || random_.uniform() < o.loss ? fate::faded : fate::heard;
}

std::unique_ptr<link> make_radio_link(const radio& by, double speed, std::uint64_t seed) {
  return std::make_unique<radio_link>(by, speed, seed);
}

}  // namespace starling::transports
