#include <algorithm>
#include <array>
#include <cstring>

#include "actors/knowledge/log/ban_record.hpp"
#include "actors/knowledge/replica/replica_state.hpp"
#include "actors/network/peer/interface/peer_limits.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr std::string_view conflict_ban_reason = "it signed two conflicting batches";

error author_error(fault kind, const author_id& author, const std::string& what) {
  return {kind, "agent " + messages::to_hex(author.bytes()).substr(0, 16) + ' ' + what};
}

bool role_grants_writing(std::string_view role) {
  role = role.substr(0, role.find(':'));
  return role == "coordinator" || role == "worker" || role == "specialist" || role == "scout";
}

status check_batch_vectors(const batch& arrived, const replica_options& options) {
  for (const memory_entry& entry : arrived.entries.memories) {
    if (entry.dimension == options.dimension && arrived.embedder == options.embedder) continue;
    return author_error(fault::wrong_dimension, arrived.author,
                        "has memories of dimension " + std::to_string(entry.dimension) +
                            " from the embedder \"" + messages::printable(arrived.embedder) +
                            "\", but this agent uses dimension " +
                            std::to_string(options.dimension) + " and \"" +
                            messages::printable(options.embedder) + '"');
  }
  return {};
}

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

/// Appends the entries of a batch, with the vectors copied out of its bytes.
void append_with_vectors(entry_lists& into, const batch& source) {
  for (const auto& entry : source.entries.patterns) into.patterns.push_back(entry);
  for (const auto& entry : source.entries.fields) into.fields.push_back(entry);
  for (const auto& stored : source.entries.memories) {
    memory_entry& entry = into.memories.emplace_back(stored);
    entry.vector.resize(entry.dimension);
    std::memcpy(entry.vector.data(), &source.bytes[entry.offset], entry.dimension * sizeof(float));
  }
}

}  // namespace

status replica_state::authorise(const batch& arrived) const {
  if (options.coordinators.empty()) return {};
  const auto reject = [&](const std::string& what) {
    return author_error(fault::not_authorised, arrived.author, what);
  };
  const auto& ticket = arrived.invitation;
  if (arrived.network != options.network) {
    return reject("belongs to the network \"" + messages::printable(arrived.network) +
                  "\", not to \"" + options.network + '"');
  }
  if (options.coordinators.contains(arrived.author)) return {};
  if (!ticket || ticket->guest != arrived.author || ticket->network != options.network ||
      !options.coordinators.contains(messages::peer_id_of(ticket->inviter))) {
    return reject("has no ticket from this swarm's coordinator");
  }
  if (!role_grants_writing(ticket->role)) {
    return reject("has the role \"" + messages::printable(ticket->role) +
                  "\"; only a coordinator, worker, specialist or scout may write");
  }
  if (static_cast<std::int64_t>((arrived.time_ms + 999) / 1000) > ticket->expires_seconds) {
    return reject("has a ticket that has expired; ask the coordinator for a new one");
  }
  return {};
}

status replica_state::accept(record_kind kind, bytes content, std::uint64_t source,
                             merge_counts& counts) {
  status wrong;
  std::size_t entries = 1;
  if (kind != record_kind::batch) {
    wrong = accept_ban(kind, content, source, counts);
  } else if (const auto arrived = options.verifier->verify(content, hash_of_batch(content))) {
    entries = (*arrived)->entries.size();
    wrong = accept_batch(*arrived, source, counts);
  } else {
    wrong = arrived.error();
  }
  if (!wrong) return {};
  ++rejected_records;
  counts.rejected += entries;
  if (!counts.first_rejection) counts.first_rejection = wrong;
  return wrong;
}

