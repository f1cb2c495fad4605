#include "actors/split/pipeline_peers.hpp"

#include <algorithm>

#include "actors/split/pipeline_pass.hpp"

namespace starling::actors {

using messages::node_id;
using messages::stage_status;

pipeline_peers::pipeline_peers(node_id self, std::size_t parts, std::uint64_t start)
    : first_(static_cast<std::uint32_t>(self.value / parts * parts)),
      part_(self.value % parts),
      all_(parts) {
  own().start = start;
}

node_id pipeline_peers::neighbour(bool next) const {
  return {first_ +
          static_cast<std::uint32_t>((part_ + (next ? 1 : all_.size() - 1)) % all_.size())};
}

bool pipeline_peers::hear(node_id from, const stage_status& status) {
  auto& known = all_.at(from.value - first_);
  if (&known == &own() || status.checkpoints.size() > checkpoints_max ||
      std::tie(status.start, status.serial) <= std::tie(known.start, known.serial))
    return false;
  const auto position = [](const stage_status& s) {
    return std::tuple(s.start, pass_number(s), s.ready, s.lacks_forward, s.lacks_backward);
  };
  const bool has_moved = position(known) != position(status);
  known = status;
  if (std::ranges::all_of(all_, &stage_status::start)) {
    own().attempt = 0;
    for (const auto& one : all_) own().attempt += one.start;
  }
  return has_moved;
}

void pipeline_peers::answer(node_id to, messages::time_point now, effects& out) {
  ++own().serial;
  own().asks = false;
  post(to, own(), out);
  const auto& other = all_[to.value - first_];
  for (const bool backward : {false, true}) {
    if (to != neighbour(!backward)) continue;
    for (auto& [packet, again_at, pause] : sent_[backward ? 1 : 0]) {
      if (packet.attempt != other.attempt || pass_number(packet) != pass_number(other) ||
          packet.sequence != (backward ? other.lacks_backward : other.lacks_forward))
        continue;
      if (again_at && now < *again_at) continue;
      // The first question may have crossed the packet.
      if (std::exchange(again_at, now + pause)) post(to, packet, out);
      pause = std::min(2 * pause, 8 * ask_after);
    }
  }
}

void pipeline_peers::announce(bool asks, effects& out) {
  const std::tuple position(attempt(), pass_number(own()), own().ready);
  if (std::exchange(announced_, position) == position && !asks) return;
  ++own().serial;
  own().asks = asks;
  for (std::uint32_t part = 0; part < all_.size(); ++part) {
    if (part != part_) post({first_ + part}, own(), out);
  }
}

void pipeline_peers::send(messages::stage_packet packet, effects& out) {
  const bool backward = packet.what == messages::stage_packet::gradients;
  post(neighbour(!backward), packet, out);
  auto& kept = sent_[backward ? 1 : 0];
  kept.push_back({std::move(packet)});
  if (kept.size() > packets_under_way_max(all_.size())) kept.pop_front();
}

bool pipeline_peers::are_ready(std::uint64_t pass) const {
  return attempt() != 0 && std::ranges::all_of(all_, [&](const stage_status& one) {
           return one.attempt == attempt() && one.ready && pass_number(one) == pass;
         });
}

bool pipeline_peers::has_skipped(std::uint64_t pass) const {
  return std::ranges::any_of(all_, [&](const stage_status& one) {
    return one.attempt == attempt() && pass_number(one) > pass && one.completed != pass;
  });
}

std::optional<messages::stage_checkpoint> pipeline_peers::common_checkpoint() const {
  if (attempt() == 0 ||
      std::ranges::count(all_, attempt(), &stage_status::attempt) != std::ssize(all_))
    return std::nullopt;
  messages::stage_checkpoint latest{};
  for (const auto& one : all_[0].checkpoints) {
    const auto has_it = [&](const stage_status& other) {
      return std::ranges::count(other.checkpoints, one) > 0;
    };
    if (one.round >= latest.round && std::ranges::all_of(all_, has_it)) latest = one;
  }
  return latest;
}

void pipeline_peers::post(node_id to, messages::content what, effects& out) const {
  out.letters.push_back(
      {to.value, {{first_ + static_cast<std::uint32_t>(part_)}, to, std::move(what)}});
}

}  // namespace starling::actors
