#include <algorithm>
#include "actors/knowledge/replica/replica_state.hpp"

namespace starling::knowledge {

namespace {

/// Calls `visit` with the key and bytes of each stored record of a kind, until it returns an error.
template <class Visit>
status visit_stored_records(record_store& store, record_kind kind, const Visit& visit) {
  const auto keys = store.keys(kind);
  if (!keys) return keys.error();
  for (const auto& key : *keys) {
    const auto content = store.read(kind, key, 0, whole_record);
    if (!content) return content.error();
    if (content->empty()) continue;  // An earlier record has replaced or banned it.
    if (auto wrong = visit(key, *content)) return wrong;
  }
  return {};
}

}  // namespace

status replica_state::load_unsigned_entries(const std::optional<author_id>& owner,
                                            entry_lists& inherited) {
  // Each key is the embedder's name, or nothing, followed by a hash.
  return visit_stored_records(
      *options.store, record_kind::unsigned_entry, [&](bytes key, bytes content) -> status {
        auto entries = decode_entries(content);
        if (!entries || key.size() < batch_hash::size) {
          return error{fault::storage, "the agent's folder holds a damaged entry"};
        }
        batch holder{.entries = std::move(*entries), .author = own.first};
        holder.embedder.assign(reinterpret_cast<const char*>(key.data()),
                               key.size() - batch_hash::size);
        for (auto& entry : holder.entries.memories) entry.embedder = holder.embedder;
        if (auto wrong = check_vectors(holder)) return wrong;
        if (bans.contains(own.first)) return {};
        if (owner && owner != own.first) {
          for (pattern_entry& entry : std::exchange(holder.entries.patterns, {})) {
            // What the owner has signed stays its own, and must not count twice.
            if (const auto* old = patterns.find(key_of(entry), *owner))
              remove_experience(entry, *old);
            inherited.patterns.push_back(std::move(entry));
          }
        }
        hold_unsigned(holder.entries);
        return {};
      });
}

status replica_state::load_former_owners(const std::optional<author_id>& owner) {
  const bytes key = messages::bytes_of("former owners");
  auto ids = options.store->read(record_kind::setting, key, 0, whole_record);
  if (!ids) return ids.error();
  bool is_listed = !owner || owner == own.first;
  for (std::size_t at = 0; at + author_id::size <= ids->size(); at += author_id::size) {
    const author_id former = author_id::from(bytes(*ids).subspan(at, author_id::size)).value();
    patterns.add_former_self(former);
    is_listed = is_listed || former == owner;
  }
  if (is_listed) return {};
  patterns.add_former_self(*owner);
  for (const std::byte one : owner->bytes()) ids->push_back(one);
  return options.store->put(record_kind::setting, key, *ids);
}

status replica_state::adopt(const author_id& owner, entry_lists inherited) {
  if (bans.contains(own.first)) return {};
  const bool is_same_agent =
      owner == own.first || (options.former_identity && owner == options.former_identity->id());
  for (pattern_entry& entry : inherited.patterns) {
    if (is_same_agent || !entry.sources.empty()) continue;
    entry.sources = {
        {owner.prefix() & integer_max, entry.visits, entry.visits * entry.reward, entry.time}};
    entry.unlisted_until = 0;
  }
  return write_all(inherited);
}

status replica_state::retire(const author_log& former) {
  const auto& key = *options.former_identity;
  batch last{.network = options.network,
             .invitation = options.former_invitation,
             .position = {last_signed.incarnation, 1},
             .replaces = former.replaceable({last_signed.incarnation, 0}).cuts,
             .author = key.id()};
  if (authorise(last)) return {};  // Another coordinator has invited it.
  if (auto wrong = write_all({.fields = {{now, std::string(former_keys_node),
                                          messages::to_hex(key.id().bytes()), true}}}))
    return wrong;
  if (auto wrong = seal()) return wrong;
  merge_counts unused;
  return accept(record_kind::batch, sign_batch(last, key), 0, unused);
}

status replica_state::load_records(const std::optional<author_id>& owner,
                                   std::vector<shared_batch>& inherited) {
  for (const auto kind : {record_kind::ban, record_kind::evidence, record_kind::batch}) {
    auto wrong =
        visit_stored_records(*options.store, kind, [&](bytes /*key*/, bytes content) -> status {
          shared_batch stored;
          if (kind == record_kind::batch) {
            if (auto read = options.verifier->verify(content, hash_of_batch(content)))
              stored = *read;
          }
          if (stored && !bans.contains(stored->author)) {
            const auto& author = stored->author;
            if ((options.former_identity && author == options.former_identity->id()) ||
                ((author == owner || author == own.first) && authorise(*stored))) {
              inherited.push_back(stored);
              return check_vectors(*stored);
            }
          }
          status rejected = accept(kind, content, 0, loaded);
          if (!rejected || rejected->kind == fault::storage ||
              rejected->kind == fault::wrong_dimension)
            return rejected;
          if (!stored) return {};
          for (const auto& entry : stored->entries.memories)
            unused_memories.emplace(entry.id, stored->hash);
          return {};
        });
    if (wrong) return wrong;
  }
  return {};
}

status replica_state::load() {
  record_store& store = *options.store;
  const bytes owner_key = messages::bytes_of("owner");
  const auto owner_bytes = store.read(record_kind::setting, owner_key, 0, whole_record);
  if (!owner_bytes) return owner_bytes.error();
  const auto owner = author_id::from(*owner_bytes);

  std::vector<shared_batch> inherited;
  entry_lists unsigned_patterns;
  loading = true;
  if (auto wrong = load_records(owner, inherited)) return wrong;
  if (auto wrong = load_unsigned_entries(owner, unsigned_patterns)) return wrong;
  loading = false;
  const std::uint64_t incarnation = last_signed.incarnation;
  if (own.second.log.find({incarnation, 1}) != nullptr ||
      own.second.log.replaced_up_to(incarnation) > 0)
    return error{fault::invalid, "the incarnation must be new at every start"};
  if (auto wrong = load_former_owners(owner)) return wrong;
  if (owner && owner != own.first && options.invitation && log_of(*owner) != nullptr) {
    warnings.try_emplace("the folder lacks its former key " + messages::to_hex(owner->bytes()) +
                         ", which stays a separate author; open it once with that key's ticket, "
                         "even if expired, and then with this one");
  }

  // Each step can be repeated after a crash, since merging an entry twice changes nothing.
  if (auto wrong = adopt(owner.value_or(own.first), std::move(unsigned_patterns))) return wrong;
  author_log former;
  for (const auto& one : inherited) {
    if (auto wrong = adopt(one->author, entries_of(*one).value())) return wrong;
    if (options.former_identity && one->author == options.former_identity->id()) former.insert(one);
  }
  if (auto wrong = purge()) return wrong;
  if (former.bytes() > 0 && !bans.contains(own.first)) {
    if (auto wrong = retire(former)) return wrong;
  }
  for (const auto& one : inherited) {
    if (bans.contains(own.first)) break;
    if (auto wrong = store.erase(record_kind::batch, one->hash.bytes())) return wrong;
  }
  is_compaction_due = graph.find_group(tombstones_node) != nullptr;
  if (owner == own.first) return {};
  return store.put(record_kind::setting, owner_key, own.first.bytes());
}

}  // namespace starling::knowledge
