#pragma once

#include "messages/types/random.hpp"
#include "transports/link/link.hpp"
#include "transports/radio/lora.hpp"

namespace starling::transports {

enum class direction : unsigned char { uplink, downlink };

/// What one link can carry at present, and how long that takes.
class radio {
 public:
  /// The data rates are among the region's.
  radio(const starling::link::radio& options, starling::link::lora_region region)
      : options_(options), rate_(region, options.data_rate, options.dwell_limit) {
    if (const auto rate = downlink_rate_of(options, region))
      downlink_ = downlink_rates(region, options.dwell_limit)[*rate];
  }

  [[nodiscard]] const starling::link::radio& options() const { return options_; }
  [[nodiscard]] std::size_t payload_max(direction way = direction::uplink) const;
  /// BLE's symbols fit the least MTU, so that a block goes on when the MTU changes.
  [[nodiscard]] std::size_t symbol_bytes_max() const;
  /// Of a packet. BLE is paced at four notifications in a connection event.
  [[nodiscard]] radio_time airtime(std::size_t bytes, direction way = direction::uplink) const;
  /// From the end of a poll to the earliest answer. `round_trip` measures what a real line adds.
  [[nodiscard]] radio_time turnaround() const;
  [[nodiscard]] bool too_weak(double snr_db) const;

  /// A BLE connection begins with an MTU of 23, which rises once the other side has been heard, and
  /// falls back when it is lost.
  void heard();
  void unanswered();

 private:
  [[nodiscard]] const lora_data_rate& rate(direction way) const {
    return way == direction::downlink && downlink_ ? *downlink_ : rate_.rate();
  }

  starling::link::radio options_;
  std::optional<lora_data_rate> downlink_;
  adaptive_data_rate rate_;
  int polls_until_lost_ = 0;
};

struct transmission {
  std::size_t from = 0;  ///< Stations have any numbers.
  std::size_t to = 0;
  radio_time start{};
  std::size_t bytes = 0;
  direction way = direction::uplink;
};

/// Emulates one channel. Of two packets that overlap the first is heard.
class air {
 public:
  enum class fate : unsigned char {
    heard,
    too_long,
    half_duplex,  ///< The receiver was transmitting.
    collided,
    in_gap,
    faded,
  };
  explicit air(std::uint64_t seed) : random_(seed) {}
  /// In the order of their starts.
  fate carry(const transmission& packet, const radio& by);

 private:
  messages::random_source random_;
  std::size_t speaker_ = 0;
  radio_time busy_until_{};
};

/// An emulated radio below letters or datagrams, whose clock runs `speed` times as fast. Each is
/// cut into packets that wait their turn, and is lost with any of them, or where it would wait a
/// minute.
std::unique_ptr<link> make_radio_link(const radio& by, double speed, std::uint64_t seed);

}  // namespace starling::transports
