#include <algorithm>
#include <cmath>
#include <type_traits>
#include <variant>

#include "actors/knowledge/log/ban_record.hpp"
#include "actors/knowledge/replica/replica.hpp"
#include "actors/knowledge/replica/replica_state.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/random.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr std::size_t snapshot_slack_bytes = std::size_t{64} << 10U;
constexpr std::size_t snapshot_logs = 32;
constexpr std::size_t snapshot_batches = 16'384;
/// So that an agent that nobody seals keeps few unsigned entries.
constexpr std::size_t unsigned_entries_max = 16'384;
/// How far a write may move the graph's clock ahead to follow the author's own earlier write.
constexpr double graph_clock_lead_max_ms = 1000;

double just_after(double time) {
  return std::max(time + 0.001, std::nextafter(time, 2 * time));
}

void append_entry(entry_lists& lists, pattern_entry entry) {
  lists.patterns.push_back(std::move(entry));
}
void append_entry(entry_lists& lists, memory_entry entry) {
  lists.memories.push_back(std::move(entry));
}
void append_entry(entry_lists& lists, field_entry entry) {
  lists.fields.push_back(std::move(entry));
}

/// Cuts the author's entries into batches, and stops at the first error.
class own_batch_series {
 public:
  explicit own_batch_series(replica_state& state) : state_(state) {}

  template <class Entry>
  void add(Entry entry) {
    if (wrong_) return;
    if constexpr (std::is_same_v<Entry, memory_entry>) {
      auto vector = state_.vector_of(state_.own.first, entry);
      if (!vector) wrong_ = vector.error();
      if (!vector) return;
      entry.vector = std::move(*vector);
    }
    if (bytes_ + size_of(entry) > batch_entry_bytes_max) {
      wrong_ = state_.sign(std::exchange(entries_, {}), {});
      bytes_ = 0;
    }
    bytes_ += size_of(entry);
    append_entry(entries_, std::move(entry));
  }

  status finish(std::vector<log_position> replaces) {
    if (wrong_) return wrong_;
    if (auto wrong = state_.sign(std::move(entries_), std::move(replaces))) return wrong;
    state_.drop_unsigned();
    return {};
  }

 private:
  replica_state& state_;
  entry_lists entries_;
  std::size_t bytes_ = 0;
  status wrong_;
};

}  // namespace

status replica_state::check_writer() const {
  if (const auto ban = bans.find(own.first); ban != bans.end()) {
    return error{fault::banned, "this agent is banned: " + ban->second.summary.reason};
  }
  const auto& ticket = options.invitation;
  if (ticket && now / 1000 > static_cast<double>(ticket->expires_seconds)) {
    return error{fault::not_authorised,
                 "this agent's ticket has expired; ask the coordinator for a new one"};
  }
  return {};
}

template <class Entry>
void replica_state::hold_unsigned(Entry entry) {
  if constexpr (!std::is_same_v<Entry, field_entry>) {
    latest_own_time = std::max(latest_own_time, entry.time);
  }
  auto held = std::make_unique<Entry>(std::move(entry));
  const entry_key key = key_of(*held);
  auto& place =
      std::get<unsigned_entries<Entry>>(pending)[{std::string(key.first), std::string(key.second)}];
  offer(own, *held);
  if (place) withdraw(own, *place);
  place = std::move(held);
}

void replica_state::hold_unsigned(const entry_lists& entries) {
  for_each_entry(entries, [&](const auto& entry) { hold_unsigned(entry); });
}

void replica_state::drop_unsigned() {
  for_each_unsigned([&](const auto& entry) { withdraw(own, entry); });
  pending = {};
  // If this fails, the next start signs the entries again, which changes nothing.
  if (options.store) static_cast<void>(options.store->erase_all(record_kind::unsigned_entry));
}

status replica_state::make_room(std::size_t size, std::size_t freed, std::size_t fields_freed) {
  const std::size_t quota = options.quota.bytes;
  if (own.second.live_bytes() - freed + size <= quota) return {};
  const std::size_t needed = own.second.share<field_entry>().bytes - fields_freed + size;
  if (needed > quota) {
    return error{fault::quota_exceeded, "the write needs " + std::to_string(needed) +
                                            " bytes with this agent's graph fields; its quota is " +
                                            std::to_string(quota)};
  }
  // An eighth stays free, so that not every later write needs a snapshot.
  return sign_snapshot((quota - needed) / 8 * 7);
}

