// Lifting bans, and keeping them when the coordinator changes: docs/protocols/knowledge.md.

#include "actors/knowledge/log/ban_record.hpp"
#include "actors/knowledge/replica/replica.hpp"
#include "actors/knowledge/replica/replica_state.hpp"
#include "messages/text/printable.hpp"

namespace starling::knowledge {
namespace {

/// How fields of `former_keys_node` begin; an id follows.
constexpr std::string_view lifted_prefix = "lifted/";
constexpr std::string_view carried_prefix = "ban/";
constexpr std::string_view adopted_prefix = "adopted/";
constexpr std::size_t carried_bans_max = 1000;
constexpr std::size_t warnings_of_bans_max = 32;

std::string ban_field(std::string_view prefix, const author_id& id) {
  return std::string(prefix) + messages::to_hex(id.bytes());
}

bool has_ban_mark(const replica_state& self, std::string_view prefix, const author_id& id) {
  const auto* mark = self.graph.find({former_keys_node, ban_field(prefix, id)}, self.own.first);
  return mark != nullptr && mark->value == field_value(true);
}

status write_ban_field(replica_state& self, const std::string& field, field_value value) {
  const auto* held = self.graph.find({former_keys_node, field}, self.own.first);
  if (held != nullptr && held->value == value) return {};
  const double time = held != nullptr ? std::max(self.now, just_after(held->time)) : self.now;
  return self.write_all(
      {.fields = {{time, std::string(former_keys_node), field, std::move(value)}}});
}

}  // namespace

bool replica_state::is_lifted(const author_id& banned) const {
  return has_ban_mark(*this, lifted_prefix, banned);
}

status replica_state::set_lifted(const author_id& banned, bool lifted) {
  if (lifted == is_lifted(banned)) return {};
  if (auto wrong = write_ban_field(*this, ban_field(lifted_prefix, banned), lifted)) return wrong;
  return seal();  // like a ban, it goes out at once
}

void replica_state::note_former_lifts(const batch& stored) {
  for (const auto& entry : stored.entries.fields) {
    if (entry.node != former_keys_node || !entry.field.starts_with(lifted_prefix)) continue;
    auto& latest = former_lifts[{stored.author, entry.field}];
    latest = std::max(latest, std::pair(entry.time, entry.value == field_value(true)));
  }
}

status replica_state::carry_bans() {
  if (!options.invitation || bans.contains(own.first)) return {};
  std::size_t count = 0;
  for (const auto& [id, ban] : bans) {
    const auto& [kind, proof] = ban.proof;
    if (ban.summary.shared || kind != record_kind::ban) continue;
    const auto issuer = verify_ban(proof).value().issuer;
    if (issuer == own.first || former_lifts[{issuer, ban_field(lifted_prefix, id)}].second)
      continue;
    if (++count > carried_bans_max) {
      warnings.try_emplace("only 1,000 bans of a former coordinator are passed on to this one");
      break;
    }
    auto wrong = write_ban_field(*this, ban_field(carried_prefix, id), messages::to_hex(proof));
    if (wrong && wrong->kind == fault::storage) return wrong;
  }
  return {};
}

status replica_state::review_carried_ban(const field_entry& entry) {
  const auto* digits = std::get_if<std::string>(&entry.value);
  if (!entry.field.starts_with(carried_prefix) || digits == nullptr) return {};
  std::vector<std::byte> proof(digits->size() / 2);
  if (!messages::from_hex(*digits, proof)) return {};
  const auto ban = verify_ban(proof);
  if (!ban || bans.contains(ban->banned) || options.coordinators.contains(ban->banned)) return {};
  if (has_ban_mark(*this, adopted_prefix, ban->issuer))
    return impose({ban->banned, messages::printable(ban->reason), true}, record_kind::ban,
                  sign_ban({options.network, ban->banned, ban->reason}, *options.identity), 0);
  if (warnings.size() < warnings_of_bans_max)
    warnings.try_emplace("an agent brings bans by " + messages::to_hex(ban->issuer.bytes()) +
                         "; if that was this swarm's coordinator, keep them with `starling agent "
                         "ban --adopt` and that id");
  return {};
}

status replica::adopt_bans(const author_id& former_coordinator) {
  replica_state& self = *state_;
  if (!self.is_coordinator())
    return error{fault::not_authorised, "only a coordinator can adopt bans"};
  if (self.authors.contains(former_coordinator))
    return error{fault::invalid,
                 "that is an agent of this swarm (accepted: the id of a former coordinator)"};
  if (auto wrong = write_ban_field(self, ban_field(adopted_prefix, former_coordinator), true))
    return wrong;
  const auto* fields = self.graph.find_group(former_keys_node);
  if (fields == nullptr) return {};
  std::vector<field_entry> carried;  // a ban changes the graph
  for (const auto& field : *fields) {
    for (const auto& vote : field.second) carried.push_back(*vote.entry);
  }
  for (const auto& entry : carried) {
    if (auto wrong = self.review_carried_ban(entry)) return wrong;
  }
  return {};
}

status replica::lift_ban(const author_id& author) {
  replica_state& self = *state_;
  const auto ban = self.bans.find(author);
  if (ban == self.bans.end()) return error{fault::invalid, "that agent is not banned"};
  if (self.is_coordinator()) return self.set_lifted(author, true);
  if (ban->second.summary.shared)
    return error{fault::not_authorised, "only a coordinator can lift a ban of the whole swarm"};
  if (self.options.store) {
    if (auto wrong = self.options.store->erase(ban->second.proof.kind, author.bytes()))
      return wrong;
  }
  self.bans.erase(ban);
  ++self.revision;
  return {};
}

}  // namespace starling::knowledge
