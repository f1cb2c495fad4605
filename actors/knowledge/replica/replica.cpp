#include "actors/knowledge/replica/replica.hpp"

#include <algorithm>
#include <cmath>

#include "actors/knowledge/replica/record_list.hpp"
#include "actors/knowledge/replica/replica_state.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr std::string_view exported_state_prefix = "starling-knowledge-1\n";

std::string_view replica_options_problem(const replica_options& options) {
  const author_quota& quota = options.quota;
  if (!options.identity) return "an agent needs an identity";
  if (!actors::is_peer_name(options.network)) {
    return "the network's name must be 1 to 64 bytes of printable text";
  }
  if (!(options.discount >= 0 && options.discount <= 0.999)) {
    return "the discount must be from 0 to 0.999";
  }
  if (!(options.step >= 0 && options.step <= 1)) return "the step must be from 0 to 1";
  if (options.dimension == 0 || options.dimension > dimension_max) {
    return "the dimension must be from 1 to 8192";
  }
  if (options.embedder.empty() || options.embedder.size() > embedder_name_max ||
      !is_utf8(options.embedder)) {
    return "the embedder's name must be 1 to 256 bytes of UTF-8";
  }
  if (std::min({quota.patterns, quota.memories, quota.fields, quota.bytes}) == 0 ||
      quota.bytes > std::size_t{1} << 36U) {
    return "each quota must be at least 1, and that of bytes at most 64 GiB";
  }
  if (options.byzantine >= options.authors_max) {
    return "byzantine must be less than the limit of authors";
  }
  if (options.invitation && !actors::has_valid_signature(*options.invitation)) {
    return "the ticket was altered: its signature does not match its contents";
  }
  return {};
}

}  // namespace

void memory_view::before_change(const author_id& author, const memory_entry* from,
                                const memory_entry* to) {
  const auto* changed = to != nullptr ? to : from;
  if (changed == nullptr || (from != nullptr && to != nullptr)) return;
  const auto [place, is_new] = added_.try_emplace({changed->id, author}, to != nullptr);
  if (!is_new) added_.erase(place);
}

std::vector<memory_change> memory_view::take_changes() {
  std::vector<memory_change> changes;
  for (const auto& [key, added] : std::exchange(added_, {})) {
    changes.push_back({key.first, key.second, added});
  }
  return changes;
}

replica_state::replica_state(replica_options checked)
    : options(std::move(checked)),
      own(*authors.try_emplace(options.identity->id()).first),
      patterns(
          {own.first, options.byzantine, options.discount, options.quota.patterns, options.step}),
      // Copies of an agent can each fill the quota before they meet.
      memories(4 * options.quota.memories),
      graph(options.quota.fields),
      last_signed{options.incarnation & integer_max, 0} {}

replica::replica(std::unique_ptr<replica_state> state) : state_(std::move(state)) {}
replica::replica(replica&& other) noexcept = default;
replica& replica::operator=(replica&& other) noexcept = default;
replica::~replica() = default;

messages::result<replica, error> replica::open(replica_options options, wall_time now) {
  if (const auto problem = replica_options_problem(options); !problem.empty()) {
    return messages::failure{error{fault::invalid, std::string(problem)}};
  }
  if (options.invitation) {
    options.coordinators.insert(messages::peer_id_of(options.invitation->inviter));
  }
  if (!options.verifier) options.verifier = std::make_shared<batch_verifier>();
  replica made(std::make_unique<replica_state>(std::move(options)));
  replica_state& self = *made.state_;
  made.advance(now);
  status wrong = self.authorise({.network = self.options.network,
                                 .invitation = self.options.invitation,
                                 .author = self.own.first});
  if (!wrong && self.options.store) wrong = self.load();
  if (!wrong) wrong = self.carry_bans();
  if (wrong) return messages::failure{*wrong};
  return made;
}

const replica_options& replica::options() const {
  return state_->options;
}

void replica::set_byzantine(std::size_t byzantine) {
  state_->options.byzantine = byzantine;
  state_->patterns.set_byzantine(byzantine);
}

std::optional<action_estimate> replica::best(std::string_view state,
                                             std::span<const std::string> actions) const {
  const auto& known = state_->patterns.estimates(state);
  const action_estimate* found = nullptr;
  const auto consider = [&](const action_estimate& one) {
    if (found == nullptr || one.value > found->value) found = &one;
  };
  if (actions.empty()) std::ranges::for_each(known, consider);
  for (const std::string& action : actions) {
    const auto place = std::ranges::lower_bound(known, action, {}, &action_estimate::action);
    if (place != known.end() && place->action == action) consider(*place);
  }
  if (found == nullptr) return std::nullopt;
  return *found;
}

