#include "actors/knowledge/agent/agent_core.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr std::string_view byzantine_setting = "byzantine";

/// The folder keeps the number of liars that was last in effect, until another is set or adopted.
replica open_agent_replica(const agent_core_options& options, messages::wall_time now) {
  auto settings = options.replica;
  if (options.adopts_byzantine && settings.store) {
    const auto stored =
        settings.store->read(record_kind::setting, messages::bytes_of(byzantine_setting), 0, 16);
    if (!stored) throw agent_error(stored.error());
    const auto* digits = reinterpret_cast<const char*>(stored->data());
    std::from_chars(digits, digits + stored->size(), settings.byzantine);
  }
  auto opened = replica::open(std::move(settings), now);
  if (!opened) throw agent_error(opened.error());
  if (const auto& store = options.replica.store; store && !options.adopts_byzantine) {
    const auto problem = store->put(record_kind::setting, messages::bytes_of(byzantine_setting),
                                    messages::bytes_of(std::to_string(options.replica.byzantine)));
    if (problem) throw agent_error(*problem);
  }
  for (const auto& [name, value] : options.folder_settings) {
    if (auto problem = options.replica.store->put(record_kind::setting, messages::bytes_of(name),
                                                  messages::bytes_of(value)))
      throw agent_error(*problem);
  }
  return *std::move(opened);
}

std::string describe_embedder(const std::string& name, std::size_t dimension) {
  return "'" + messages::printable(name) + "' with dimension " + std::to_string(dimension);
}

std::string describe_agent(const actors::peer_joined& joined) {
  return messages::printable(joined.role) + ' ' + messages::to_hex(joined.peer.bytes());
}

}  // namespace

agent_core::agent_core(agent_core_options options, actors::peer_time now)
    : options_(std::move(options)),
      is_coordinator_(options_.replica.coordinators.contains(options_.replica.identity->id())),
      replica_(open_agent_replica(options_, now.wall)),
      index_(replica_, options_.embedders, options_.tiers),
      tick_due_(now.steady) {
  if (const auto& first = replica_.loaded().first_rejection) {
    effects_.lines.push_back("warning: " + std::to_string(replica_.loaded().rejected) +
                             " entries in the folder are not used: " + first->message);
  }
  apply_changes();
}

void agent_core::handle(const actors::peer_event& event, actors::peer_time now) {
  if (const auto* joined = std::get_if<actors::peer_joined>(&event)) {
    on_joined(*joined);
  } else if (const auto* message = std::get_if<actors::message_received>(&event)) {
    const auto from = sessions_.find(message->session);
    if (from != sessions_.end()) on_message(from->second, message->payload, now);
  } else if (const auto* left = std::get_if<actors::peer_left>(&event)) {
    sessions_.erase(left->session);
    synchronizer_.disconnect(left->session.value);
    if (!is_coordinator_) return;
    const auto& cause = left->cause;
    effects_.lines.push_back(
        messages::to_hex(left->peer.bytes()) + " has left: " +
        (cause.detail.empty() ? std::string(to_string(cause.reason)) : cause.detail));
  } else if (const auto* rejected = std::get_if<actors::peer_rejected>(&event)) {
    if (is_coordinator_) effects_.lines.push_back("rejected a link: " + rejected->cause.detail);
  } else if (const auto* warning = std::get_if<actors::peer_warning>(&event)) {
    effects_.lines.push_back("warning: " + warning->text);
  }
}

void agent_core::on_joined(const actors::peer_joined& joined) {
  if (is_coordinator_ && std::ranges::count(ticket_roles, joined.role) == 0) {
    return disconnect(joined.session, actors::close_reason::ticket_foreign,
                      "the ticket's role is not worker, specialist or scout");
  }
  sessions_.emplace(joined.session, session{joined, is_coordinator_});
  if (!is_coordinator_) return;
  const auto& own = replica_.options();
  send(joined.session, swarm_settings{static_cast<std::uint32_t>(own.dimension), own.embedder,
                                      static_cast<std::uint32_t>(own.byzantine)});
  synchronizer_.connect(joined.session.value);
  effects_.lines.push_back(describe_agent(joined) + " has joined");
}

