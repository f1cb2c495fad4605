#pragma once

#include <concepts>
#include <map>
#include <span>

#include "actors/knowledge/agent/agent_types.hpp"
#include "actors/knowledge/patterns/action_estimate.hpp"
#include "transports/channel/channel.hpp"

namespace starling::knowledge {

struct agent_state;

/// Takes the fields that have changed, with their times; an erased field is null. Of several quick
/// changes to one field it may see only the last. All callbacks of an agent share one thread. They
/// may call the agent, but must not close or destroy it.
using graph_callback = std::function<void(const std::vector<field_entry>&)>;
/// Keeps a callback registered. Once the last copy is gone, the callback is not running or called.
using graph_watch = std::shared_ptr<void>;

/// One node of an agent's graph. Its calls throw once the agent is closed.
class graph_node {
 public:
  graph_node(std::shared_ptr<agent_state> state, std::string name)
      : state_(std::move(state)), name_(std::move(name)) {}

  [[nodiscard]] const std::string& name() const { return name_; }
  void put(const std::string& field, field_value value) const;
  template <std::integral Number>
  requires(!std::same_as<Number, bool>) void put(const std::string& field, Number value) const {
    put(field, field_value(static_cast<double>(value)));
  }
  void link(const std::string& field, const std::string& node) const {
    put(field, node_link{node});
  }
  void erase(const std::string& field) const { put(field, field_value()); }
  /// Null if the field is unknown or erased.
  [[nodiscard]] field_value get(const std::string& field) const;
  /// The fields that are not null.
  [[nodiscard]] std::map<std::string, field_value> get() const;
  /// Reports later changes of this node, by whichever author.
  [[nodiscard]] graph_watch watch(graph_callback callback) const;

 private:
  std::shared_ptr<agent_state> state_;
  std::string name_;
};

/// Learns patterns, remembers texts and writes a graph, alone or in a swarm.
///
/// Any thread may call any member. Only `sync` waits for the network. A write is in the folder
/// when its call returns. Failures throw `agent_error`. See docs/guides/agents.md.
class agent {
 public:
  /// An agent that is connected to nobody. Without a ticket it merges what any author has signed.
  explicit agent(const agent_options& options = {});
  /// Returns at once, and keeps a connection to the coordinator that issued `options.ticket`.
  /// `url` is ws, wss, http or https://HOST:PORT[/PREFIX].
  static agent join(const std::string& url, const agent_options& options);
  /// An agent that issues tickets, bans for everyone and relays the others' logs; see `listen`.
  static agent coordinator(const agent_options& options = {});
  agent(agent&& other) noexcept = default;
  agent& operator=(agent&& other) noexcept;
  ~agent();

  [[nodiscard]] const author_id& id() const;
  /// "coordinator", the ticket's role, or empty for an agent that works alone.
  [[nodiscard]] const std::string& role() const;
  /// The ticket in use, with its key; empty without one. Treat it like a password.
  [[nodiscard]] const std::string& ticket() const;

  /// Records one observation. Without `next_state` the episode has ended.
  void learn(const std::string& state, const std::string& action, double reward,
             const std::string& next_state = {});
  /// The action of greatest value among `actions`, or among all known ones if that is empty. None
  /// if nothing is known about any of them.
  [[nodiscard]] std::optional<action_estimate> best(
      const std::string& state, const std::vector<std::string>& actions = {}) const;

