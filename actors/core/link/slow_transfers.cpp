#include "actors/core/link/slow_transfers.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "actors/core/external/work_tracker.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/blake3.hpp"

namespace starling::actors {

namespace {

/// Whether a round that makes no progress would still produce new messages of this kind for ever.
bool is_endless(const messages::content& what) {
  constexpr std::uint64_t terms_max = 16;
  const auto is_late_term = [](const auto& message) {
    if constexpr (requires { message.term.value; }) return message.term.value >= terms_max;
    return false;
  };
  return std::holds_alternative<messages::heartbeat>(what) ||
         std::holds_alternative<messages::stage_status>(what) ||
         std::holds_alternative<messages::particle_status>(what) || std::visit(is_late_term, what);
}

std::optional<messages::tensor::hash> hash_of_letter(const messages::letter& what) {
  const auto bytes = messages::encode(what);
  return bytes ? std::optional(messages::blake3(*bytes)) : std::nullopt;
}

}  // namespace

void slow_transfers::carry(transports::link& link, const messages::letter& what,
                           messages::byte_count size, messages::duration now, work_tracker* work,
                           std::vector<messages::duration>& arrivals) {
  if (work != nullptr && repeats(what, now)) return arrivals.clear();
  link.carry({what.from, what.to, size}, now, arrivals);
  if (work == nullptr || arrivals.empty() || !add(what, now, arrivals.front())) return;
  for (const auto end : {what.from, what.to}) work->note_emulation(end, arrivals.front());
}

bool slow_transfers::repeats(const messages::letter& what, messages::duration now) const {
  if (now >= busy_until_) return false;
  const auto hash = hash_of_letter(what);
  const auto found = hash ? known_.find(*hash) : known_.end();
  return found != known_.end() && now < found->second.arrival;
}

bool slow_transfers::add(const messages::letter& what, messages::duration now,
                         messages::duration delay) {
  if (delay < work_tracker::long_step) return false;
  const auto hash = hash_of_letter(what);
  if (!hash) return false;
  const auto round = std::visit([](const auto& message) { return message.round; }, what.what);
  if (round > round_) {
    round_ = round;
    std::erase_if(known_, [now](const auto& entry) { return entry.second.arrival <= now; });
  }
  auto& known = known_[*hash];
  known.arrival = now + delay;
  busy_until_ = std::max(busy_until_, known.arrival);
  return ++known.copies <= copies_max && !is_endless(what.what);
}

}  // namespace starling::actors