void agent_core::on_message(session& from, std::span<const std::byte> payload,
                            actors::peer_time now) {
  const auto id = from.joined.session;
  if (is_sync_message(payload)) {
    if (!from.syncs) return;
    const auto problem = synchronizer_.receive(id.value, payload, now.wall);
    if (!problem) return;
    if (!std::exchange(from.has_warned, true)) {
      effects_.lines.push_back("warning: rejected a record from " + describe_agent(from.joined) +
                               ": " + problem->message);
    }
    if (problem->kind == fault::malformed || problem->kind == fault::bad_signature)
      disconnect(id, actors::close_reason::protocol_error, problem->message);
    return;
  }
  if (!is_known_agent_message(payload)) return;
  const auto message = decode_agent_message(payload);
  if (!message) {
    disconnect(id, actors::close_reason::protocol_error, "an agent's message is malformed");
  } else if (const auto* settings = std::get_if<swarm_settings>(&*message)) {
    if (!from.syncs) on_settings(from, *settings, now.steady);
  } else if (const auto* heartbeat = std::get_if<agent_heartbeat>(&*message)) {
    on_heartbeat(from, *heartbeat, now.steady);
  } else if (const auto* asked = std::get_if<sync_probe>(&*message)) {
    send_sync_messages();
    send(id, sync_probe_reply{asked->number, synchronizer_.digest()});
  } else {
    const auto& reply = std::get<sync_probe_reply>(*message);
    if (reply.number <= last_probe_ && reply.digest == synchronizer_.digest())
      confirmed_probe_ = std::max(confirmed_probe_, reply.number);
  }
}

void agent_core::on_settings(session& from, const swarm_settings& settings,
                             messages::time_point now) {
  const auto& own = replica_.options();
  if (settings.dimension != own.dimension || settings.embedder != own.embedder) {
    return disconnect(from.joined.session, actors::close_reason::wrong_network,
                      "the swarm's embedder is " +
                          describe_embedder(settings.embedder, settings.dimension) +
                          ", but the agent's is " + describe_embedder(own.embedder, own.dimension));
  }
  if (options_.adopts_byzantine && settings.byzantine != own.byzantine) {
    replica_.set_byzantine(settings.byzantine);
    if (const auto& store = options_.replica.store) {
      warn(store->put(record_kind::setting, messages::bytes_of(byzantine_setting),
                      messages::bytes_of(std::to_string(settings.byzantine))));
    }
  }
  from.syncs = true;
  synchronizer_.connect(from.joined.session.value);
  heartbeat_due_ = now;
}

void agent_core::on_heartbeat(session& from, const agent_heartbeat& heartbeat,
                              messages::time_point now) {
  if (!is_signed_by(heartbeat, from.joined.key)) {
    return disconnect(from.joined.session, actors::close_reason::protocol_error,
                      "a heartbeat's signature is wrong");
  }
  from.heartbeat = heartbeat;
  from.heard = now;
}

void agent_core::send(actors::session_id to, const agent_message& message) {
  effects_.commands.emplace_back(actors::send_message{to, encode_agent_message(message)});
}

void agent_core::send_heartbeat(messages::time_point now) {
  const auto load = options_.measure_load ? options_.measure_load() : agent_load{};
  const auto heartbeat = signed_heartbeat(options_.name, load, *options_.replica.identity);
  for (const auto& entry : sessions_) send(entry.first, heartbeat);
  heartbeat_due_ = now + agent_heartbeat_interval;
}

void agent_core::send_sync_messages() {
  for (auto& message : synchronizer_.take_messages()) {
    effects_.commands.emplace_back(
        actors::send_message{actors::session_id{message.to}, std::move(message.bytes)});
  }
}

void agent_core::disconnect(actors::session_id id, actors::close_reason reason,
                            std::string detail) {
  effects_.commands.emplace_back(actors::disconnect_session{id, std::move(detail), reason});
  synchronizer_.disconnect(id.value);
  sessions_.erase(id);
}

