#include "actors/edge/gateway/radio_channel.hpp"

#include <algorithm>
#include <cmath>

#include "messages/assertion.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

using transports::radio_time;

std::size_t radio_channel::add_group(std::optional<messages::agent_group> group) {
  groups_.push_back({group});
  return groups_.size() - 1;
}

void radio_channel::add_board(board_parts parts) {
  if (const auto& group = groups_.at(parts.group).group) parts.dialogue.join(*group);
  boards_.push_back({std::move(parts)});
}

void radio_channel::take(const board_order& order, messages::duration now,
                         std::vector<board_report>& out) {
  const auto one = std::ranges::find(boards_, order.board, &board::node);
  STARLING_ASSERT(one != boards_.end(), "an order has reached another channel than its board's");
  const auto passes = [&](std::uint64_t r) {
    return one->round.value < r && r <= order.round.value;
  };
  if (passes(one->options.reboots_in) || passes(one->options.silent_from))
    one->link.line().power(false);
  if (passes(one->options.reboots_in)) one->link.line().power(true);
  one->round = order.round;
  one->examples = order.examples;
  if (order.polls_now) one->link.poll_now(on_radio_clock(now));
  if (order.train) one->dialogue.want(*order.train, order.model);
  if (!one->link.next_deadline()) go_on(*one, on_radio_clock(now));
  assign_models(one->group, on_radio_clock(now));
  out.push_back(report_of(*one));
}

/// Timers are too coarse for a fast clock: what is emulated happens when it was due, however late.
void radio_channel::step(messages::duration now, std::vector<board_report>& out) {
  constexpr int steps_max = 256;  // then other actors have their turn
  clock_ = now;
  const auto present = on_radio_clock(now);
  const auto due_or_never = [](const board& one) { return due(one).value_or(radio_time::max()); };
  for (int i = 0; i < steps_max; ++i) {
    auto& first = *std::ranges::min_element(boards_, {}, due_or_never);
    const auto first_due = due_or_never(first);
    if (first_due > present) break;
    const auto at = is_emulated() ? first_due : present;
    if (first.is_parked) {
      first.gathers_until.reset();
    } else {
      step_board(first, at, out);
    }
    assign_models(first.group, at);
  }
}

void radio_channel::step_board(board& one, radio_time now, std::vector<board_report>& out) {
  const bool was_silent = one.link.silent();
  const bool seemed_down = seems_down(one);
  std::optional<agent_update> update;
  if (const auto answer = one.link.step(now)) {
    update = one.dialogue.hear(*answer);
    go_on(one, now);
  }
  if ((was_silent || seemed_down) && one.link.back_offs() == 0) {
    for (auto& other : boards_) {
      // One that is silent after a shorter outage had been gone before it.
      if (was_silent || !other.link.silent()) {
        other.link.end_back_off(now);
      } else {
        other.link.poll_now(now);
      }
    }
  }
  if (!update && !one.dialogue.failure() && was_silent == one.link.silent()) return;
  out.push_back(report_of(one));
  out.back().update = std::move(update);
}

/// This board has not answered for a while, and neither does any other that is polled.
bool radio_channel::seems_down(const board& one) const {
  constexpr unsigned back_offs_min = 3;
  return one.link.back_offs() >= back_offs_min &&
         std::ranges::all_of(boards_, [](const board& other) {
           return !other.link.next_deadline() || other.link.is_delayed();
         });
}

void radio_channel::go_on(board& one, radio_time now) {
  auto& dialogue = one.dialogue;
  // The chunks of an earlier broadcast would displace those of the latest.
  if (dialogue.broadcast() != nullptr && dialogue.broadcast() != groups_[one.group].latest.get())
    dialogue.leave_broadcast();
  one.is_parked = dialogue.may_use_broadcast();
  if (!one.is_parked) return ask(one, now);
  one.gathers_until = now + on_radio_clock(times_.gather);
}

void radio_channel::ask(board& one, radio_time now) {
  one.is_parked = false;
  const auto block = one.dialogue.next();
  if (!block) return;
  if (one.dialogue.orders_training() && one.examples) stream_samples(one);
  std::deque<transports::radio_packet> chunks;
  const auto& group = groups_[one.group];
  for (const auto index : one.dialogue.take_gaps())
    chunks.push_back({group.group.value().address, group.latest->packet(index)});
  one.link.ask(*block, now, std::move(chunks));
}

void radio_channel::stream_samples(board& one) const {
  const auto& examples = *one.examples;
  messages::random_source random(messages::substream(one.seed, "sensor", one.round.value));
  std::vector<float> inputs, label;
  for (auto n = messages::agent_sample_bytes / (1 + net_.inputs); n > 0; --n) {
    gather(examples, std::array{static_cast<std::uint32_t>(random.below(examples.size()))}, inputs,
           label);
    std::vector sample{static_cast<std::byte>(std::lround(label[0]))};
    for (const float x : inputs)
      sample.push_back(static_cast<std::byte>(
          std::clamp(std::lround(x * optimizers::sample_unit), -128L, 127L)));
    one.link.line().feed(sample);
  }
}

