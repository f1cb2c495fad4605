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

}  // namespace

status replica_state::authorise(const batch& arrived) const {
  if (options.coordinators.empty() && (loading || !arrived.redactor)) return {};
  const auto reject = [&](const std::string& what) {
    return author_error(fault::not_authorised, arrived.author, what);
  };
  if (arrived.redactor && !options.coordinators.contains(*arrived.redactor))
    return reject("has a batch that was redacted by a coordinator that is not this agent's");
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
  if (auto wrong = authorise(*arrived)) {
    if (loading) note_former_lifts(*arrived);
    return wrong;
  }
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
    const batch* held = log->find(position);
    const bool redacts = held != nullptr && arrived->redactor && arrived->hash == held->hash &&
                         arrived->entries.size() < held->entries.size();
    if (replaced || (held != nullptr && !redacts)) {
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
  if (auto wrong = check_vectors(*arrived)) return wrong;
  if (auto wrong = check_former_keys(*arrived)) return wrong;
  // Only the author and the coordinator can sign the rest of such a batch.
  if (!loading && author != own.first && !is_coordinator() && holds_forgotten(*arrived))
    return author_error(fault::invalid, author, "has a batch with a forgotten memory");
  if (source != 0 && author != own.first) {
    lag_seconds = std::max(0.0, (now - static_cast<double>(arrived->time_ms)) / 1000);
  }
  return insert(arrived, source, counts);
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
  const batch* original = author.second.log.find(arrived->position);
  const bool redacts = original != nullptr;
  std::map<memory_id, double> redacted_own;
  if (redacts && &author == &own) {
    for (const auto& one : original->entries.memories) redacted_own[one.id] = one.time;
    for (const auto& one : arrived->entries.memories) redacted_own.erase(one.id);
  }
  if (redacts) {
    withdraw_batch(author, *original);
    author.second.log.erase(arrived->position);
    is_compaction_due = true;
  }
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
  if (redacts || !removed.empty()) offer_all_again(author);
  ++revision;
  if (new_records) new_records->push_back({author.first, arrived->position, source});
  // The author repeats a coordinator's tombstone, so that it outlasts that coordinator.
  for (const auto& [id, time] : redacted_own) {
    auto wrong = write_tombstone(id, std::max(time, forgotten_until(own.first, id)));
    if (wrong && wrong->kind == fault::storage) return wrong;
  }
  return {};
}

void replica_state::withdraw_batch(author_slot& author, const batch& removed) {
  for_each_entry(removed.entries, [&](const auto& entry) { withdraw(author, entry); });
  is_compaction_due = is_compaction_due || holds_forgotten(removed);
}

void replica_state::discard(author_slot& author, const batch& removed) {
  withdraw_batch(author, removed);
  // If this fails, the next start erases the batch.
  if (options.store) {
    static_cast<void>(options.store->erase(record_kind::batch, removed.hash.bytes()));
  }
}

void replica_state::offer_all_again(author_slot& author) {
  patterns.clear_earlier(author.first);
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
  patterns.clear_earlier(id);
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

status replica_state::check_vectors(const batch& arrived) const {
  if (loading ? options.loads_other_embedders : options.merges_other_embedders) return {};
  for (const memory_entry& entry : arrived.entries.memories) {
    if (entry.dimension == options.dimension && arrived.embedder == options.embedder) continue;
    return author_error(
        fault::wrong_dimension, arrived.author,
        "has memories of dimension " + std::to_string(entry.dimension) + " from the embedder \"" +
            messages::printable(arrived.embedder) + "\", but this agent uses dimension " +
            std::to_string(options.dimension) + " and \"" + messages::printable(options.embedder) +
            '"' + (loading ? "; the option reembed embeds their texts again" : ""));
  }
  return {};
}

status replica_state::check_former_keys(const batch& arrived) {
  if (loading || !is_coordinator() || options.coordinators.contains(arrived.author)) return {};
  for (const field_entry& entry : arrived.entries.fields) {
    if (entry.node != former_keys_node || graph.find(key_of(entry), arrived.author) != nullptr)
      continue;
    if (auto wrong = review_carried_ban(entry)) return wrong;
    if (bans.contains(arrived.author))
      return author_error(fault::banned, arrived.author, "is banned");
    const auto former = messages::octets_from_hex<author_id>(entry.field);
    if (!former || !bans.contains(*former) || is_lifted(*former)) continue;
    const std::string reason = "it uses the folder of the banned agent " + entry.field;
    const auto proof = sign_ban({options.network, arrived.author, reason}, *options.identity);
    if (auto wrong = impose({arrived.author, reason, true}, record_kind::ban, proof, 0))
      return wrong;
    return author_error(fault::banned, arrived.author, "is banned: " + reason);
  }
  return {};
}

messages::result<entry_lists, error> replica_state::entries_of(const batch& held) const {
  const auto content = bytes_of(held);
  if (!content) return messages::failure{content.error()};
  entry_lists entries = held.entries;
  for (memory_entry& entry : entries.memories) {
    entry.vector.resize(entry.dimension);
    std::memcpy(entry.vector.data(), &content->at(entry.offset), entry.dimension * sizeof(float));
  }
  return entries;
}

}  // namespace starling::knowledge
