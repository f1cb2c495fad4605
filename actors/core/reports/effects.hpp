#pragma once

#include <cstddef>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/whisper.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// What the owner of a member's core must carry out, in order.
struct effects {
  struct outgoing {
    std::size_t slot;  ///< Which of the member's links carries it.
    messages::letter what;
  };
  std::vector<outgoing> letters;
  std::vector<member_report> reports;
  std::vector<whisper> whispers;  ///< To the conspiracy; only where there is one.
  bool again = false;  ///< Step once more soon, with nothing new: another round can begin.

  /// Ranges of the next model, which other hosts keep until the message with that model comes.
  std::vector<messages::letter> sent_ahead{};

  void clear() {
    sent_ahead.clear();
    letters.clear();
    reports.clear();
    whispers.clear();
    again = false;
  }
};

}  // namespace starling::actors
