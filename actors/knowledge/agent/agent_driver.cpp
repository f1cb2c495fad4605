#include "actors/knowledge/agent/agent_driver.hpp"

#include <algorithm>

#include "actors/knowledge/agent/agent_host_driver.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"
#include "messages/text/printable.hpp"

namespace starling::knowledge {

namespace {

using actors::peer_time;

void throw_if_failed(const status& problem) {
  if (problem) throw agent_error(*problem);
}

template <class Value>
Value value_or_throw(messages::result<Value, error> result) {
  if (!result) throw agent_error(result.error());
  return *std::move(result);
}

/// On the caller's thread, so that a model does not delay the actor.
std::vector<float> embed_for(const agent_state& state, const std::string& text, bool is_query) {
  const auto& with = state.embedders;
  const auto& embedder = is_query ? with.searched : with.stored;
  const auto whole = (is_query ? with.query_prefix : with.text_prefix) + text;
  auto vector = embedder->embed(whole);
  if (!vector) throw agent_error(fault::invalid, vector.error());
  if (const auto warning = embedder->warning_for(whole); !warning.empty())
    state.log("warning: " + warning);
  return *std::move(vector);
}

/// A coordinator disconnects a banned agent, so the replica may never get the record of its ban.
template <class Function>
void write_to(agent_state& state, const Function& function) {
  if (const auto link = state.connection(); link.is_banned)
    throw agent_error(fault::banned, link.problem);
  state.call([&](agent_core& core, peer_time now) {
    function(core, now);
    ++state.writes;
  });
}

/// Waits briefly for the coordinator to confirm the latest writes.
void deliver_last_writes(agent& closing, agent_state& state) {
  if (!state.connection().dials || state.watchers->is_in_callback()) return;
  const std::uint64_t writes = state.writes;
  if (state.settled_writes.exchange(writes) == writes) return;
  std::string problem;
  try {
    if (closing.sync(std::chrono::seconds(state.has_folder ? 1 : 5))) return;
    problem = state.connection().problem;
  } catch (const agent_error& failure) {
    problem = failure.what();
  }
  if (state.has_folder) return;
  state.log(
      "warning: the coordinator has not confirmed the latest writes, and without a folder "
      "they may be lost" +
      (problem.empty() ? "" : ": " + problem));
}

void require_coordinator(const agent_state& state, const std::string& action) {
  if (state.role == "coordinator") return;
  throw agent_error(fault::not_authorised,
                    "only a coordinator may " + action + ", and this agent " +
                        (state.role.empty() ? "works alone" : "is a " + state.role));
}

actors::ticket_terms agent_ticket_terms(const agent_state& state, const std::string& role,
                                        std::chrono::seconds valid_for) {
  using namespace std::chrono;
  require_coordinator(state, "invite");
  if (std::ranges::count(ticket_roles, role) == 0) {
    throw agent_error(fault::invalid, "'" + messages::printable(role) +
                                          "' is not a role (accepted: worker, specialist, scout)");
  }
  if (valid_for < seconds(1) || valid_for > years(100))
    throw agent_error(fault::invalid, "a ticket is valid for 1 second to 100 years");
  return {state.peer.network, role, ceil<seconds>(system_clock::now()) + valid_for};
}

std::vector<field_entry> fields_of_node(agent_state& state, const std::string& node) {
  return state.call([&](agent_core& core, peer_time /*now*/) {
    std::vector<field_entry> entries;
    for (auto& field : core.logs().fields(node)) entries.push_back(std::move(field.entry));
    return entries;
  });
}

graph_watch watch_nodes(agent_state& state, const std::string& name, bool is_prefix,
                        graph_callback callback) {
  state.call([](agent_core& core, peer_time /*now*/) { core.logs().watch_graph(true); });
  return state.watchers->add(name, is_prefix, std::move(callback));
}

}  // namespace

void graph_node::put(const std::string& field, field_value value) const {
  write_to(*state_, [&](agent_core& core, peer_time now) {
    throw_if_failed(core.logs().put(name_, field, std::move(value), now.wall));
  });
}

field_value graph_node::get(const std::string& field) const {
  return state_->call([&](agent_core& core, peer_time /*now*/) {
    auto found = core.logs().field(name_, field);
    return found ? std::move(found->entry.value) : field_value();
  });
}

std::map<std::string, field_value> graph_node::get() const {
  std::map<std::string, field_value> values;
  for (auto& entry : fields_of_node(*state_, name_)) {
    if (entry.value.index() != 0) values.emplace(std::move(entry.field), std::move(entry.value));
  }
  return values;
}

graph_watch graph_node::watch(graph_callback callback) const {
  return watch_nodes(*state_, name_, false, std::move(callback));
}

agent::agent(const agent_options& options)
    : state_(std::make_shared<agent_state>(options, false)) {}

agent agent::join(const std::string& url, const agent_options& options) {
  const auto http_url = coordinator_http_url(url);
  if (options.ticket.empty()) {
    throw agent_error(fault::not_authorised,
                      "joining needs a ticket from the coordinator; see `starling agent invite`");
  }
  agent joining(options);
  joining.state_->connect(http_url, options);
  return joining;
}

agent agent::coordinator(const agent_options& options) {
  return agent(std::make_shared<agent_state>(options, true));
}

agent& agent::operator=(agent&& other) noexcept {
  agent previous(std::move(other));
  std::swap(state_, previous.state_);
  return *this;
}

agent::~agent() {  // NOLINT(bugprone-exception-escape): only from its own callback, which is a bug
  close();
}

void agent::close() {
  if (!state_) return;
  deliver_last_writes(*this, *state_);
  state_->close();
}

const author_id& agent::id() const {
  return state_->id;
}

const std::string& agent::role() const {
  return state_->role;
}

const std::string& agent::ticket() const {
  return state_->ticket;
}

void agent::learn(const std::string& state, const std::string& action, double reward,
                  const std::string& next_state) {
  write_to(*state_, [&](agent_core& core, peer_time now) {
    throw_if_failed(core.logs().learn(state, action, reward, next_state, now.wall));
  });
}

std::optional<action_estimate> agent::best(const std::string& state,
                                           const std::vector<std::string>& actions) const {
  return state_->call(
      [&](agent_core& core, peer_time /*now*/) { return core.logs().best(state, actions); });
}

memory_id agent::remember(const std::string& text) {
  return store({text});
}

memory_id agent::remember(const std::string& text, const std::vector<float>& vector) {
  return store({text, vector});
}

memory_id agent::store(const memory_content& content) {
  const auto text = content.text.value_or("");
  const auto vector = content.vector ? *content.vector : embed_for(*state_, text, false);
  memory_id stored;
  write_to(*state_, [&](agent_core& core, peer_time now) {
    stored = value_or_throw(core.logs().remember(text, vector, now.wall, content.metadata));
  });
  return stored;
}

memory_id agent::update(const memory_id& id, const memory_content& content) {
  if (content.vector ? content.vector->empty() : !content.text && !content.metadata)
    throw agent_error(fault::invalid, "an update needs a text, a vector or metadata");
  const auto vector = content.text && !content.vector
                          ? embed_for(*state_, *content.text, false)
                          : content.vector.value_or(std::vector<float>());
  memory_id stored;
  write_to(*state_, [&](agent_core& core, peer_time now) {
    const auto text = content.text.value_or(core.logs().memory(id).value_or(stored_memory()).text);
    stored = value_or_throw(core.logs().update(id, text, vector, now.wall, content.metadata));
  });
  return stored;
}

void agent::forget(const std::vector<memory_id>& ids) {
  write_to(*state_, [&](agent_core& core, peer_time now) {
    throw_if_failed(core.logs().forget(ids, now.wall));
  });
}

std::vector<memory_record> agent::memories(const memory_filter& filter) const {
  throw_if_failed(check(filter.where));
  return state_->call(
      [&](agent_core& core, peer_time /*now*/) { return core.logs().memories(filter); });
}

std::vector<recalled_memory> agent::recall(const std::string& text, std::size_t count,
                                           const recall_options& options) const {
  const auto vector = embed_for(*state_, text, true);
  return state_->call([&](agent_core& core, peer_time /*now*/) {
    return core.recall(vector, count, options, true);
  });
}

std::vector<recalled_memory> agent::recall(const std::vector<float>& vector, std::size_t count,
                                           const recall_options& options) const {
  return state_->call(
      [&](agent_core& core, peer_time /*now*/) { return core.recall(vector, count, options); });
}

std::vector<field_entry> agent::read_fields(const std::string& node) const {
  return fields_of_node(*state_, node);
}

void agent::write_fields(const std::vector<field_entry>& entries) {
  write_to(*state_, [&](agent_core& core, peer_time now) {
    for (const auto& entry : entries) throw_if_failed(core.logs().put_dated(entry, now.wall));
  });
}

graph_watch agent::watch_graph(const std::string& prefix, graph_callback callback) const {
  return watch_nodes(*state_, prefix, true, std::move(callback));
}

agent_stats agent::stats() const {
  auto all = state_->call([](agent_core& core, peer_time now) { return core.stats(now.steady); });
  all.problem = state_->connection().problem;
  return all;
}

std::vector<known_agent> agent::agents() const {
  return state_->call([](agent_core& core, peer_time now) { return core.agents(now.steady); });
}

std::vector<std::byte> agent::export_state() {
  return state_->call([](agent_core& core, peer_time now) {
    return value_or_throw(core.logs().export_state(now.wall));
  });
}

merge_counts agent::merge(std::span<const std::byte> exported) {
  return state_->call([&](agent_core& core, peer_time now) {
    return value_or_throw(core.logs().merge(exported, now.wall));
  });
}

void agent::ban(const author_id& author, const std::string& reason) {
  state_->call([&](agent_core& core, peer_time /*now*/) {
    throw_if_failed(core.logs().ban(author, reason));
  });
}

void agent::lift_ban(const author_id& author) {
  state_->call(
      [&](agent_core& core, peer_time /*now*/) { throw_if_failed(core.logs().lift_ban(author)); });
}

void agent::adopt_bans(const author_id& former_coordinator) {
  state_->call([&](agent_core& core, peer_time /*now*/) {
    throw_if_failed(core.logs().adopt_bans(former_coordinator));
  });
}

std::vector<banned_author> agent::bans() const {
  return state_->call([](agent_core& core, peer_time /*now*/) { return core.logs().bans(); });
}

bool agent::sync(messages::duration timeout, const std::function<void()>& while_waiting) {
  using namespace std::chrono_literals;
  const auto start = std::chrono::steady_clock::now();
  const bool is_coordinator = state_->role == "coordinator";
  if (!is_coordinator && !state_->connection().dials)
    throw agent_error(fault::invalid, "this agent has not joined a swarm");
  const auto seal_and_probe = [&](agent_core& core, peer_time now) {
    throw_if_failed(core.logs().seal(now.wall));
    return is_coordinator ? 0 : core.probe();
  };
  const std::uint64_t writes = state_->writes;
  const auto first = state_->call(seal_and_probe);
  if (is_coordinator) return true;
  for (messages::duration pause = 1ms;; pause = std::min<messages::duration>(2 * pause, 50ms)) {
    std::this_thread::sleep_for(pause);
    if (state_->call([](agent_core& core, peer_time) { return core.confirmed_probe(); }) >= first) {
      if (state_->settled_writes < writes) state_->settled_writes = writes;
      return true;
    }
    if (const auto reason = rejection()) throw agent_error(fault::not_authorised, *reason);
    if (std::chrono::steady_clock::now() - start >= timeout) return false;
    if (while_waiting) while_waiting();
    state_->call(seal_and_probe);
  }
}

std::optional<std::string> agent::rejection() const {
  const auto link = state_->connection();
  return link.gave_up ? std::optional(link.problem) : std::nullopt;
}

std::string agent::invite(const std::string& role, std::chrono::seconds valid_for) const {
  const auto terms = agent_ticket_terms(*state_, role, valid_for);
  return to_text(issue_ticket(*state_->peer.identity, terms, actors::fresh_entropy()).value());
}

std::string agent::renew(const author_id& member, std::string role,
                         std::chrono::seconds valid_for) const {
  if (std::ranges::count(bans(), member, &banned_author::author) > 0)
    throw agent_error(
        fault::banned,
        "a banned agent cannot be renewed; once its ban is lifted, give it a new ticket");
  for (const auto& one : agents()) {
    if (role.empty() && one.id == member) role = one.role;
  }
  const auto terms = agent_ticket_terms(*state_, role.empty() ? "scout" : role, valid_for);
  return to_text(actors::peer_ticket{{}, issue_invitation(*state_->peer.identity, terms, member)});
}

std::string agent::listen(const std::string& address, const std::filesystem::path& certificate,
                          const std::filesystem::path& tls_key) {
  require_coordinator(*state_, "listen");
  return state_->listen(address, certificate, tls_key);
}

transports::channel_events agent::accept(std::unique_ptr<transports::channel> channel) {
  require_coordinator(*state_, "accept agents");
  return state_->accept(std::move(channel));
}

}  // namespace starling::knowledge
