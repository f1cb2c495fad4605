#pragma once

#include <deque>
#include <functional>

#include "messages/types/random.hpp"
#include "transports/framing/poller.hpp"
#include "transports/radio/airtime_scheduler.hpp"
#include "transports/radio/modem.hpp"
#include "transports/radio/radio.hpp"
#include "transports/radio/round_trip.hpp"

namespace starling::transports {

struct bridge_counts {
  std::uint64_t packets_down = 0;
  std::uint64_t packets_up = 0;
  std::uint64_t packets_lost = 0;  ///< In the emulated air.
  std::uint64_t packets_malformed = 0;
  std::uint64_t packets_broadcast = 0;  ///< Of `packets_down`.
  std::uint64_t polls_unanswered = 0;
  std::uint64_t answers_timed_out = 0;
  radio_time airtime{};  ///< Both ways.
  radio_time gateway_airtime{};
};

/// Whether an agent's packets carry its address.
enum class addressing : unsigned char { off, on };

/// Carries blocks to one agent and its answers back, as the radio and the law allow.
class bridge {
 public:
  struct parts {
    std::shared_ptr<radio> link;
    std::size_t packet_bytes_max;                ///< Of the agent's profile.
    std::shared_ptr<airtime_scheduler> channel;  ///< Shared by all on one frequency.
    std::shared_ptr<transports::modem> modem;
    std::size_t station = 0;
    transports::addressing addressing = addressing::off;
    /// Before each turn: the airtime of the gateway, and what it allows the agent.
    std::function<void(radio_time, radio_time)> on_turn{};
  };
  /// Half an answer is dropped once its agent is `silent` and was last heard so long ago. Time
  /// alone says nothing: a duty cycle may stretch a block over hours.
  static constexpr std::chrono::hours reassembly_timeout{1};
  /// The time allowed for each downlink in a network server's queue. By default ChirpStack leaves
  /// 5 s between a device's Class C downlinks, and checks its queue once a second.
  static constexpr std::chrono::seconds queue_time_per_downlink{6};

  explicit bridge(parts given);

  /// As `airtime_scheduler::restore`, for the agent's transmitter.
  void restore_airtime(radio_time airtime, radio_time end) { agent_ledger_.spend(airtime, end); }
  /// Gives up what was under way. `broadcast` is sent first, once and without a poll.
  void ask(std::span<const std::byte> block, radio_time now,
           std::deque<radio_packet> broadcast = {});
  /// When `next_deadline` has passed. Returns the answer, once it is whole.
  std::optional<std::span<std::byte>> step(radio_time now);
  [[nodiscard]] std::optional<radio_time> next_deadline() const { return due_; }
  /// Polls again at once, if it has been polling ever more rarely.
  void poll_now(radio_time now);
  /// The same, and it no longer counts as `silent`.
  void end_back_off(radio_time now);

  /// Polls have long had no answer; they go on, ever more rarely.
  [[nodiscard]] bool silent() const { return back_offs() >= 8; }
  /// How often it has given up and waited since the last answer.
  [[nodiscard]] unsigned back_offs() const { return unanswered_ / polls_per_back_off(); }
  [[nodiscard]] const bridge_counts& counts() const { return counts_; }
  /// Whether it waits for its agent's duty cycle, or the last poll had no answer.
  [[nodiscard]] bool is_delayed() const { return unanswered_ > 0 || awaits_budget_; }
  [[nodiscard]] packet_line& line() const { return parts_.modem->line(parts_.station); }
  /// Of one packet to the agent, without its address.
  [[nodiscard]] std::size_t downlink_bytes_max() const;

 private:
  /// The wait for the answers to the latest poll.
  struct pending_poll {
    fragment_poll poll;
    std::size_t answers_left = 0;
    radio_time window_end{};  ///< Of the listening window on the air.
    radio_time deadline{};
    bool heard = false;
    bool backing_off = false;  ///< It timed out, and `deadline` is the time of the next poll.
  };

  [[nodiscard]] bool uses_network_server() const;
  [[nodiscard]] bool may_collide() const;
  [[nodiscard]] unsigned polls_per_back_off() const;
  void reserve(radio_time now);
  void transmit(radio_time now);
  void await_answers(radio_time window_end);
  bool collect(radio_time now);
  bool read_packets(radio_time now);
  void match_answer(const fragment_head& head, radio_time now);
  void back_off(radio_time now);

  parts parts_;
  poller poller_;
  airtime_ledger agent_ledger_;
  std::deque<radio_packet> broadcast_;
  bool awaits_budget_ = false;
  enum class phase : unsigned char { reserves, transmits, collects } phase_ = phase::reserves;
  std::optional<poller::turn> turn_;
  std::optional<radio_time> due_;
  radio_time listening_{};
  radio_time heard_at_{};
  unsigned unanswered_ = 0;
  pending_poll pending_;
  round_trip round_trip_;
  messages::random_source random_;  ///< Seeded with the address, so that gateways differ.
  int downlinks_since_poll_ = 0;
  bridge_counts counts_;
};

}  // namespace starling::transports
