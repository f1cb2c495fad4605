#include "actors/exchange/shards/early_shards.hpp"

#include <iterator>
#include <variant>

namespace starling::actors {

namespace {

/// In units of a float32.
std::size_t elements_in(const messages::content& what) {
  std::size_t bytes = 0;
  if (const auto* shard = std::get_if<messages::update_shard>(&what)) {
    bytes = shard->values.bytes().size();
  } else if (const auto* result = std::get_if<messages::shard_result>(&what)) {
    bytes = result->values.bytes().size();
  } else if (const auto* list = std::get_if<messages::shard_list>(&what)) {
    bytes = list->hashes.size();
  }
  return bytes / sizeof(float);
}

}  // namespace

void early_shards::keep(const messages::letter& message, messages::round_number round,
                        std::size_t elements) {
  constexpr auto list_max = shard_layout::shards_max * messages::shard_hash::size / sizeof(float);
  auto& rounds = kept_[message.from];
  auto& of_round = rounds[round];
  const auto total = of_round.elements + elements_in(message.what);
  if (of_round.received.size() < messages_max &&
      (elements == 0 || total <= 2 * elements + list_max)) {
    of_round.received.push_back(message);
    of_round.elements = total;
  }
  if (rounds.size() > rounds_max) rounds.erase(rounds.begin());
}

std::vector<messages::letter> early_shards::take(messages::round_number round) {
  std::vector<messages::letter> taken;
  for (auto& [sender, rounds] : kept_) {
    if (const auto at = rounds.find(round); at != rounds.end()) {
      auto& received = at->second.received;
      taken.insert(taken.end(), std::move_iterator(received.begin()),
                   std::move_iterator(received.end()));
    }
    rounds.erase(rounds.begin(), rounds.upper_bound(round));
  }
  std::erase_if(kept_, [](const auto& sender) { return sender.second.empty(); });
  return taken;
}

}  // namespace starling::actors
