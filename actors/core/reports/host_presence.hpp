#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace starling::actors {

struct root_state;
struct root_term;

/// Who looks whether a host is there. The agreement only holds the rounds, while this host stops.
enum class lookout : unsigned char { membership, connections, agreement };

/// To the monitor: news of another host, for the agreement on the result.
struct host_event {
  /// `waiting`: the run cannot go on for now, so its state is to be saved.
  enum class kind : unsigned char { connected, lost, message, root, waiting };
  std::size_t host = 0;
  kind what = kind::message;
  std::vector<std::uint8_t> bytes{};
};

/// The topic of the postings that carry a `host_message`.
inline constexpr std::string_view agreement_topic = "starling/agreement/1";

/// From the monitor: a message of that agreement.
struct host_message {
  std::optional<std::size_t> to;  ///< None: to all hosts, which pass it on.
  std::vector<std::uint8_t> bytes;
  std::shared_ptr<const root_state> state{};  ///< Instead of the above, for the backup roots.
};

/// Which hosts of a run are gone, as this process sees it: those who look out write it, all members
/// of the swarm that live here read it. A host is gone, and a round held, where one of them says
/// so. Safe to use from any thread, as long as each lookout has one of its own.
class host_presence {
 public:
  explicit host_presence(std::size_t hosts) : gone_(hosts) {}

  void set_gone(std::size_t host, bool gone, lookout by = lookout::membership) {
    const auto before = change(gone_[host], gone, by);
    const auto others = before & ~bit(by);
    if (others != 0 || (before != 0) == gone) return;
    gone_count_ += gone ? 1 : std::size_t(-1);
  }
  [[nodiscard]] bool gone(std::size_t host) const { return gone_[host] != 0; }
  [[nodiscard]] bool any_gone() const { return gone_count_ != 0; }

  /// Whether no round may close here: this host sees too few of the others.
  void hold(bool held, lookout by = lookout::membership) { change(held_, held, by); }
  [[nodiscard]] bool held() const { return held_ != 0; }

  /// Another host has shown that the run has the defaults of release 0.5.0. It is never unset.
  std::atomic<bool> has_earlier_defaults = false;
  /// Another host has shown that its secure sums carry no weights. It is never unset.
  std::atomic<bool> has_unweighted_sums = false;
  /// Only a test unsets it, before the run, to show that the simulator's invariants notice that.
  bool may_heal = true;
  /// The run was under way when this host joined it.
  std::atomic<bool> is_late = false;
  /// How many other hosts have said that they have finished the run which this one continues.
  std::atomic<std::size_t> have_finished = 0;
  /// This host stops only to start again with a new list of hosts.
  std::atomic<bool> changes_list = false;
  /// This host stops because it cannot write its privacy ledger, which a restart may mend.
  std::atomic<bool> cannot_write = false;
  /// Whether the stop that was asked for is to be followed by a start. Set before the run.
  std::function<bool()> expects_restart;
  [[nodiscard]] bool will_return() const {
    return changes_list || cannot_write || (expects_restart && expects_restart());
  }

  /// With backup roots: null unless this host has been elected.
  std::atomic<std::shared_ptr<const root_term>> term;
  /// On a backup root: the latest state that it has received.
  std::atomic<std::shared_ptr<const root_state>> replica;
  /// The root has dropped a member after it had sent ranges of the result ahead.
  std::atomic<bool> withdrew_sent_ranges = false;

 private:
  using opinions = std::atomic<unsigned>;  // a bit of each lookout

  static unsigned bit(lookout by) { return 1U << static_cast<unsigned>(by); }
  /// Returns what was there before.
  static unsigned change(opinions& of, bool yes, lookout by) {
    return yes ? of.fetch_or(bit(by)) : of.fetch_and(~bit(by));
  }

  std::vector<opinions> gone_;
  std::atomic<std::size_t> gone_count_{0};
  opinions held_{0};
};

}  // namespace starling::actors
