#include "actors/knowledge/agent/agent_core.hpp"

#include <doctest/doctest.h>

#include "actors/knowledge/agent/agent_report.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"

using namespace starling;
using namespace starling::knowledge;

namespace {

using namespace std::chrono_literals;

/// A coordinator and one scout on virtual time. The test plays both peers.
struct linked_agent_cores {
  using identity = std::shared_ptr<const messages::identity>;
  static constexpr actors::session_id link{1};

  linked_agent_cores() {
    hub_options.replica = {.identity = hub_key, .incarnation = 1, .coordinators = {hub_key->id()}};
    const actors::ticket_terms terms{.role = "scout", .expires = std::chrono::sys_seconds(1000h)};
    scout_options.replica = {
        .identity = scout_key,
        .incarnation = 2,
        .invitation = issue_ticket(*hub_key, terms, actors::entropy_from_seed(2))->invitation};
    scout_options.name = "east";
    scout_options.measure_load = [] { return agent_load{37, 512}; };
  }

  void connect(const std::string& role = "scout") {
    hub.emplace(hub_options, now);
    scout.emplace(scout_options, now);
    hub->handle(joined(scout_key, role), now);
    scout->handle(joined(hub_key, "inviter"), now);
    pass(0s);
  }
  static actors::peer_joined joined(const identity& who, const std::string& role) {
    return {link, who->id(), who->signing().public_key(), role};
  }

  void pass(std::chrono::milliseconds time) {
    now = {now.steady + time, now.wall + time};
    while (forward(*hub, *scout) + forward(*scout, *hub) > 0) continue;
  }
  std::size_t forward(agent_core& from, agent_core& to) {
    const auto effects = from.flush(now);
    for (const auto& command : effects.commands) {
      if (const auto* message = std::get_if<actors::send_message>(&command))
        to.handle(actors::message_received{link, {}, message->payload}, now);
      if (const auto* end = std::get_if<actors::disconnect_session>(&command)) ends.push_back(*end);
      peer_bans += std::holds_alternative<actors::ban_peer>(command) ? 1 : 0;
    }
    return effects.commands.size();
  }

  identity hub_key = actors::identity_from(actors::entropy_from_seed(1));
  identity scout_key = actors::identity_from(actors::entropy_from_seed(2));
  actors::peer_time now{messages::time_point(1h), messages::wall_time(1h)};
  agent_core_options hub_options;
  agent_core_options scout_options;
  std::optional<agent_core> hub;
  std::optional<agent_core> scout;
  std::vector<actors::disconnect_session> ends;
  int peer_bans = 0;
};

TEST_CASE_FIXTURE(linked_agent_cores, "an agent sends a write at the next interval") {
  connect();
  REQUIRE_FALSE(scout->logs().learn("s", "a", 1, "", now.wall));
  pass(999ms);
  CHECK_FALSE(hub->logs().best("s"));
  CHECK(scout->next_deadline(now) == now.steady + 1ms);
  pass(1ms);
  CHECK(hub->logs().best("s"));
  CHECK(ends.empty());
}

TEST_CASE_FIXTURE(linked_agent_cores, "with an interval of zero an agent sends a write at once") {
  scout_options.sync_interval = {};
  connect();
  REQUIRE_FALSE(scout->logs().learn("s", "a", 1, "", now.wall));
  pass(0s);
  CHECK(hub->logs().best("s"));
}

TEST_CASE_FIXTURE(linked_agent_cores, "an agent adopts the coordinator's number of liars") {
  hub_options.replica.byzantine = 2;
  for (const bool adopts : {true, false}) {
    scout_options.adopts_byzantine = adopts;
    connect();
    CHECK(scout->stats(now.steady).byzantine == (adopts ? 2 : 0));
  }
}

TEST_CASE_FIXTURE(linked_agent_cores, "an agent leaves a swarm with another dimension") {
  scout_options.replica.dimension = 8;
  connect();
  REQUIRE(ends.size() == 1);
  CHECK(is_permanent(ends[0].reason));
  CHECK(ends[0].detail.find("dimension 384") != std::string::npos);
}

TEST_CASE_FIXTURE(linked_agent_cores, "a coordinator rejects a role that it does not grant") {
  connect("peer");
  REQUIRE(ends.size() == 1);
  CHECK(ends[0].reason == actors::close_reason::ticket_foreign);
  CHECK(hub->stats(now.steady).connected == 0);
}

TEST_CASE_FIXTURE(linked_agent_cores, "a heartbeat's load is shown for two minutes") {
  connect();
  const auto seen = [&](messages::duration later) {
    const auto all = hub->agents(now.steady + later);
    return all.at(all.at(0).id == scout_key->id() ? 0 : 1);
  };
  CHECK(seen(0s).name == "east");
  CHECK(seen(119s).load.value().cpu_percent == 37);
  CHECK_FALSE(seen(120s).load);
  pass(30s);
  CHECK(seen(119s).load);
  CHECK(agents_as_json({seen(0s)}).find(R"("cpu_percent":37)") != std::string::npos);
  CHECK(knowledge_metrics(hub->stats(now.steady)).find("\nstarling_knowledge_agents 2\n") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(linked_agent_cores, "an altered heartbeat ends the session") {
  connect();
  auto heartbeat = signed_heartbeat("east", {1, 2}, *scout_key);
  heartbeat.free_mb = 3;
  hub->handle(actors::message_received{link, {}, encode_agent_message(heartbeat)}, now);
  pass(0s);
  REQUIRE(ends.size() == 1);
  CHECK(ends[0].reason == actors::close_reason::protocol_error);
}

TEST_CASE_FIXTURE(linked_agent_cores, "a ban removes an author's memories and closes its links") {
  connect();
  const std::vector<float> vector(384, 1);
  REQUIRE(scout->logs().remember("text", vector, now.wall));
  pass(1s);
  CHECK(hub->recall(vector, 5, {}).size() == 1);
  REQUIRE_FALSE(hub->logs().ban(scout_key->id(), "test"));
  pass(0s);
  CHECK(hub->recall(vector, 5, {}).empty());
  CHECK(peer_bans == 1);
}

TEST_CASE("an agent's messages have fixed bytes and limits") {
  const auto bytes = encode_agent_message(swarm_settings{384, "a", 1});
  CHECK(messages::to_hex(bytes) == "c1920093cd0180a16101");
  CHECK(std::get<swarm_settings>(decode_agent_message(bytes).value()).dimension == 384);
  CHECK_FALSE(decode_agent_message(std::span(bytes).first(bytes.size() - 1)));
  CHECK_FALSE(decode_agent_message(encode_agent_message(swarm_settings{0, "a", 1})));
  CHECK_FALSE(decode_agent_message(encode_agent_message(swarm_settings{1, "a", 1001})));
  CHECK_FALSE(decode_agent_message(encode_agent_message(agent_heartbeat{"a", 101})));
  CHECK_FALSE(decode_agent_message(encode_agent_message(agent_heartbeat{std::string(65, 'a')})));
}

}  // namespace
