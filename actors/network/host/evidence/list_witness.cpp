#include "actors/network/host/evidence/list_witness.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "messages/codec/decode.hpp"

namespace starling::actors {

namespace {

bool same_list(const messages::shard_list& a, const messages::shard_list& b) {
  return messages::shard_list::fields(a) == messages::shard_list::fields(b);
}

std::optional<messages::letter> list_message(messages::dispatch inside) {
  auto* message = std::get_if<messages::letter>(&inside);
  if (message == nullptr || !std::holds_alternative<messages::shard_list>(message->what)) {
    return std::nullopt;
  }
  return std::move(*message);
}

}  // namespace

messages::result<proven_list, std::string> examine_list(const signed_update& shown) {
  auto signed_by = verify_signed(shown);
  if (!signed_by) return messages::failure{std::move(signed_by).error()};
  auto message = list_message(std::move(signed_by->what));
  if (!message) return messages::failure{std::string("the signed content is not a shard list")};
  return proven_list{signed_by->by, std::move(signed_by->swarm),
                     signed_by->at, message->from,
                     message->to,   std::get<messages::shard_list>(std::move(message->what))};
}

bool contradict(const proven_list& a, const proven_list& b) {
  return a.by == b.by && a.swarm == b.swarm && a.from == b.from && a.what.round == b.what.round &&
         !same_list(a.what, b.what);
}

std::optional<messages::letter> list_in(const messages::forwarded_list& forwarded) {
  if (forwarded.payload.size() > list_witness::list_bytes_max) return std::nullopt;
  auto inside = messages::decode<messages::dispatch>(std::as_bytes(std::span(forwarded.payload)));
  return inside ? list_message(*std::move(inside)) : std::nullopt;
}

void list_witness::restart(messages::wall_time greeted_at) {
  greeted_at_ = greeted_at;
  for (auto& node : by_node_) node.second.kept.clear();
}

std::optional<list_witness::conflict> list_witness::receive(const messages::letter& message,
                                                            signed_update proof) {
  const auto* list = std::get_if<messages::shard_list>(&message.what);
  if (list == nullptr || proof.payload.size() > list_bytes_max) return std::nullopt;
  if (auto* first = find(message.from, list->round)) {
    if (same_list(first->what, *list)) return std::nullopt;
    return report(message.from, *first, std::move(proof));
  }
  auto& kept = by_node_[message.from].kept;
  kept.push_back({*list, std::move(proof)});
  if (kept.size() > rounds_kept) kept.pop_front();
  return std::nullopt;
}

std::optional<list_witness::conflict> list_witness::compare(
    const messages::forwarded_list& forwarded) {
  const auto message = list_in(forwarded);
  if (!message) return std::nullopt;
  const auto& list = std::get<messages::shard_list>(message->what);
  auto* first = find(message->from, list.round);
  if (first == nullptr || first->reported || same_list(first->what, list)) return std::nullopt;
  signed_update second;
  second.key = first->proof.key;
  second.header = forwarded.header;
  second.signature.value = forwarded.signature.value;
  second.payload = forwarded.payload;
  const auto ours = examine_list(first->proof);
  const auto theirs = examine_list(second);
  if (!ours || !theirs || theirs->at < greeted_at_ || !contradict(*ours, *theirs)) {
    return std::nullopt;
  }
  return report(message->from, *first, std::move(second));
}

std::optional<messages::forwarded_list> list_witness::forward(messages::node_id from,
                                                              messages::round_number round) {
  auto* own = find(from, round);
  if (own == nullptr || std::exchange(own->forwarded, true)) return std::nullopt;
  return messages::forwarded_list{
      own->proof.header, {own->proof.signature.value}, own->proof.payload};
}

list_witness::entry* list_witness::find(messages::node_id from, messages::round_number round) {
  const auto node = by_node_.find(from);
  if (node == by_node_.end()) return nullptr;
  auto& kept = node->second.kept;
  const auto found =
      std::ranges::find_if(kept, [round](const entry& one) { return one.what.round == round; });
  return found == kept.end() ? nullptr : &*found;
}

std::optional<list_witness::conflict> list_witness::report(messages::node_id from, entry& first,
                                                           signed_update second) {
  auto& conflicts = by_node_[from].conflicts;
  if (std::exchange(first.reported, true) || conflicts == conflicts_max) return std::nullopt;
  ++conflicts;
  return conflict{from, first.what.round, first.proof, std::move(second)};
}

}  // namespace starling::actors