status replica_state::accept_batch(const shared_batch& arrived, std::uint64_t source,
                                   merge_counts& counts) {
  const author_id& author = arrived->author;
  const auto erase_stale_copy = [&] {
    if (loading) static_cast<void>(options.store->erase(record_kind::batch, arrived->hash.bytes()));
  };
  if (bans.contains(author)) {
    erase_stale_copy();
    return author_error(fault::banned, author, "is banned");
  }
  if (auto wrong = authorise(*arrived)) return wrong;
  if (const author_log* log = log_of(author)) {
    if (const batch* held = log->conflicting(*arrived)) {
      const auto held_bytes = bytes_of(*held);
      if (!held_bytes) return held_bytes.error();
      const banned_author summary{author, std::string(conflict_ban_reason), true};
      const auto evidence = encode_evidence(*held_bytes, arrived->bytes);
      // The source has only one of the two batches, so it gets the evidence too.
      if (auto wrong = impose(summary, record_kind::evidence, evidence, 0)) return wrong;
      return author_error(fault::banned, author, "is banned: it signed two conflicting batches");
    }
    const log_position& position = arrived->position;
    const bool replaced = position.sequence <= log->replaced_up_to(position.incarnation);
    if (replaced) erase_stale_copy();
    if (replaced || log->find(position) != nullptr) {
      counts.known += arrived->entries.size();
      return {};
    }
    if (!loading && !log->has_room_for(*arrived, 4 * options.quota.bytes + (1U << 20U))) {
      return author_error(fault::quota_exceeded, author,
                          "has exceeded the limits on one author's batches");
    }
  } else if (authors.size() >= options.authors_max) {
    return author_error(fault::quota_exceeded, author,
                        "exceeds the limit of " + std::to_string(options.authors_max) + " authors");
  }
  if (auto wrong = check_batch_vectors(*arrived, options)) return wrong;
  if (source != 0 && author != own.first) {
    lag_seconds = std::max(0.0, (now - static_cast<double>(arrived->time_ms)) / 1000);
  }
  if (auto wrong = insert(arrived, source, counts)) return wrong;
  return author == own.first ? continue_patterns(*arrived) : status();
}

status replica_state::insert(shared_batch arrived, std::uint64_t source, merge_counts& counts) {
  if (options.store && !loading) {
    auto wrong = options.store->put(record_kind::batch, arrived->hash.bytes(), arrived->bytes);
    if (wrong) return wrong;
  }
  if (options.store && !arrived->entries.memories.empty()) {
    batch without_vectors = *arrived;
    without_vectors.bytes = std::vector<std::byte>();
    arrived = std::make_shared<const batch>(std::move(without_vectors));
  }
  author_slot& author = *authors.try_emplace(arrived->author).first;
  const std::vector<shared_batch> removed = author.second.log.insert(arrived);
  const std::array<std::size_t*, 3> tally = {&counts.added, &counts.changed, &counts.known};
  for_each_entry(arrived->entries, [&](const auto& entry) {
    ++*tally[static_cast<std::size_t>(offer(author, entry))];
  });
  if (&author == &own) {
    const entry_lists& entries = arrived->entries;
    for (const auto& one : entries.patterns) latest_own_time = std::max(latest_own_time, one.time);
    for (const auto& one : entries.memories) latest_own_time = std::max(latest_own_time, one.time);
  }
  for (const shared_batch& one : removed) discard(author, *one);
  if (!removed.empty()) offer_all_again(author);
  ++revision;
  if (new_records) new_records->push_back({author.first, arrived->position, source});
  return {};
}

void replica_state::discard(author_slot& author, const batch& removed) {
  for_each_entry(removed.entries, [&](const auto& entry) { withdraw(author, entry); });
  // If this fails, the next start erases the batch.
  if (options.store) {
    static_cast<void>(options.store->erase(record_kind::batch, removed.hash.bytes()));
  }
}

void replica_state::offer_all_again(author_slot& author) {
  const auto offer_one = [&](const auto& entry) { offer(author, entry); };
  for (const auto& held : author.second.log.batches()) {
    for_each_entry(held.second->entries, offer_one);
  }
  if (&author == &own) for_each_unsigned(offer_one);
}

status replica_state::accept_ban(record_kind kind, bytes content, std::uint64_t source,
                                 merge_counts& counts) {
  banned_author summary;
  status unauthorised;
  if (kind == record_kind::ban) {
    const auto ban = verify_ban(content);
    if (!ban) return ban.error();
    summary = {ban->banned, messages::printable(ban->reason)};
    if (ban->network != options.network || !options.coordinators.contains(ban->issuer) ||
        options.coordinators.contains(ban->banned)) {
      unauthorised = author_error(fault::not_authorised, ban->issuer, "may not issue this ban");
    }
  } else {
    const auto pair = verify_evidence(content, *options.verifier);
    if (!pair) return pair.error();
    summary = {pair->front()->author, std::string(conflict_ban_reason)};
    if (authorise(*pair->back())) unauthorised = authorise(*pair->front());
  }
  // A stored ban has been accepted or issued here before, so it holds whatever the options are now.
  if (unauthorised && !loading) return unauthorised;
  summary.shared = !unauthorised;
  const auto known = bans.find(summary.author);
  if (known != bans.end() && (known->second.summary.shared || !summary.shared)) {
    ++counts.known;
    return {};
  }
  if (auto wrong = impose(summary, kind, content, source)) return wrong;
  ++counts.added;
  return {};
}