/// Gives each parked board its model: from the latest broadcast, from a new one, or by itself.
void radio_channel::assign_models(std::size_t group, radio_time now) {
  const auto is_asked_for_gaps = [group](const board& one) {
    return one.group == group && one.dialogue.broadcast() != nullptr && !one.link.is_delayed();
  };
  if (std::ranges::any_of(boards_, is_asked_for_gaps)) return;
  std::vector<board*> waiting;
  for (auto& one : boards_) {
    if (one.group == group && one.is_parked) waiting.push_back(&one);
  }
  // Where the airtime is not enough for all in each round, they take turns.
  std::ranges::stable_sort(waiting, {}, &board::last_turn);
  auto& latest = groups_[group].latest;
  for (auto* one : waiting) {
    if (!latest || !latest->serves(one->dialogue.target(), one->dialogue.held())) continue;
    one->last_turn = ++turns_;
    one->dialogue.use(latest, agent_dialogue::chunks::sent);
    return ask(*one, now);
  }
  for (auto* one : waiting) {
    const bool is_shared = has_partner(*one);
    if (!is_shared && one->gathers_until) continue;
    one->last_turn = ++turns_;
    if (auto made = is_shared ? begin_broadcast(*one) : nullptr) {
      latest = std::move(made);
      one->dialogue.use(latest, agent_dialogue::chunks::unsent);
      return ask(*one, now);
    }
    ask(*one, now);
  }
}

bool radio_channel::has_partner(const board& one) const {
  return std::ranges::any_of(boards_, [&](const board& other) {
    return &other != &one && other.group == one.group && !other.link.silent() &&
           other.dialogue.awaits_model() && other.dialogue.target() == one.dialogue.target();
  });
}

/// It is a change if all boards hold the same model. Otherwise it is the whole model, after which
/// they do.
std::shared_ptr<const model_broadcast> radio_channel::begin_broadcast(const board& first) {
  auto& group = groups_[first.group];
  model_broadcast::options how{.group = group.group.value(),
                               .number = ++group.broadcasts,
                               .coding = first.options.coding,
                               .packet_bytes_max = first.link.downlink_bytes_max()};
  std::span<const messages::q20> base = first.dialogue.held();
  if (first.dialogue.holds_zeros()) base = {};
  for (const auto& other : boards_) {
    if (other.group != first.group || other.link.silent() || !other.dialogue.may_take_broadcasts())
      continue;
    how.coding = std::max(how.coding, other.options.coding);
    how.packet_bytes_max = std::min(how.packet_bytes_max, other.link.downlink_bytes_max());
    if (!std::ranges::equal(other.dialogue.held(), base)) base = {};
  }
  auto made = model_broadcast::make(first.dialogue.target(), base, how);
  return made ? std::make_shared<const model_broadcast>(*std::move(made)) : nullptr;
}

std::optional<radio_time> radio_channel::due(const board& one) {
  return one.is_parked ? one.gathers_until : one.link.next_deadline();
}

radio_time radio_channel::on_radio_clock(messages::duration now) const {
  return std::chrono::ceil<radio_time>(now * times_.speed);
}

std::optional<messages::duration> radio_channel::next_deadline() const {
  std::optional<radio_time> first;
  for (const auto& one : boards_) {
    if (const auto next = due(one)) first = std::min(*next, first.value_or(*next));
  }
  if (!first) return std::nullopt;
  return std::chrono::ceil<messages::duration>(*first / times_.speed);
}

void radio_channel::deliver(const messages::tensor& model, messages::duration now) {
  for (auto& one : boards_) {
    one.dialogue.deliver({.coding = static_cast<std::uint32_t>(one.options.coding)}, model);
    if (!one.link.next_deadline()) go_on(one, on_radio_clock(now));
  }
  for (std::size_t group = 0; group < groups_.size(); ++group)
    assign_models(group, on_radio_clock(now));
}

bool radio_channel::is_delivering() const {
  return std::ranges::any_of(boards_, [](const board& one) {
    return one.is_parked || (one.link.next_deadline() && !one.link.silent());
  });
}

board_report radio_channel::report_of(const board& one) {
  const auto& link = one.link.counts();
  const auto milliseconds = [](radio_time t) {
    return static_cast<std::uint64_t>(t.count() / 1000);
  };
  auto counts = one.dialogue.counts();
  counts.insert(
      {{"packets_down", link.packets_down},
       {"packets_up", link.packets_up},
       {"packets_lost", link.packets_lost},
       {"polls_unanswered", link.polls_unanswered},
       {"answers_timed_out", link.answers_timed_out},
       {"refused malformed_packet", link.packets_malformed},
       {"refused damaged_frame", one.link.line().frames_damaged()},
       {"airtime_milliseconds", milliseconds(link.airtime)},
       {"gateway_airtime_milliseconds", milliseconds(link.gateway_airtime)},
       {"radio_millijoules",
        std::llround(one.options.watts * static_cast<double>(milliseconds(link.airtime)))}});
  if (link.packets_broadcast > 0) counts["packets_broadcast"] = link.packets_broadcast;
  return {.board = one.node,
          .rejection = one.dialogue.failure(),
          .is_silent = one.link.silent(),
          .has_final_model = one.dialogue.has_delivered(),
          .loses_model = one.dialogue.loses_model(),
          .counts = std::move(counts)};
}

std::vector<board_report> radio_channel::reports() const {
  std::vector<board_report> all;
  all.reserve(boards_.size());
  for (const auto& one : boards_) all.push_back(report_of(one));
  return all;
}

}  // namespace starling::actors