std::vector<action_estimate> replica::estimates(std::string_view state) const {
  return state_->patterns.estimates(state);
}

std::optional<stored_memory> replica::memory(const memory_id& id) const {
  const auto* all = state_->memories.find(key_of(id));
  if (all == nullptr) return std::nullopt;
  stored_memory out{all->front().entry->text, {}};
  for (const auto& one : *all) out.authors.push_back(*one.author);
  return out;
}

std::optional<graph_field> replica::field(std::string_view node, std::string_view name) const {
  return state_->graph.field({node, name});
}

std::vector<graph_field> replica::fields(std::string_view node) const {
  return state_->graph.fields(node);
}

void replica::watch_graph(bool on) {
  state_->graph.watch(on);
}

void replica::advance(wall_time now) {
  state_->now = std::max(0.0, milliseconds_of(now));
  state_->graph.advance(state_->now);
}

std::optional<replica::wall_time> replica::next_deadline() const {
  const auto due = state_->graph.next_due();
  if (!due) return std::nullopt;
  // A day at most, so that a far time overflows nobody's timer.
  const double time = std::min(*due, state_->graph.now() + 86'400'000);
  return wall_time(std::chrono::microseconds(std::llround(time * 1000) + 1));
}

std::vector<banned_author> replica::bans() const {
  std::vector<banned_author> out;
  for (const auto& one : state_->bans)
    out.emplace_back(one.second.summary).lifted = state_->is_lifted(one.first);
  return out;
}

status replica::seal(wall_time now) {
  advance(now);
  if (auto wrong = purge()) return wrong;
  return state_->seal();
}

messages::result<std::vector<std::byte>, error> replica::export_state(wall_time now) {
  if (auto wrong = seal(now)) return messages::failure{*wrong};
  std::vector<record> records;
  for (const auto& one : state_->bans) {
    if (one.second.summary.shared) records.push_back(one.second.proof);
  }
  for (const auto& author : state_->authors) {
    for (const auto& held : author.second.log.batches()) {
      auto bytes = state_->bytes_of(*held.second);
      if (!bytes) return messages::failure{bytes.error()};
      records.push_back({record_kind::batch, std::move(*bytes)});
    }
  }
  std::size_t size = 0;
  for (const record& one : records) size += size_of(one);
  return packed(size, [&](messages::msgpack_writer& out) {
    out.raw(messages::bytes_of(exported_state_prefix));
    write_records(out, records);
  });
}

messages::result<merge_counts, error> replica::merge(std::span<const std::byte> exported,
                                                     wall_time now) {
  const std::string_view text(reinterpret_cast<const char*>(exported.data()), exported.size());
  if (!text.starts_with(exported_state_prefix)) {
    return messages::failure{
        error{fault::malformed,
              "this is not an exported state that this release reads: it does not "
              "begin with the line \"starling-knowledge-1\""}};
  }
  const auto list = exported.subspan(exported_state_prefix.size());
  messages::msgpack_reader trial(list);
  read_records(trial, list.size(), [](record_kind /*kind*/, replica_state::bytes /*bytes*/) {});
  trial.finish();
  if (!trial.ok()) return malformed("the exported state", trial);
  advance(now);
  merge_counts counts;
  status failed;
  messages::msgpack_reader in(list);
  read_records(in, list.size(), [&](record_kind kind, replica_state::bytes bytes) {
    if (failed) return;
    const status wrong = state_->accept(kind, bytes, 0, counts);
    if (wrong && wrong->kind == fault::storage) failed = wrong;
  });
  if (!failed) failed = purge();
  if (failed) return messages::failure{*failed};
  return counts;
}

replica_changes replica::take_changes() {
  replica_state& self = *state_;
  replica_changes changes{self.memories.take_changes(), self.graph.take_changes(),
                          std::exchange(self.new_bans, {})};
  std::erase_if(changes.fields, [](const auto& one) { return is_reserved_node(one.node); });
  for (const auto& one : changes.memories) {
    if (one.added && one.author == self.own.first && !has_own_embedder(one.id))
      self.reembedded[std::hash<std::string>()(self.preferred_copy(one.id)->entry->text)] = one.id;
  }
  const auto note_evictions = [&](const auto& view, const char* what) {
    if (view.evictions() > 0)
      self.warnings.try_emplace(std::string("an author exceeds its quota, so its oldest ") + what +
                                " are dropped");
  };
  note_evictions(self.patterns, "patterns");
  note_evictions(self.memories, "memories");
  note_evictions(self.graph, "fields");
  for (auto& [text, is_reported] : self.warnings) {
    if (!std::exchange(is_reported, true)) changes.warnings.push_back(text);
  }
  return changes;
}