status replica_state::impose(const banned_author& summary, record_kind kind, bytes proof,
                             std::uint64_t source) {
  const author_id& id = summary.author;
  if (bans.size() >= actors::peer_bans_max && !bans.contains(id)) {
    return error{fault::quota_exceeded, "the limit of 100,000 bans is reached"};
  }
  if (options.store && !loading) {
    if (auto wrong = options.store->put(kind, id.bytes(), proof)) return wrong;
  }
  if (const auto found = authors.find(id); found != authors.end()) {
    for (const auto& held : found->second.log.batches()) discard(*found, *held.second);
    if (id == own.first) {
      drop_unsigned();
      own.second.log = author_log();
    } else {
      authors.erase(found);
    }
  }
  ++revision;
  new_bans.push_back(summary);
  if (new_records && summary.shared) new_records->push_back({id, std::nullopt, source});
  ban_state& ban = bans[id];
  ban.summary = summary;
  ban.proof = {kind, {proof.begin(), proof.end()}};
  return {};
}

messages::result<std::vector<std::byte>, error> replica_state::bytes_of(const batch& held,
                                                                        std::size_t offset,
                                                                        std::size_t size) const {
  size = std::min(size, held.size - offset);
  if (!held.bytes.empty()) {
    const auto part = bytes(held.bytes).subspan(offset, size);
    return std::vector(part.begin(), part.end());
  }
  auto read = options.store->read(record_kind::batch, held.hash.bytes(), offset, size);
  if (!read || read->size() == size) return read;
  return messages::failure{
      error{fault::storage, "a batch has disappeared from the agent's folder"}};
}

messages::result<std::vector<float>, error> replica_state::vector_of(
    const author_id& author, const memory_entry& entry) const {
  if (!entry.vector.empty()) return entry.vector;
  const auto read =
      bytes_of(*log_of(author)->find(entry.batch), entry.offset, entry.dimension * sizeof(float));
  if (!read) return messages::failure{read.error()};
  std::vector<float> vector(entry.dimension);
  std::memcpy(vector.data(), read->data(), read->size());
  return vector;
}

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
        if (auto wrong = check_batch_vectors(holder, options)) return wrong;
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

status replica_state::adopt(entry_lists inherited) {
  // The latest entry of a key includes the earlier ones, which `write_experience` then skips.
  auto experience = std::exchange(inherited.patterns, {});
  std::sort(experience.begin(), experience.end(),
            [](const auto& a, const auto& b) { return supersedes(a, b); });
  if (auto wrong = write_all(inherited)) return wrong;
  for (const pattern_entry& entry : experience) {
    if (auto wrong = write_experience(entry)) return wrong;
  }
  return {};
}

status replica_state::load() {
  record_store& store = *options.store;
  const bytes owner_key = messages::bytes_of("owner");
  const auto owner_bytes = store.read(record_kind::setting, owner_key, 0, whole_record);
  if (!owner_bytes) return owner_bytes.error();
  const auto owner = author_id::from(*owner_bytes);
  std::vector<batch> inherited;
  loading = true;
  for (const auto kind : {record_kind::ban, record_kind::evidence, record_kind::batch}) {
    auto wrong = visit_stored_records(store, kind, [&](bytes /*key*/, bytes content) -> status {
      if (kind == record_kind::batch && owner && owner != own.first) {
        auto stored = decode_batch(content);
        if (stored && stored->author == owner && !stored->invitation && authorise(*stored)) {
          inherited.push_back(std::move(*stored));
          return check_batch_vectors(inherited.back(), options);
        }
      }
      status rejected = accept(kind, content, 0, loaded);
      const bool fatal = rejected && (rejected->kind == fault::storage ||
                                      rejected->kind == fault::wrong_dimension);
      return fatal ? rejected : status();
    });
    if (wrong) return wrong;
  }
  loading = false;
  entry_lists entries;
  if (auto wrong = load_unsigned_entries(owner, entries)) return wrong;
  if (auto wrong = load_former_owners(owner)) return wrong;
  for (const batch& one : inherited) append_with_vectors(entries, one);
  if (entries.size() > 0) {
    if (auto wrong = adopt(std::move(entries))) return wrong;
  }
  for (const batch& one : inherited) {
    if (auto wrong = store.erase(record_kind::batch, one.hash.bytes())) return wrong;
  }
  if (owner == own.first) return {};
  return store.put(record_kind::setting, owner_key, own.first.bytes());
}

}  // namespace starling::knowledge
