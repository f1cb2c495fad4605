#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "messages/types/time.hpp"

namespace starling::actors {

/// Measures the bandwidth and delay of one connection from the other host's credit, and sizes its
/// window and parcels by them.
///
/// Paper: Cardwell et al., "BBR: congestion-based congestion control", 2016, for the rate samples.
class link_meter {
 public:
  /// The smallest parcel of a large frame. A receiver gives credit once it has taken in as much.
  static constexpr std::size_t parcel_min = std::size_t{16} << 10U;

  void sent(std::size_t bytes, messages::time_point now);
  /// More than is under way counts as all of it. Returns whether it covers a large parcel.
  bool credited(std::uint64_t bytes, messages::time_point now);

  /// A round trip seen by other means. Those of parcels include the time that a busy host needs.
  void note_round_trip(messages::duration took) { delay_ = std::min(delay_, took); }

  /// Bytes per second; 0 before the first measurement.
  [[nodiscard]] double rate() const;
  /// The shortest round trip; 0 before the first measurement.
  [[nodiscard]] messages::duration delay() const {
    return samples_ > 0 ? delay_ : messages::duration();
  }
  /// Bandwidth times delay.
  [[nodiscard]] std::size_t in_transit() const;
  /// What the link carries in a tenth of a second, so that progress shows on any link.
  [[nodiscard]] std::size_t parcel_size() const;
  /// Enough to fill the link, and little enough that other messages do not queue behind it.
  [[nodiscard]] std::size_t window() const;
  /// Whether a large parcel has been under way since before `time`.
  [[nodiscard]] bool awaits_credit_since(messages::time_point time) const {
    return !under_way_.empty() && under_way_.front().at <= time;
  }
  [[nodiscard]] std::uint64_t bytes_sent() const { return sent_; }
  [[nodiscard]] std::uint64_t bytes_under_way() const { return sent_ - delivered_; }
  /// If more of them have arrived, credit is on its way.
  [[nodiscard]] std::uint64_t bytes_arrived_max() const;

 private:
  struct parcel_record {
    std::uint64_t end;        ///< Of `sent_`.
    std::uint64_t delivered;  ///< When it was sent.
    messages::time_point at;
  };

  std::deque<parcel_record> under_way_;  ///< Only large parcels.
  std::uint64_t sent_ = 0;
  std::uint64_t delivered_ = 0;
  messages::duration delay_ = messages::duration::max();  ///< The shortest round trip.
  std::array<double, 16> rates_{};
  std::size_t samples_ = 0;
};

}  // namespace starling::actors