template <class Entry>
status replica_state::write(Entry entry) {
  constexpr bool is_field = std::is_same_v<Entry, field_entry>;
  const entry_key key = key_of(entry);
  const Entry* live = view_for(entry).find(key, own.first);
  if (live != nullptr && !supersedes(entry, *live)) return {};
  if (is_field && live == nullptr && own.second.share<Entry>().count >= options.quota.fields) {
    return error{fault::quota_exceeded, "this agent has reached its quota of " +
                                            std::to_string(options.quota.fields) + " graph fields"};
  }
  const std::size_t freed = live != nullptr ? size_of(*live) : 0;
  if (auto wrong = make_room(size_of(entry), freed, is_field ? freed : 0)) return wrong;
  if (unsigned_count() >= unsigned_entries_max) {
    if (auto wrong = seal()) return wrong;
  }
  if (options.store) {
    std::string name = (is_field ? "f" : "p") + std::to_string(key.first.size()) + ':';
    name.append(key.first).append(key.second);
    const batch_hash hash = sha256_of(messages::bytes_of(name));
    name = std::is_same_v<Entry, memory_entry> ? options.embedder : "";
    name.append(reinterpret_cast<const char*>(hash.value.data()), hash.value.size());
    entry_lists one;
    append_entry(one, entry);
    auto wrong = options.store->put(record_kind::unsigned_entry, messages::bytes_of(name),
                                    encode_entries(one));
    if (wrong) return wrong;
  }
  hold_unsigned(std::move(entry));
  return {};
}

status replica_state::write_all(const entry_lists& entries) {
  status wrong = check_writer();
  for_each_entry(entries, [&](const auto& entry) {
    if (!wrong) wrong = write(entry);
  });
  return wrong;
}

status replica_state::write_experience(const pattern_entry& added) {
  const pattern_entry* live = patterns.find(key_of(added), own.first);
  if (live != nullptr && live->time >= added.time) return {};
  const double base_time = live != nullptr ? live->time : -1;
  pattern_entry entry = live != nullptr ? *live : added;
  if (live != nullptr) add_experience(entry, added);
  if (auto wrong = write(std::move(entry))) return wrong;
  recent_experience& known = recent[{added.state, added.action}];
  if (known.added.visits > 0 && known.added.time == base_time) {
    add_experience(known.added, added);
  } else {
    known = {added, added.time, base_time};
  }
  if (recent.size() > 2 * options.quota.patterns) {
    std::erase_if(recent, [&](const auto& one) {
      return patterns.find(key_of(one.second.added), own.first) == nullptr;
    });
  }
  return {};
}

status replica_state::continue_patterns(const batch& earlier) {
  bool changed = false;
  for (const pattern_entry& old : earlier.entries.patterns) {
    const auto found = recent.find({old.state, old.action});
    const pattern_entry* live = patterns.find(key_of(old), own.first);
    if (found == recent.end() || live == nullptr) continue;
    recent_experience& known = found->second;
    if (live->time != known.added.time || old.time <= known.base_time || old.time >= known.since)
      continue;
    pattern_entry entry = old;
    add_experience(entry, known.added);
    const double time = std::max(now, just_after(latest_own_time));
    entry.time = time;
    if (auto wrong = write(std::move(entry))) return wrong;
    known.added.time = time;
    known.base_time = old.time;
    changed = true;
  }
  // At once, so that the logs do not look complete to `sync` before they are.
  return changed ? seal() : status();
}

status replica_state::sign(entry_lists entries, std::vector<log_position> replaces) {
  // Entries that were written before the ticket expired are still signed after it.
  const double expiry =
      options.invitation ? 1000 * static_cast<double>(options.invitation->expires_seconds) : now;
  batch content{.network = options.network,
                .invitation = options.invitation,
                .position = {last_signed.incarnation, last_signed.sequence + 1},
                .previous = last_signed_hash,
                .time_ms = static_cast<std::uint64_t>(std::max(0.0, std::min(now, expiry))),
                .embedder = entries.memories.empty() ? "" : options.embedder,
                .replaces = std::move(replaces)};
  content.entries = std::move(entries);
  const std::vector<std::byte> signed_bytes = sign_batch(content, *options.identity);
  const auto made = options.verifier->verify(signed_bytes, hash_of_batch(signed_bytes));
  if (!made) return made.error();
  merge_counts unused;
  if (auto wrong = insert(*made, 0, unused)) {
    // The store may hold the batch despite its error, so its number must never be used again.
    last_signed = {messages::mix(last_signed.incarnation) & integer_max, 0};
    last_signed_hash = {};
    return wrong;
  }
  last_signed = content.position;
  last_signed_hash = (*made)->hash;
  return {};
}

status replica_state::sign_snapshot(std::size_t bytes_max) {
  std::vector<std::variant<const pattern_entry*, const memory_entry*, const field_entry*>> live;
  const auto collect = [&](const auto& entry) {
    if (view_for(entry).find(key_of(entry), own.first) == &entry) live.emplace_back(&entry);
  };
  for (const auto& held : own.second.log.batches()) for_each_entry(held.second->entries, collect);
  for_each_unsigned(collect);
  const auto time_of = [](const auto& one) {
    return std::visit([](const auto* entry) { return entry->time; }, one);
  };
  std::stable_sort(live.begin(), live.end(),
                   [&](const auto& a, const auto& b) { return time_of(a) > time_of(b); });
  std::vector<log_position> cuts = own.second.log.replaceable(last_signed).cuts;
  // Signing a part may complete another snapshot, which would free batches that `live` points into.
  const auto pinned = own.second.log.batches();
  own_batch_series series(*this);
  std::size_t evictable_bytes = 0;
  for (const auto& one : live) {
    const bool is_field = std::holds_alternative<const field_entry*>(one);
    std::visit(
        [&](const auto* entry) {
          if (!is_field) evictable_bytes += size_of(*entry);
          if (is_field || evictable_bytes <= bytes_max) series.add(*entry);
        },
        one);
  }
  if (auto wrong = series.finish(std::move(cuts))) return wrong;
  offer_all_again(own);
  return {};
}

