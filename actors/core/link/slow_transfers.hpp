#pragma once

#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "messages/types/time.hpp"
#include "messages/vocabulary/round_messages.hpp"
#include "transports/link/link.hpp"

namespace starling::actors {

class work_tracker;

/// Decides which messages of one emulated link hold the default deadline, by the rules of a real
/// connection between hosts. Times count from the start of the run.
class slow_transfers {
 public:
  /// So many copies of a message count. A dead receiver is asked again for ever.
  static constexpr std::uint64_t copies_max = 8;

  /// As `link.carry`, and tells `work` of a slow message. Null: deadlines do not wait.
  void carry(transports::link& link, const messages::letter& what, messages::byte_count size,
             messages::duration now, work_tracker* work, std::vector<messages::duration>& arrivals);

  /// Whether an equal message is still under way. Timers would fill a slow link with copies.
  [[nodiscard]] bool repeats(const messages::letter& what, messages::duration now) const;

  /// Records a message that the link will deliver after `delay`. Returns whether deadlines wait
  /// for it.
  bool add(const messages::letter& what, messages::duration now, messages::duration delay);

  static auto saved_fields(auto& self) {
    return std::tie(self.round_, self.busy_until_, self.known_);
  }

 private:
  struct transfer {
    messages::duration arrival{};  ///< Of the last copy.
    std::uint64_t copies = 0;

    static auto saved_fields(auto& self) { return std::tie(self.arrival, self.copies); }
  };

  messages::round_number round_{};  ///< The latest. Copies are counted until a later one begins.
  messages::duration busy_until_{};
  std::map<messages::tensor::hash, transfer> known_;
};

}  // namespace starling::actors
