#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// Withholds two kinds of letters to another host.
class letter_filter {
 public:
  /// Whether the sender has voted otherwise in this term. A restarted node has forgotten its votes,
  /// and its host would be banned for signing both. Remembers the last three rounds.
  bool contradicts(const messages::letter& what);

  /// Whether an equal small letter is still under way. Timers would otherwise fill a slow link with
  /// repetitions. `sent` and `arrived_max` count the bytes of the connection.
  bool repeats(const messages::letter& what, std::uint64_t sent, std::uint64_t arrived_max);

  void close() { under_way_.clear(); }

 private:
  /// Round, term, sender and kind of message.
  using vote_key = std::tuple<std::uint64_t, std::uint64_t, std::uint32_t, std::size_t>;

  std::map<vote_key, std::vector<std::byte>> votes_;
  std::map<messages::tensor::hash, std::uint64_t> under_way_;  ///< With its place in the stream.
};

}  // namespace starling::actors
