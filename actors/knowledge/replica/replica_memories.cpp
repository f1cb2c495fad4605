#include <algorithm>
#include "actors/knowledge/replica/replica.hpp"
#include "actors/knowledge/replica/replica_state.hpp"

namespace starling::knowledge {

namespace {

bool passes_filter(const memory_filter& filter, const author_id& author,
                   const memory_entry& entry) {
  const auto has = [&](const auto& wanted) {
    const auto found = entry.metadata.find(wanted.first);
    return found != entry.metadata.end() && found->second == wanted.second;
  };
  return (filter.authors.empty() || std::ranges::count(filter.authors, author) > 0) &&
         entry.time >= filter.since && entry.time < filter.before.value_or(HUGE_VAL) &&
         entry.text.find(filter.contains) != std::string::npos &&
         std::ranges::all_of(filter.where, has);
}

bool is_embedded_as(const memory_entry& entry, const replica_options& options) {
  return entry.embedder == options.embedder && entry.dimension == options.dimension;
}

messages::result<memory_entry, error> make_memory_entry(std::string_view text,
                                                        std::span<const float> vector,
                                                        const replica_options& options) {
  if (vector.size() != options.dimension) {
    return messages::failure{
        error{fault::wrong_dimension, "the vector has dimension " + std::to_string(vector.size()) +
                                          ", but this agent's memories have dimension " +
                                          std::to_string(options.dimension)}};
  }
  if (auto wrong = check_memory(text, vector)) return messages::failure{*wrong};
  return memory_entry{.text = std::string(text),
                      .id = memory_id_of(text, vector),
                      .dimension = static_cast<std::uint32_t>(vector.size()),
                      .vector = {vector.begin(), vector.end()},
                      .embedder = options.embedder};
}

std::vector<shared_batch> batches_to_purge(const replica_state& state, const author_log& log) {
  std::vector<shared_batch> found;
  for (const auto& held : log.batches()) {
    if (state.holds_forgotten(*held.second)) found.push_back(held.second);
  }
  return found;
}

}  // namespace

const memory_view::vote* replica_state::preferred_copy(const memory_id& id) const {
  const auto* all = memories.find(key_of(id));
  if (all == nullptr) return nullptr;
  return &*std::ranges::max_element(*all, {}, [&](const auto& one) {
    return std::pair(is_embedded_as(*one.entry, options), *one.author == own.first);
  });
}

double replica_state::forgotten_until(const author_id& author, const memory_id& id) const {
  double until = -1;
  if (graph.find_group(tombstones_node) == nullptr) return until;
  const auto* all = graph.find({tombstones_node, messages::to_hex(id.bytes())});
  if (all == nullptr) return until;
  for (const auto& one : *all) {
    const auto* time = std::get_if<double>(&one.entry->value);
    if (time != nullptr && (*one.author == author || options.coordinators.contains(*one.author)))
      until = std::max(until, *time);
  }
  return until;
}

bool replica_state::holds_forgotten(const batch& held) const {
  return std::ranges::any_of(held.entries.memories,
                             [&](const auto& entry) { return is_forgotten(held.author, entry); });
}

messages::result<double, error> replica_state::time_to_forget(const memory_id& id) const {
  if (auto wrong = check_writer()) return messages::failure{*wrong};
  const auto name = messages::to_hex(id.bytes());
  const auto* all = memories.find(key_of(id));
  if (all == nullptr) return messages::failure{error{fault::invalid, "there is no memory " + name}};
  double until = -1;
  for (const auto& one : *all) {
    if (*one.author == own.first || is_coordinator())
      until = std::max({until, now, one.entry->time});
  }
  if (until >= 0) return until;
  return messages::failure{
      error{fault::not_authorised,
            "only its author or the coordinator may change or forget the memory " + name}};
}

status replica_state::write_tombstone(const memory_id& id, double until) {
  field_entry entry{now, std::string(tombstones_node), messages::to_hex(id.bytes()), until};
  if (const auto* live = graph.find(key_of(entry), own.first)) {
    if (live->value == entry.value) return {};
    entry.time = std::max(now, just_after(live->time));
  } else if (own.second.share<field_entry>().count >= options.quota.fields) {
    return error{fault::quota_exceeded, "this agent has reached its quota of " +
                                            std::to_string(options.quota.fields) +
                                            " graph fields and forgotten memories"};
  }
  is_compaction_due = true;
  return write_all({.fields = {entry}});
}

status replica_state::write_memory(memory_entry& entry, bool replaces, bool keeps_time) {
  if (auto wrong = check(entry.metadata)) return wrong;
  if (auto wrong = check_writer()) return wrong;
  if (!replaces && own.second.share<memory_entry>().count >= options.quota.memories) {
    return error{fault::quota_exceeded, "this agent has reached its quota of " +
                                            std::to_string(options.quota.memories) +
                                            " memories; forget some first"};
  }
  const double after = std::max(entry.time, forgotten_until(own.first, entry.id));
  if (after > std::max(now, latest_own_time) + 86'400'000)
    return error{fault::future_time,
                 "this memory has a date far in the future, so it can only be forgotten"};
  entry.time =
      keeps_time ? just_after(after) : std::max(now, just_after(std::max(after, latest_own_time)));
  return write(entry);
}

status replica_state::purge_own() {
  auto& held = std::get<unsigned_entries<memory_entry>>(pending);
  for (auto one = held.begin(); one != held.end();) {
    const memory_entry& entry = *one->second;
    if (!is_forgotten(own.first, entry)) {
      ++one;
      continue;
    }
    if (options.store) {
      if (auto wrong = options.store->erase(record_kind::unsigned_entry,
                                            messages::bytes_of(unsigned_key_of(entry))))
        return wrong;
    }
    withdraw(own, entry);
    one = held.erase(one);
    is_compaction_due = true;
  }
  const auto affected = batches_to_purge(*this, own.second.log);
  for (const auto& one : affected) {
    for (const auto& entry : one->entries.memories) {
      if (!is_forgotten(own.first, entry)) continue;
      // The author repeats a coordinator's tombstone, so that it outlasts that coordinator.
      auto wrong = write_tombstone(entry.id, forgotten_until(own.first, entry.id));
      if (wrong && wrong->kind == fault::storage) return wrong;
    }
  }
  return affected.empty() || has_expired() ? status() : sign_snapshot(whole_record);
}

status replica_state::purge_batch(author_slot& author, const shared_batch& held) {
  if (author.second.log.find(held->position) == nullptr) return {};
  auto rest = entries_of(*held);
  if (!rest) return rest.error();
  std::erase_if(rest->memories,
                [&](const auto& entry) { return is_forgotten(author.first, entry); });
  if (is_coordinator()) {
    batch content = *held;
    content.entries = std::move(*rest);
    auto redacted = decode_batch(sign_redacted(content, *options.identity));
    merge_counts unused;
    // It can exceed the limit of size if a dishonest author has filled the batch to the last byte.
    if (redacted) return insert(std::make_shared<const batch>(std::move(*redacted)), 0, unused);
  } else if (&author == &own) {
    if (auto wrong = write_all(*rest, true)) return wrong;
  }
  discard(author, *held);
  author.second.log.erase(held->position);
  offer_all_again(author);
  ++revision;
  return {};
}

status replica_state::purge() {
  if (is_purge_due) {
    if (auto wrong = purge_own()) return wrong;
    for (auto& author : authors) {
      for (const auto& held : batches_to_purge(*this, author.second.log)) {
        if (auto wrong = purge_batch(author, held)) return wrong;
      }
    }
    std::erase_if(unused_memories, [&](const auto& one) {
      if (graph.find({tombstones_node, messages::to_hex(one.first.bytes())}) == nullptr)
        return false;
      is_compaction_due = true;
      return !options.store->erase(record_kind::batch, one.second.bytes());
    });
    is_purge_due = false;
  }
  if (!is_compaction_due || !options.store) return {};
  const auto cached = options.store->keys(record_kind::vector);
  if (!cached) return cached.error();
  for (const auto& key : *cached) {
    if (preferred_copy(memory_id::from(key).value_or(memory_id{})) != nullptr) continue;
    if (auto wrong = options.store->erase(record_kind::vector, key)) return wrong;
  }
  if (auto wrong = options.store->compact()) return wrong;
  is_compaction_due = false;
  return {};
}

status replica::purge() {
  return state_->purge();
}

messages::result<memory_id, error> replica::remember(
    std::string_view text, std::span<const float> vector, wall_time now,
    const std::optional<memory_metadata>& metadata) {
  advance(now);
  auto entry = make_memory_entry(text, vector, options());
  if (!entry) return messages::failure{entry.error()};
  const auto* live = state_->memories.find(key_of(*entry), state_->own.first);
  if (const auto old = state_->reembedded.find(std::hash<std::string_view>()(text));
      live == nullptr && old != state_->reembedded.end()) {
    const auto* held = state_->memories.find(key_of(old->second), state_->own.first);
    if (held != nullptr && held->text == text)
      return update(memory_id(held->id), text, vector, now, metadata);
  }
  entry->metadata = metadata.value_or(live != nullptr ? live->metadata : memory_metadata());
  if (auto wrong = state_->write_memory(*entry, live != nullptr)) return messages::failure{*wrong};
  return entry->id;
}

messages::result<memory_id, error> replica::update(const memory_id& id, std::string_view text,
                                                   std::span<const float> vector, wall_time now,
                                                   const std::optional<memory_metadata>& metadata) {
  advance(now);
  replica_state& self = *state_;
  auto until = self.time_to_forget(id);
  if (!until) return messages::failure{until.error()};
  memory_entry entry = *self.preferred_copy(id)->entry;
  auto kept = metadata.value_or(entry.metadata);
  if (vector.empty()) {
    auto original = vector_of(id);
    if (!original) return messages::failure{original.error()};
    entry.vector = std::move(*original);
  } else {
    auto made = make_memory_entry(text, vector, options());
    if (!made) return messages::failure{made.error()};
    entry = std::move(*made);
  }
  const auto* live = self.memories.find(key_of(entry), self.own.first);
  if (live != nullptr && entry.id != id && !live->metadata.empty() && !metadata &&
      live->metadata != kept) {
    return messages::failure{
        error{fault::invalid, "the memory " + messages::to_hex(entry.id.bytes()) +
                                  " has this text and other metadata; say which metadata to keep"}};
  }
  // With a new time, a change of metadata would outlive a tombstone that has not arrived yet.
  const bool keeps_time = live != nullptr && entry.id == id && !self.is_coordinator();
  if (keeps_time) *until = live->time;
  entry.metadata = std::move(kept);
  entry.time = *until;
  // In this order, a crash leaves both memories and never neither.
  status wrong = self.write_memory(entry, self.memories.find(key_of(id), self.own.first) != nullptr,
                                   keeps_time);
  if (!wrong) wrong = self.write_tombstone(id, *until);
  if (!wrong) wrong = seal(now);
  if (wrong) return messages::failure{*wrong};
  return entry.id;
}

status replica::forget(std::span<const memory_id> ids, wall_time now) {
  advance(now);
  std::map<memory_id, double> times;
  for (const auto& id : ids) {
    const auto until = state_->time_to_forget(id);
    if (!until) return until.error();
    times[id] = *until;
  }
  for (const auto& [id, until] : times) {
    if (auto wrong = state_->write_tombstone(id, until)) return wrong;
  }
  return seal(now);
}

std::vector<memory_record> replica::memories(const memory_filter& filter) const {
  memory_view::votes found;
  const auto collect = [&](const memory_view::votes& all) {
    for (const auto& one : all) {
      if (passes_filter(filter, *one.author, *one.entry)) found.push_back(one);
    }
  };
  for (const auto& id : std::set(filter.ids.begin(), filter.ids.end())) {
    if (const auto* all = state_->memories.find(key_of(id))) collect(*all);
  }
  if (filter.ids.empty()) {
    for (const auto& group : state_->memories.groups()) collect(group.second.begin()->second);
  }
  std::ranges::stable_sort(found, {}, [](const auto& one) { return -one.entry->time; });
  std::vector<memory_record> page;
  for (const auto& [author, entry] :
       std::span(found).subspan(std::min(filter.offset, found.size()))) {
    page.push_back({entry->id, entry->text, *author, entry->time, entry->metadata});
    if (page.size() == filter.count) break;
  }
  return page;
}

bool replica::has_own_embedder(const memory_id& id) const {
  const auto* copy = state_->preferred_copy(id);
  return copy != nullptr && is_embedded_as(*copy->entry, options());
}

messages::result<std::vector<float>, error> replica::vector_of(const memory_id& id) const {
  const auto* copy = state_->preferred_copy(id);
  if (copy == nullptr) return messages::failure{error{fault::invalid, "there is no such memory"}};
  return state_->vector_of(*copy->author, *copy->entry);
}

}  // namespace starling::knowledge