  memory_id remember(const std::string& text);
  memory_id remember(const std::string& text, const std::vector<float>& vector);
  /// `remember`, with metadata. Storing a memory again renews its time.
  memory_id store(const memory_content& content);
  /// Replaces a memory, and forgets the old one. A new text or vector gives a new id.
  memory_id update(const memory_id& id, const memory_content& content);
  /// Removes this agent's memories, or for a coordinator anyone's, from every agent that syncs.
  /// Each call signs all the author's entries again, so pass many ids at once.
  void forget(const std::vector<memory_id>& ids);
  /// Newest first.
  [[nodiscard]] std::vector<memory_record> memories(const memory_filter& filter = {}) const;
  /// The memories with the greatest cosine, best first.
  [[nodiscard]] std::vector<recalled_memory> recall(const std::string& text, std::size_t count = 5,
                                                    const recall_options& options = {}) const;
  [[nodiscard]] std::vector<recalled_memory> recall(const std::vector<float>& vector,
                                                    std::size_t count = 5,
                                                    const recall_options& options = {}) const;

  [[nodiscard]] graph_node graph(std::string node) const { return {state_, std::move(node)}; }
  /// A node's fields with their times, null ones included.
  [[nodiscard]] std::vector<field_entry> read_fields(const std::string& node) const;
  /// Writes fields with the times in them. After an error, the entries before it are written.
  void write_fields(const std::vector<field_entry>& entries);
  /// Reports later changes of all nodes whose names begin with `prefix`.
  [[nodiscard]] graph_watch watch_graph(const std::string& prefix, graph_callback callback) const;

  [[nodiscard]] agent_stats stats() const;
  /// Connected agents first, and then by id.
  [[nodiscard]] std::vector<known_agent> agents() const;
  /// All logs and shared bans, for `merge`. It contains no secret key.
  [[nodiscard]] std::vector<std::byte> export_state();
  merge_counts merge(std::span<const std::byte> exported);

  /// Removes all that an author wrote. A coordinator's ban holds for the whole swarm, and
  /// any other agent's only for itself.
  void ban(const author_id& author, const std::string& reason = "by hand");
  [[nodiscard]] std::vector<banned_author> bans() const;
  /// A ban of this agent alone ends. After a coordinator's, the key stays revoked, but the author's
  /// folder may return with a new ticket, and brings its entries.
  void lift_ban(const author_id& author);
  /// On a coordinator: issues again the bans that agents bring from that one, now and later.
  void adopt_bans(const author_id& former_coordinator);

  /// Sends pending writes, and waits until this agent and its coordinator hold the same logs.
  /// Returns false after `timeout`. `while_waiting` is called every 50 ms or sooner, and may throw.
  ///
  /// Errors: not_authorised if the connection was rejected for good; invalid unless it has joined.
  bool sync(messages::duration timeout = std::chrono::seconds(30),
            const std::function<void()>& while_waiting = {});
  /// Why the coordinator has rejected this agent for good, if it has. The agent still works alone.
  [[nodiscard]] std::optional<std::string> rejection() const;

  // For a coordinator. On any other agent these throw not_authorised.

  /// Returns a ticket with a new key, as one line. Treat it like a password.
  [[nodiscard]] std::string invite(const std::string& role = "scout",
                                   std::chrono::seconds valid_for = std::chrono::hours(24)) const;
  /// Returns a ticket without a key, with which an agent's folder keeps its id. The agent may come
  /// from another coordinator. An empty role is the one that it has had, or "scout".
  [[nodiscard]] std::string renew(const author_id& member, std::string role = {},
                                  std::chrono::seconds valid_for = std::chrono::hours(24)) const;
  /// Accepts agents at HOST:PORT, and returns the URL. With two PEM files it uses TLS.
  std::string listen(const std::string& address, const std::filesystem::path& certificate = {},
                     const std::filesystem::path& tls_key = {});
  /// Takes a channel that another server has opened at `agent_channel_path`. It does not block.
  transports::channel_events accept(std::unique_ptr<transports::channel> channel);

  /// Waits up to 5 s (1 s with a folder) for the coordinator to confirm pending writes, and
  /// disconnects. Without a folder, unconfirmed writes cause a warning. The destructor calls it.
  void close();

 private:
  explicit agent(std::shared_ptr<agent_state> state) : state_(std::move(state)) {}
  std::shared_ptr<agent_state> state_;
};

}  // namespace starling::knowledge
