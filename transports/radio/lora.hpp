#pragma once

#include <optional>
#include <span>

#include "transports/radio/radio_options.hpp"

namespace starling::transports {

/// Since a link began, on its own clock, which may run faster than the wall's.
using radio_time = std::chrono::microseconds;

struct lora_modulation {
  int spreading_factor = 7;  ///< 7 … 12.
  int bandwidth_khz = 125;
  int coding_denominator = 5;  ///< The rate is 4 / this.
  int preamble_symbols = 8;
  bool implicit_header = false;
  bool crc = true;

  /// Of a physical payload, by the formula of Semtech's AN1200.13.
  [[nodiscard]] radio_time time_on_air(std::size_t bytes) const;
  /// The least at which it is demodulated.
  [[nodiscard]] double snr_db_min() const { return 10 - 2.5 * spreading_factor; }
};

/// Reckoned with for each packet: what LoRaWAN puts around a payload. Without LoRaWAN, an address
/// and a serial frame or a modem's header fit into it.
inline constexpr std::size_t lora_overhead_bytes = 13;

struct lora_data_rate {
  lora_modulation modulation;
  std::size_t payload_max;  ///< Within the dwell time of 400 ms, where one applies. 0: unusable.
};
/// Of uplinks, DR0 first.
std::span<const lora_data_rate> data_rates(starling::link::lora_region region,
                                           bool dwell_limit = true);
std::span<const lora_data_rate> downlink_rates(starling::link::lora_region region,
                                               bool dwell_limit = true);

/// The one that is set; else, behind a network server outside EU868, the plan's default for RX2,
/// which Class C uses. None: downlinks have the rate of the uplinks.
std::optional<std::size_t> downlink_rate_of(const starling::link::radio& link,
                                            starling::link::lora_region region);

/// The share of any hour in which one transmitter may be on air in the sub-band that a channel lies
/// in. Errors: none where it lies in none.
std::optional<double> duty_cycle(starling::link::lora_region region, double megahertz,
                                 int bandwidth_khz);

/// A rate faster for each 3 dB by which the best of 20 packets exceeds a margin of 10 dB, and one
/// slower after four polls in a row without an answer. It never moves to a wider channel.
class adaptive_data_rate {
 public:
  adaptive_data_rate(starling::link::lora_region region, std::size_t first, bool dwell_limit = true)
      : rates_(data_rates(region, dwell_limit)), now_(first) {}
  void heard(double snr_db);
  void unanswered();
  [[nodiscard]] const lora_data_rate& rate() const { return rates_[now_]; }

 private:
  std::span<const lora_data_rate> rates_;
  std::size_t now_;
  int heard_ = 0;
  int unanswered_ = 0;
  double best_db_ = 0;
};

}  // namespace starling::transports
