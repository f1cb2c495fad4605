#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "messages/security/keys.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Why a notice counts for nothing.
enum class notice_refusal : std::uint8_t {
  unknown_host,     ///< No number of a host that has something to say.
  wrong_key,        ///< Another one than the swarm file names.
  wrong_signature,  ///< Somebody has changed it, or it is of another swarm.
  too_long,
};
inline constexpr std::array<std::string_view, 4> notice_refusal_names = {
    "unknown_host", "wrong_key", "wrong_signature", "too_long"};

/// Who is to speak, in the order of the swarm file.
struct notice_terms {
  std::string swarm;
  std::vector<std::string> peers{};  ///< Shape: hosts; 64 hexadecimal digits each.
  std::vector<bool> speaks{};        ///< Shape: hosts; who has something to say.
  std::vector<std::size_t> nodes{};  ///< Shape: hosts. Empty: nothing is settled without all.
  double quorum = 1;
  std::size_t sites_min = 0;
  /// Shape: hosts, or empty. If set, more than half of these hosts replace `quorum`.
  std::vector<bool> majority_of{};
  /// The terms under earlier lists of hosts, in which a run may have settled its notices.
  std::vector<notice_terms> earlier{};
};

/// What each host has said; the last word of each counts.
class notice_board {
 public:
  explicit notice_board(notice_terms terms);

  /// What one host says, signed.
  static messages::notice sign(const std::string& swarm, std::size_t host,
                               std::vector<std::uint8_t> content, const messages::identity& by,
                               std::int64_t time);

  struct outcome {
    bool changed = false;  ///< There is something new to pass on.
    std::vector<notice_refusal> refused{};
  };
  /// Takes what one host knows. What others have settled on, with a quorum, replaces all.
  outcome hear(messages::notices said);
  /// Notes that a host has other settings; see `weighted_quorum::is_met_without`.
  void reject(std::size_t host) { rejected_.insert(host); }
  /// `quorum` applies from now on.
  void drop_majority() { terms_.majority_of.clear(); }

  [[nodiscard]] const messages::notices& all() const { return known_; }
  /// Numbers of those who have not spoken; none: the notices are whole, in the order of the hosts.
  [[nodiscard]] std::vector<std::size_t> missing() const;

  /// Whether those who have spoken are enough to begin without the others.
  [[nodiscard]] bool has_quorum() const;
  /// The same, if of the hosts that have nothing to say only these are there.
  [[nodiscard]] bool has_quorum_with(const std::set<std::size_t>& connected) const;

 private:
  [[nodiscard]] bool refuses(const messages::notice& one, outcome& out) const;

  notice_terms terms_;
  std::set<std::size_t> rejected_;
  messages::notices known_;
};

}  // namespace starling::actors
