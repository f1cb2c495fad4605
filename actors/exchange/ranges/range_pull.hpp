#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/exchange/ranges/range_layout.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "messages/vocabulary/range_messages.hpp"

namespace starling::actors {

/// Fetches the updates of a fixed set of members range by range, and checks each range against the
/// hash that its member has announced. The head is the first range that has not been taken yet.
///
/// A member is stalled if it has not sent the head `wait_max` after that became the head. It is
/// also stalled once it has been behind half of the members for `lag_max` in all, so that it cannot
/// delay a round by `wait_max` for each range.
///
/// Memory: `window` ranges of each member that has announced its update.
class range_pull {
 public:
  struct options {
    range_layout layout;
    std::size_t window = 2;         ///< Ranges requested from the head on.
    messages::duration wait_max{};  ///< 0: nobody is ever stalled, and nothing is requested again.
    messages::duration lag_max{};
  };
  struct member {
    /// Its parameters are the whole update if there are no `hashes`.
    messages::contribution update;
    std::vector<messages::range_hash> hashes{};  ///< One for each range.
    std::map<std::uint64_t, messages::tensor> received{};
    messages::duration lag{};

    static auto saved_fields(auto& self) {
      return std::tie(self.update, self.hashes, self.received, self.lag);
    }
  };
  struct request {
    messages::node_id to;
    std::uint32_t first = 0;
    std::uint32_t count = 0;

    bool operator==(const request&) const = default;
  };

  /// The window that keeps about `ranges_in_flight` ranges in flight for so many members.
  [[nodiscard]] static std::size_t window_for(std::size_t members);

  range_pull() = default;
  /// `members`: ascending by sender.
  range_pull(const options& how, std::vector<member> members, messages::time_point now);

  /// What to request now: ranges that have entered the window, and overdue ones again.
  [[nodiscard]] std::vector<request> requests(messages::time_point now);
  /// Takes a range, and ignores one that is not awaited.
  ///
  /// Errors: wrong_shape, wrong_model (not the announced hash), non_finite. The pull cannot
  ///         complete after that.
  [[nodiscard]] std::optional<messages::refusal> accept(messages::node_id from, std::size_t index,
                                                        messages::tensor values,
                                                        messages::time_point now);
  /// The head of every member, ascending by sender, once all have it. The next range becomes the
  /// head.
  [[nodiscard]] std::optional<std::vector<messages::contribution>> take(messages::time_point now);

  /// The head is late for a good reason: the wait for it starts again.
  void postpone(messages::time_point now) { begin_head(now); }

  [[nodiscard]] std::size_t head() const { return head_; }
  [[nodiscard]] bool complete() const { return head_ >= how_.layout.count(); }
  [[nodiscard]] const range_layout& layout() const { return how_.layout; }
  [[nodiscard]] std::vector<messages::node_id> senders() const;
  /// The members that still have ranges to send.
  [[nodiscard]] std::vector<messages::node_id> unfinished() const;
  [[nodiscard]] std::vector<messages::node_id> stalled(messages::time_point now) const;
  /// When `requests` or `stalled` may change without a new range.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.how_, self.members_, self.head_, self.requested_, self.head_since_,
                    self.repeat_at_, self.half_since_);
  }

 private:
  static constexpr std::size_t ranges_in_flight = 16;

  [[nodiscard]] bool has_head(const member& one) const;
  [[nodiscard]] messages::time_point stalls_at(const member& one) const;
  void begin_head(messages::time_point now);
  void note_half(messages::time_point now);

  options how_;
  std::vector<member> members_;
  std::size_t head_ = 0;
  std::size_t requested_ = 0;  ///< All ranges before this one have been requested.
  messages::time_point head_since_;
  messages::time_point repeat_at_;
  std::optional<messages::time_point> half_since_;  ///< When half of the members had the head.
};

}  // namespace starling::actors