void agent_core::warn(const status& problem) {
  if (!problem || problem->message == last_warning_) return;
  last_warning_ = problem->message;
  effects_.lines.push_back("warning: " + last_warning_);
}

agent_effects agent_core::flush(actors::peer_time now) {
  const bool sends_at_once = options_.sync_interval == messages::duration::zero();
  replica_.advance(now.wall);
  if (tick_due_ <= now.steady) {
    warn(synchronizer_.tick(now.wall));
    tick_due_ = now.steady + (sends_at_once ? std::chrono::seconds(1) : options_.sync_interval);
  } else if (sends_at_once) {
    warn(replica_.seal(now.wall));
  }
  if (heartbeat_due_ <= now.steady) send_heartbeat(now.steady);
  apply_changes();
  send_sync_messages();
  return std::exchange(effects_, {});
}

void agent_core::apply_changes() {
  auto changes = replica_.take_changes();
  for (const auto& change : changes.memories) warn(index_.apply(change));
  for (const auto& text : changes.warnings) effects_.lines.push_back("warning: " + text);
  std::ranges::move(changes.fields, std::back_inserter(effects_.changed_fields));
  for (auto& ban : changes.bans) {
    effects_.lines.push_back(messages::to_hex(ban.author.bytes()) + " is banned: " + ban.reason);
    if (is_coordinator_)
      effects_.commands.emplace_back(actors::ban_peer{ban.author, std::move(ban.reason)});
  }
}

messages::time_point agent_core::next_deadline(actors::peer_time now) const {
  const auto due = std::min(tick_due_, heartbeat_due_);
  const auto field_due = replica_.next_deadline();
  // Compared in microseconds, because a field's time may be too far away for the steady clock.
  const auto wait = std::chrono::floor<std::chrono::microseconds>(due - now.steady);
  if (!field_due || *field_due >= now.wall + wait) return due;
  return now.steady + (*field_due - now.wall);
}

std::vector<recalled_memory> agent_core::recall(std::span<const float> vector, std::size_t count,
                                                const recall_options& options, bool is_text) {
  auto found = index_.recall(vector, count, options);
  if (is_text) warn(index_.check_text_search(found));
  return found;
}

std::vector<known_agent> agent_core::agents(messages::time_point now) const {
  const auto& own = replica_.options();
  std::map<author_id, known_agent> by_id;
  for (const auto& author : replica_.authors()) {
    auto& one = by_id[author.author];
    one.role = author.role;
    one.patterns = author.patterns;
    one.memories = author.memories;
    one.fields = author.fields;
  }
  for (const auto& entry : sessions_) {
    const auto& link = entry.second;
    auto& one = by_id[link.joined.peer];
    one.role = link.joined.role;
    one.connected = true;
    if (!link.heartbeat) continue;
    one.name = messages::printable(link.heartbeat->agent_name);
    if (now - link.heard < agent_silence_max)
      one.load = agent_load{link.heartbeat->cpu_percent, link.heartbeat->free_mb};
  }
  auto& self = by_id[own.identity->id()];
  self.name = options_.name;
  self.connected = true;
  if (own.invitation) self.role = own.invitation->role;
  std::vector<known_agent> all;
  for (auto& [id, one] : by_id) {
    one.id = id;
    if (own.coordinators.contains(id)) one.role = "coordinator";
    all.push_back(std::move(one));
  }
  std::stable_partition(all.begin(), all.end(), [](const auto& one) { return one.connected; });
  return all;
}

agent_stats agent_core::stats(messages::time_point now) const {
  const auto& own = replica_.options();
  return {replica_.statistics(), agents(now).size(), sessions_.size(),
          own.byzantine,         own.dimension,      own.embedder};
}

std::uint64_t agent_core::probe() {
  ++last_probe_;
  send_sync_messages();
  for (const auto& entry : sessions_) {
    if (entry.second.syncs) send(entry.first, sync_probe{last_probe_});
  }
  return last_probe_;
}

}  // namespace starling::knowledge