replica_statistics replica::statistics() const {
  const replica_state& self = *state_;
  replica_statistics out{.patterns = self.patterns.key_count(),
                         .visits = self.patterns.visits(),
                         .memories = self.memories.key_count(),
                         .nodes = self.graph.group_count(),
                         .fields = self.graph.key_count(),
                         .waiting_fields = self.graph.waiting_count(),
                         .unsigned_entries = self.unsigned_count(),
                         .banned = self.bans.size(),
                         .rejected_records = self.rejected_records,
                         .lag_seconds = self.lag_seconds};
  for (const auto node : {tombstones_node, former_keys_node}) {
    if (const auto* reserved = self.graph.find_group(node)) {
      --out.nodes;
      out.fields -= reserved->size();
    }
  }
  for (const auto& [id, author] : self.authors) {
    if (author.log.bytes() + author.live_bytes() > 0) ++out.authors;
    out.batches += author.log.batches().size();
    out.log_bytes += author.log.bytes();
  }
  return out;
}

std::vector<author_statistics> replica::authors() const {
  std::vector<author_statistics> out;
  for (const auto& [id, author] : state_->authors) {
    if (author.log.bytes() + author.live_bytes() == 0) continue;
    const auto& ticket = id == state_->own.first ? state_->options.invitation
                                                 : author.log.batches().begin()->second->invitation;
    out.push_back({id, ticket ? messages::printable(ticket->role) : "",
                   std::get<0>(author.shares).count, std::get<1>(author.shares).count,
                   std::get<2>(author.shares).count, author.live_bytes()});
  }
  return out;
}

const merge_counts& replica::loaded() const {
  return state_->loaded;
}

status replica::accept(record_kind kind, std::span<const std::byte> bytes, std::uint64_t source,
                       wall_time now, merge_counts& counts) {
  advance(now);
  return state_->accept(kind, bytes, source, counts);
}

std::vector<new_record> replica::take_new_records() {
  return std::exchange(state_->new_records, std::vector<new_record>())
      .value_or(std::vector<new_record>());
}

std::vector<log_head> replica::heads() const {
  std::vector<log_head> out;
  for (const auto& author : state_->authors) author.second.log.append_heads(out);
  return out;
}

std::vector<author_id> replica::shared_bans() const {
  std::vector<author_id> out;
  for (const auto& [id, ban] : state_->bans) {
    if (ban.summary.shared) out.push_back(id);
  }
  return out;
}

std::uint64_t replica::revision() const {
  return state_->revision;
}

void replica::find_missing(const log_range& range, std::vector<log_range>& missing) const {
  if (state_->bans.contains(range.author)) return;
  const author_log* log = state_->log_of(range.author);
  if (log != nullptr) return log->append_missing(range, missing);
  missing.push_back(range);
}

bool replica::contradicts(const log_head& head) const {
  const author_log* log = state_->log_of(head.range.author);
  if (log == nullptr) return false;
  const batch* held = log->find({head.range.incarnation, head.range.last});
  return held != nullptr && held->hash != head.hash;
}

std::optional<std::uint64_t> replica::first_held(const log_range& range) const {
  const author_log* log = state_->log_of(range.author);
  if (log == nullptr) return std::nullopt;
  const auto first = log->batches().lower_bound({range.incarnation, range.first});
  if (first == log->batches().end() || first->first > log_position{range.incarnation, range.last}) {
    return std::nullopt;
  }
  return first->first.sequence;
}

std::optional<record> replica::record_of(const author_id& author,
                                         std::optional<log_position> position) const {
  if (!position) {
    const auto ban = state_->bans.find(author);
    if (ban == state_->bans.end() || !ban->second.summary.shared) return std::nullopt;
    return ban->second.proof;
  }
  const author_log* log = state_->log_of(author);
  const batch* held = log != nullptr ? log->find(*position) : nullptr;
  if (held == nullptr) return std::nullopt;
  auto bytes = state_->bytes_of(*held);
  if (!bytes) return std::nullopt;
  return record{record_kind::batch, std::move(*bytes)};
}

}  // namespace starling::knowledge
