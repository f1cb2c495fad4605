#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/program/part/part_message.hpp"
#include "actors/program/wire/stream_items.hpp"
#include "messages/types/result.hpp"

// Noise and secure aggregation for the messages of a `sum`.

namespace starling::programs {

void add_noise(part_message& summands, double standard_deviation, messages::key_stream& entropy);

/// None if a number cannot be masked; see `site_masks::mask`.
[[nodiscard]] std::optional<masked_item> masked(const part_message& summands,
                                                const site_masks& masks);

/// The centre's side of secure aggregation. Holds one running total for each open sum.
class masked_totals {
 public:
  static constexpr std::size_t open_sums_max = 1024;
  static constexpr std::size_t open_bytes_max = std::size_t{1} << 30U;

  explicit masked_totals(std::size_t sites) : sites_(sites) {}

  /// Once every site has sent its item, returns a message for each, without `from` and `to`: the
  /// total for the first, and zeros for the others. Until then it returns none.
  ///
  /// Errors: a phrase, if the item is malformed or repeated, or too many sums are open.
  messages::result<std::vector<part_message>, std::string> add(std::size_t site, masked_item item);

 private:
  struct open_sum {
    std::set<std::size_t> sites;
    std::vector<std::uint8_t> total;
  };

  std::size_t sites_;
  std::map<std::string, open_sum> open_;  ///< By the item without its numbers.
  std::size_t open_bytes_ = 0;
};

/// A line of a site's log, as a JSON object without the time. `message` may be null.
[[nodiscard]] std::string log_entry(const std::map<std::string, std::string>& head,
                                    const part_message* message);

}  // namespace starling::programs
