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
    bool fits = bytes_ + size_of(entry) <= batch_entry_bytes_max;
    if constexpr (std::is_same_v<Entry, memory_entry>) {
      auto vector = state_.vector_of(state_.own.first, entry);
      if (!vector) wrong_ = vector.error();
      if (!vector) return;
      entry.vector = std::move(*vector);
      const auto& first = entries_.memories.empty() ? entry : entries_.memories.front();
      fits = fits && first.embedder == entry.embedder && first.dimension == entry.dimension;
    }
    if (!fits) {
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

bool replica_state::has_expired() const {
  return options.invitation &&
         now / 1000 > static_cast<double>(options.invitation->expires_seconds);
}

status replica_state::check_writer() const {
  if (const auto ban = bans.find(own.first); ban != bans.end()) {
    return error{fault::banned, "this agent is banned: " + ban->second.summary.reason};
  }
  if (has_expired() && !options.store) {
    return error{fault::not_authorised,
                 "this agent's ticket has expired, and it has no folder to keep writes in; ask the "
                 "coordinator for a new one"};
  }
  return {};
}

template <class Entry>
void replica_state::hold_unsigned(Entry entry) {
  if constexpr (!std::is_same_v<Entry, field_entry>) {
    latest_own_time = std::max(latest_own_time, entry.time);
  }
  if constexpr (std::is_same_v<Entry, pattern_entry>) entry.log = last_signed.incarnation;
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

status replica_state::make_room(std::size_t size, std::size_t freed, std::size_t kept_freed) {
  const std::size_t quota = options.quota.bytes;
  if (own.second.live_bytes() - freed + size <= quota) return {};
  const std::size_t evictable = has_expired() ? 0 : own.second.share<pattern_entry>().bytes;
  const std::size_t needed = own.second.live_bytes() - evictable - kept_freed + size;
  if (needed > quota) {
    return error{fault::quota_exceeded,
                 "the write needs " + std::to_string(needed) +
                     " bytes with this agent's memories and fields; its quota is " +
                     std::to_string(quota)};
  }
  warnings.try_emplace(
      "this agent has reached its quota of bytes, so its oldest patterns are dropped");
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
  if (auto wrong =
          make_room(size_of(entry), freed, std::is_same_v<Entry, pattern_entry> ? 0 : freed))
    return wrong;
  if (unsigned_count() >= unsigned_entries_max) {
    if (auto wrong = seal()) return wrong;
  }
  return store_unsigned(std::move(entry));
}

template <class Entry>
status replica_state::store_unsigned(Entry entry) {
  if (options.store) {
    const std::string name = unsigned_key_of(entry);
    entry_lists one;
    append_entry(one, entry);
    auto wrong = options.store->put(record_kind::unsigned_entry, messages::bytes_of(name),
                                    encode_entries(one));
    if (wrong) return wrong;
  }
  hold_unsigned(std::move(entry));
  return {};
}

template status replica_state::write(memory_entry);

status replica_state::write_all(const entry_lists& entries, bool again) {
  status wrong;
  for_each_entry(entries, [&]<class Entry>(Entry entry) {
    const Entry* live = view_for(entry).find(key_of(entry), own.first);
    if constexpr (std::is_same_v<Entry, pattern_entry>) {
      if (live != nullptr) {
        auto all = patterns.merged(own.first, *live);
        merge_experience(all, entry, options.step);
        entry = std::move(all);
      }
    }
    const bool is_needed =
        live == nullptr || (again ? !supersedes(*live, entry) : supersedes(entry, *live));
    if (!wrong && is_needed) wrong = store_unsigned(std::move(entry));
  });
  return wrong;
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
                .embedder = entries.memories.empty() ? "" : entries.memories.front().embedder,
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
  std::size_t pattern_bytes = 0;
  std::erase_if(live, [&](const auto& one) {
    return one.index() == 0 && (pattern_bytes += size_of(*std::get<0>(one))) > bytes_max;
  });
  // Oldest first: a new tombstone then arrives together with the end of the snapshot.
  std::ranges::reverse(live);
  own_batch_series series(*this);
  for (const auto& one : live) {
    if (one.index() == 0) series.add(patterns.merged(own.first, *std::get<0>(one)));
    if (one.index() == 1 && !is_forgotten(own.first, *std::get<1>(one)))
      series.add(*std::get<1>(one));
    if (one.index() == 2) series.add(*std::get<2>(one));
  }
  if (auto wrong = series.finish(std::move(cuts))) return wrong;
  offer_all_again(own);
  return {};
}

status replica_state::seal() {
  if (unsigned_count() == 0) return {};
  if (has_expired() && options.store) {
    warnings.try_emplace(
        "the ticket has expired; writes stay in the folder, and are shared after its renewal");
    return {};
  }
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
  entry.sources = {{self.last_signed.incarnation, 1, entry.reward, time}};
  const pattern_entry* live = self.patterns.find(key_of(entry), self.own.first);
  if (live == nullptr) return self.write(std::move(entry));
  auto all = self.patterns.merged(self.own.first, *live);
  add_observation(all, entry, self.options.step);
  return self.write(std::move(all));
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
  if (is_reserved_node(entry.node))
    return error{fault::invalid, "the node " + entry.node + " is reserved"};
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
  if (auto wrong = self.set_lifted(author, false)) return wrong;
  merge_counts unused;
  return self.accept_ban(record_kind::ban, proof, 0, unused);
}

}  // namespace starling::knowledge
