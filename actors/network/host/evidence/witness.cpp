#include "actors/network/host/evidence/witness.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace starling::actors {

using messages::model_update;

witness::entry* witness::find(conversation& of, messages::round_number round) {
  const auto at = std::ranges::find(of.kept, round, &entry::round);
  return at == of.kept.end() ? nullptr : &*at;
}

void witness::hear(const messages::letter& said, signed_update as) {
  hear(said, std::move(as), false);
}

void witness::hear(const messages::outline& said, signed_update as) {
  hear(said.what, std::move(as), said.packed == 0);
}

void witness::hear(const messages::letter& said, signed_update as, bool numbers_follow) {
  const auto* update = std::get_if<model_update>(&said.what);
  if (update == nullptr) return;
  auto& of = said_[{said.from, said.to}];
  if (of.shown == shown_max || find(of, update->round) != nullptr) return;
  of.kept.push_back({update->round, std::move(as), numbers_follow});
  if (of.kept.size() > kept_max) of.kept.pop_front();
}

void witness::complete(const messages::letter& whole) {
  const auto* update = std::get_if<model_update>(&whole.what);
  if (update == nullptr) return;
  const auto of = said_.find({whole.from, whole.to});
  auto* known = of == said_.end() ? nullptr : find(of->second, update->round);
  if (known == nullptr || !std::exchange(known->numbers_follow, false)) return;
  known->as.numbers = update->parameters;
}

std::optional<signed_update> witness::refuse(messages::node_id from, messages::node_id to,
                                             messages::round_number round) {
  auto& of = said_[{from, to}];
  auto* known = find(of, round);
  if (known == nullptr || known->shown || of.shown == shown_max) return std::nullopt;
  ++of.shown;
  known->shown = true;
  known->numbers_follow = false;
  return std::exchange(known->as, {});
}

}  // namespace starling::actors
