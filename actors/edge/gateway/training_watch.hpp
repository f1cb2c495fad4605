#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "messages/types/strong.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// What a board can do for the rounds. That of several boards is the highest.
enum class board_activity : unsigned char {
  rejected,  ///< For good.
  unusable,  ///< It is silent, has no samples, or has failed since its last update.
  idle,      ///< It has no order.
  working,
};

/// What a gateway publishes to the others.
struct gateway_progress {
  messages::round_number trained;  ///< The latest round in which one of its boards has trained.
  std::uint32_t activity = 0;      ///< A `board_activity`.

  static constexpr auto name = "gateway_progress";
  static constexpr auto fields(auto& self) { return std::tie(self.trained, self.activity); }
};
inline constexpr const char* gateway_progress_topic = "starling/boards/1";

/// In a swarm whose nodes are all boards, keeps a round open until one of them has trained in it.
class training_watch {
 public:
  struct options {
    messages::duration wait_max{};       ///< While no board is usable.
    messages::duration news_lifetime{};  ///< Then a gateway that says nothing counts as unusable.
    std::vector<std::string> other_gateways{};
  };
  enum class verdict : unsigned char {
    wait,
    retry,  ///< As `wait`, but no board works, so the silent ones may be polled more often.
    pass,   ///< The round goes on without training: others might train, but not in this round.
    stop,
  };

  explicit training_watch(options given) : options_(std::move(given)) {}

  void note(messages::node_id board, board_activity activity) { boards_[board] = activity; }
  void note_training(messages::round_number round) { own_ = std::max(own_, round); }
  /// Any name and numbers are accepted.
  void hear(const std::string& gateway, const gateway_progress& news, messages::duration now);

  [[nodiscard]] gateway_progress progress() const;
  /// The latest round in which a board of any gateway has trained.
  [[nodiscard]] messages::round_number trained() const { return std::max(own_, elsewhere_); }
  /// About a later round, which began `waited` ago.
  [[nodiscard]] verdict judge(messages::duration waited, messages::duration now) const;

 private:
  struct heard {
    board_activity activity;
    messages::duration at;
  };
  [[nodiscard]] board_activity own_activity() const;

  options options_;
  std::map<messages::node_id, board_activity> boards_;
  std::map<std::string, heard> gateways_;
  messages::round_number own_;
  messages::round_number elsewhere_;
};

}  // namespace starling::actors