status replica_state::seal() {
  if (unsigned_count() == 0) return {};
  const author_log& log = own.second.log;
  const auto too_long = [&](std::size_t log_bytes, std::size_t logs, std::size_t batches) {
    return log_bytes > 2 * own.second.live_bytes() + snapshot_slack_bytes || logs > snapshot_logs ||
           batches > snapshot_batches;
  };
  if (too_long(log.bytes(), log.logs(), log.batches().size())) {
    const replaceable_logs part = log.replaceable(last_signed);
    if (too_long(part.bytes, part.logs, part.batches)) return sign_snapshot(whole_record);
  }
  own_batch_series series(*this);
  for_each_unsigned([&](const auto& entry) { series.add(entry); });
  return series.finish({});
}

status replica::learn(std::string_view state, std::string_view action, double reward,
                      std::string_view next_state, wall_time now) {
  advance(now);
  replica_state& self = *state_;
  const double time = std::max(self.now, just_after(self.latest_own_time));
  pattern_entry entry{time, std::string(state), std::string(action), 1, reward + 0.0};
  entry.next.emplace_back(next_state, 1);
  if (auto wrong = check(entry)) return wrong;
  if (auto wrong = self.check_writer()) return wrong;
  return self.write_experience(entry);
}

messages::result<memory_id, error> replica::remember(std::string_view text,
                                                     std::span<const float> vector, wall_time now) {
  advance(now);
  replica_state& self = *state_;
  if (vector.size() != self.options.dimension) {
    return messages::failure{
        error{fault::wrong_dimension, "the vector has dimension " + std::to_string(vector.size()) +
                                          ", but this agent's memories have dimension " +
                                          std::to_string(self.options.dimension)}};
  }
  if (auto wrong = check_memory(text, vector)) return messages::failure{*wrong};
  if (auto wrong = self.check_writer()) return messages::failure{*wrong};
  const memory_id id = memory_id_of(text, vector);
  if (self.memories.find(key_of(id), self.own.first) != nullptr) return id;
  const status wrong =
      self.write(memory_entry{.time = std::max(self.now, just_after(self.latest_own_time)),
                              .text = std::string(text),
                              .id = id,
                              .dimension = static_cast<std::uint32_t>(vector.size()),
                              .vector = {vector.begin(), vector.end()}});
  if (wrong) return messages::failure{*wrong};
  return id;
}

status replica::put(std::string_view node, std::string_view field, field_value value,
                    wall_time now) {
  advance(now);
  graph_view& graph = state_->graph;
  double time = graph.now();
  if (const field_entry* live = graph.find({node, field}, state_->own.first)) {
    if (live->time > time + graph_clock_lead_max_ms) {
      return error{fault::future_time,
                   "this agent's last write to the field is dated " +
                       std::to_string(std::llround((live->time - time) / 1000)) +
                       " s in the future; check the clock"};
    }
    time = std::max(time, just_after(live->time));
    graph.advance(time);
  }
  if (const auto shown = graph.field({node, field})) {
    time = std::max(time, just_after(shown->entry.time));
    graph.advance(time);
  }
  return put_dated({time, std::string(node), std::string(field), std::move(value)}, now);
}

status replica::put_dated(field_entry entry, wall_time now) {
  advance(now);
  if (auto wrong = check(entry)) return wrong;
  if (auto wrong = state_->check_writer()) return wrong;
  if (entry.time > state_->graph.now()) {
    return error{fault::future_time, "the write is dated later than this agent's clock"};
  }
  // -0 becomes 0, as it does for every agent that decodes it.
  entry.time += 0.0;
  if (auto* number = std::get_if<double>(&entry.value)) *number += 0.0;
  return state_->write(std::move(entry));
}

status replica::ban(const author_id& author, std::string_view reason) {
  replica_state& self = *state_;
  const auto& coordinators = self.options.coordinators;
  if (author == self.own.first || coordinators.contains(author)) {
    return error{fault::invalid, "an agent can ban neither itself nor a coordinator"};
  }
  if (reason.size() > ban_reason_max || !is_utf8(reason)) {
    return error{fault::invalid, "the reason for a ban must be at most 512 bytes of UTF-8"};
  }
  if (self.bans.contains(author) && !coordinators.contains(self.own.first)) return {};
  const ban_record content{self.options.network, author, std::string(reason)};
  const auto proof = sign_ban(content, *self.options.identity);
  if (!coordinators.contains(self.own.first)) {
    return self.impose({author, messages::printable(reason), false}, record_kind::ban, proof, 0);
  }
  merge_counts unused;
  return self.accept_ban(record_kind::ban, proof, 0, unused);
}

}  // namespace starling::knowledge
