#include "transports/radio/lora.hpp"

#include <algorithm>

namespace starling::transports {

radio_time lora_modulation::time_on_air(std::size_t bytes) const {
  const radio_time symbol((1000 << spreading_factor) / bandwidth_khz);
  const bool low_rate = symbol > std::chrono::milliseconds(16);
  const int bits = 8 * static_cast<int>(bytes) - 4 * spreading_factor + 28 + (crc ? 16 : 0) -
                   (implicit_header ? 20 : 0);
  const int per_block = 4 * (spreading_factor - (low_rate ? 2 : 0));
  const int blocks = (std::max(bits, 0) + per_block - 1) / per_block;
  return symbol * (4 * (preamble_symbols + 8 + blocks * coding_denominator) + 17) / 4;
}

std::span<const lora_data_rate> data_rates(starling::link::lora_region region, bool dwell_limit) {
  static constexpr lora_data_rate eu868[] = {{{12}, 51}, {{11}, 51}, {{10}, 51},     {{9}, 115},
                                             {{8}, 222}, {{7}, 222}, {{7, 250}, 222}};
  static constexpr lora_data_rate us915[] = {
      {{10}, 11}, {{9}, 53}, {{8}, 125}, {{7}, 242}, {{8, 500}, 242}};
  static constexpr lora_data_rate as923[] = {{{12}, 0},  {{11}, 0},  {{10}, 11},     {{9}, 53},
                                             {{8}, 125}, {{7}, 222}, {{7, 250}, 222}};
  static constexpr lora_data_rate au915[] = {{{12}, 0},  {{11}, 0},  {{10}, 11},     {{9}, 53},
                                             {{8}, 125}, {{7}, 222}, {{8, 500}, 222}};
  static constexpr lora_data_rate au915_unlimited[] = {
      {{12}, 51}, {{11}, 51}, {{10}, 51}, {{9}, 115}, {{8}, 222}, {{7}, 222}, {{8, 500}, 222}};
  if (region == starling::link::lora_region::as923) return dwell_limit ? as923 : eu868;
  if (region == starling::link::lora_region::au915) return dwell_limit ? au915 : au915_unlimited;
  if (region == starling::link::lora_region::eu868) return eu868;
  return us915;
}

std::span<const lora_data_rate> downlink_rates(starling::link::lora_region region,
                                               bool dwell_limit) {
  using enum starling::link::lora_region;
  static constexpr lora_data_rate from_dr8[] = {{},
                                                {},
                                                {},
                                                {},
                                                {},
                                                {},
                                                {},
                                                {},
                                                {{12, 500}, 53},
                                                {{11, 500}, 129},
                                                {{10, 500}, 222},
                                                {{9, 500}, 222},
                                                {{8, 500}, 222},
                                                {{7, 500}, 222}};
  if (region == us915 || region == au915) return from_dr8;
  return data_rates(region, dwell_limit);
}

std::optional<std::size_t> downlink_rate_of(const starling::link::radio& link,
                                            starling::link::lora_region region) {
  using enum starling::link::lora_region;
  if (link.downlink_rate || region == eu868 ||
      link.network_server == starling::link::network_server::none)
    return link.downlink_rate;
  return region == as923 ? 2 : 8;
}

std::optional<double> duty_cycle(starling::link::lora_region region, double megahertz,
                                 int bandwidth_khz) {
  struct sub_band {
    starling::link::lora_region region;
    double from, to, duty;
  };
  using enum starling::link::lora_region;
  static constexpr sub_band all[] = {
      {eu868, 863, 865, 0.001},     {eu868, 865, 868, 0.01},     {eu868, 868, 868.6, 0.01},
      {eu868, 868.7, 869.2, 0.001}, {eu868, 869.4, 869.65, 0.1}, {eu868, 869.7, 870, 0.01},
      {us915, 902, 928, 1},         {as923, 915, 928, 0.01},     {au915, 915, 928, 1}};
  const double half = bandwidth_khz / 2000.0 - 1e-9;
  for (const auto& band : all) {
    if (band.region == region && band.from <= megahertz - half && megahertz + half <= band.to)
      return band.duty;
  }
  return std::nullopt;
}

void adaptive_data_rate::heard(double snr_db) {
  unanswered_ = 0;
  best_db_ = heard_++ == 0 ? snr_db : std::max(best_db_, snr_db);
  if (heard_ < 20) return;
  heard_ = 0;
  auto steps = static_cast<int>((best_db_ - rate().modulation.snr_db_min() - 10) / 3);
  while (steps-- > 0 && now_ + 2 < rates_.size()) ++now_;  // the last of each plan is the wide one
}

void adaptive_data_rate::unanswered() {
  if (++unanswered_ < 4) return;
  heard_ = unanswered_ = 0;
  if (now_ > 0 && rates_[now_ - 1].payload_max > 0) --now_;
}

}  // namespace starling::transports
