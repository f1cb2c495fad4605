#include "actors/knowledge/agent/agent_driver.hpp"

#include <atomic>
#include <cmath>
#include <future>
#include <mutex>

#include <doctest/doctest.h>

#include "actors/knowledge/agent/sync_latency_driver.hpp"
#include "actors/knowledge/mcp/mcp_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::knowledge;

namespace {

std::optional<fault> fault_of_agent_call(const std::function<void()>& call) {
  try {
    call();
  } catch (const agent_error& error) {
    return error.kind;
  }
  return std::nullopt;
}

TEST_CASE("an agent keeps its key and what it knows in its folder") {
  const support::scratch_folder folder;
  agent first({.folder = folder.path()});
  first.learn("slow_query", "add_index", 0.8);
  first.remember("The east door sticks");
  first.graph("doors/east").put("open", false);
  CHECK(fault_of_agent_call([&] { agent({.folder = folder.path()}); }) == fault::storage);
  first.close();
  CHECK(fault_of_agent_call([&] { first.learn("a", "b", 1); }) == fault::invalid);
  const agent second({.folder = folder.path(), .tiers = true});
  CHECK(second.id() == first.id());
  CHECK(second.best("slow_query").value().action == "add_index");
  CHECK(second.recall("which door sticks?").at(0).text == "The east door sticks");
  CHECK(second.graph("doors/east").get("open") == field_value(false));
}

TEST_CASE("an agent rejects wrong values, and what only a coordinator may do") {
  agent alone({.dimension = 4});
  CHECK(fault_of_agent_call([&] { alone.learn("s", "a", NAN); }) == fault::invalid);
  CHECK(fault_of_agent_call([&] { alone.remember("t", {1, 2}); }) == fault::wrong_dimension);
  CHECK(fault_of_agent_call([&] { alone.remember("t", {0, 0, 0, 0}); }) == fault::invalid);
  CHECK(fault_of_agent_call([&] { (void)alone.recall("t", 0); }) == fault::invalid);
  CHECK(fault_of_agent_call([&] { (void)alone.invite(); }) == fault::not_authorised);
  CHECK(fault_of_agent_call([&] { alone.sync(); }) == fault::invalid);
  CHECK(fault_of_agent_call([] { agent({.tiers = true}); }) == fault::invalid);
  CHECK(alone.stats().patterns + alone.stats().memories == 0);
}

TEST_CASE("agents agree over WebSocket and over shared memory, until one is banned") {
  for (const auto transport : {agent_transport::websocket, agent_transport::shared_memory}) {
    auto hub = agent::coordinator({.transport = transport});
    const auto url = hub.listen("127.0.0.1:0");
    auto writer = agent::join(url, {.ticket = hub.invite("worker"), .transport = transport});
    auto reader = agent::join(url, {.ticket = hub.invite(), .transport = transport});
    std::promise<field_value> seen;
    auto watch = reader.graph("door").watch(
        [&](const std::vector<field_entry>& changes) { seen.set_value(changes.at(0).value); });
    writer.learn("s", "a", 1);
    writer.remember("The east door sticks");
    writer.graph("door").put("width", 90);
    REQUIRE(writer.sync());
    REQUIRE(reader.sync());
    CHECK(seen.get_future().get() == field_value(90.0));
    watch.reset();
    CHECK(reader.best("s").value().action == "a");
    CHECK(reader.recall("door").at(0).author == writer.id());
    hub.ban(writer.id());
    REQUIRE(reader.sync());
    CHECK_FALSE(reader.best("s"));
    CHECK(reader.recall("door").empty());
    CHECK(fault_of_agent_call([&] { writer.sync(); }) == fault::not_authorised);
    CHECK(fault_of_agent_call([&] { writer.remember("late"); }) == fault::banned);
  }
}

TEST_CASE("after a lifted ban, a folder returns with what it knew") {
  for (const bool lifts : {false, true}) {
    const support::scratch_folder folder;
    auto hub = agent::coordinator();
    const auto url = hub.listen("127.0.0.1:0");
    const auto join = [&] {
      knowledge::agent_options options{.ticket = hub.invite()};
      options.folder = folder.path();
      return agent::join(url, options);
    };
    auto me = join();
    me.learn("s", "a", 1);
    REQUIRE(me.sync());
    hub.ban(me.id());
    CHECK(fault_of_agent_call([&] { me.sync(); }) == fault::not_authorised);
    if (lifts) hub.lift_ban(me.id());
    me.close();
    me = join();
    if (!lifts) CHECK(fault_of_agent_call([&] { me.sync(); }) == fault::not_authorised);
    if (lifts) CHECK(me.sync());
    CHECK(hub.best("s").has_value() == lifts);
  }
}

TEST_CASE("agents bring bans to a new coordinator, which keeps them once it is told to") {
  const support::scratch_folder folder;
  auto lost = agent::coordinator();
  const auto banned = agent().id();
  lost.ban(banned, "spam");
  const auto readmitted = agent().id();
  lost.ban(readmitted);
  lost.lift_ban(readmitted);
  knowledge::agent_options options{.ticket = lost.invite()};
  options.folder = folder.path();
  auto me = agent::join(lost.listen("127.0.0.1:0"), options);
  REQUIRE(me.sync());
  CHECK(fault_of_agent_call([&] { me.lift_ban(banned); }) == fault::not_authorised);
  for (const bool is_told_first : {false, true}) {
    auto hub = agent::coordinator();
    if (is_told_first) hub.adopt_bans(lost.id());
    options.ticket = hub.renew(me.id());
    me.close();
    me = agent::join(hub.listen("127.0.0.1:0"), options);
    REQUIRE(me.sync());
    CHECK(hub.bans().empty() != is_told_first);
    hub.adopt_bans(lost.id());
    REQUIRE(hub.bans().size() == 1);
    CHECK(hub.bans()[0].author == banned);
    CHECK(hub.bans()[0].reason == "spam");
    REQUIRE(me.sync());
    lost = std::move(hub);
  }
}

TEST_CASE("an agent lifts its own ban") {
  agent me;
  agent other;
  other.learn("s", "a", 1);
  me.ban(other.id());
  me.lift_ban(other.id());
  me.merge(other.export_state());
  CHECK(me.best("s"));
  CHECK(fault_of_agent_call([&] { me.lift_ban(other.id()); }) == fault::invalid);
}

TEST_CASE("an observation adds to the history of a ticket, however the agent restarts") {
  auto hub = agent::coordinator();
  const auto url = hub.listen("127.0.0.1:0");
  for (const std::string way : {"folder", "folder opened alone", "no folder"}) {
    CAPTURE(way);
    const support::scratch_folder folder;
    knowledge::agent_options options{.ticket = hub.invite()};
    if (way != "no folder") options.folder = folder.path();
    auto me = agent::join(url, options);
    for (int i = 0; i < 10; ++i) me.learn(way, "a", 1);
    REQUIRE(me.sync());
    me.close();
    if (way == "folder opened alone") agent({.folder = folder.path()}).learn(way, "a", 0);
    me = agent::join(url, options);
    if (way != "folder opened alone") me.learn(way, "a", 0);
    REQUIRE(me.sync());
    CHECK(hub.best(way).value().visits == 11);
    CHECK(hub.best(way).value().value == doctest::Approx(0.9));
  }
}

TEST_CASE("a folder has one vote under new tickets, and keeps its id under renewals") {
  const support::scratch_folder folder;
  author_id id;
  std::uint64_t visits = 0;
  for (const bool renews : {false, true}) {
    auto hub = agent::coordinator();
    const auto url = hub.listen("127.0.0.1:0");
    for (int start = 0; start < 2; ++start) {
      auto me = agent::join(
          url, {.ticket = renews ? hub.renew(id) : hub.invite(), .folder = folder.path()});
      CHECK((std::exchange(id, me.id()) == me.id()) == renews);
      me.learn("s", "a", 1);
      REQUIRE(me.sync());
      CHECK(hub.best("s")->visits == ++visits);
      CHECK(hub.best("s")->authors == 1);
    }
    CHECK(fault_of_agent_call([&] { agent({.ticket = hub.renew(id)}); }) == fault::not_authorised);
  }
}

TEST_CASE("memories keep their ids and metadata under another embedder, which folds case") {
  const support::scratch_folder folder;
  const memory_metadata urgent{{"urgent", true}};
  const auto id =
      agent({.folder = folder.path()}).store({.text = "отказ насоса", .metadata = urgent});
  CHECK(fault_of_agent_call([&] { agent({.folder = folder.path(), .dimension = 64}); }) ==
        fault::wrong_dimension);
  for (const bool reembed : {true, false}) {
    agent me({.folder = folder.path(), .dimension = 64, .reembed = reembed});
    me.remember("Lunch is at noon");
    CHECK(me.recall("ОТКАЗ НАСОСА").at(0).cosine == doctest::Approx(1));
    CHECK(me.recall("lunch", 1, {.where = urgent}).at(0).id == id);
  }
  agent supplied({.dimension = 2});
  supplied.remember("Pump two leaks", {3, 4});
  CHECK(fault_of_agent_call([&] { (void)supplied.recall("Pump two leaks"); }) ==
        fault::wrong_dimension);
}

TEST_CASE("closing delivers the last writes, or warns that they may be lost") {
  auto hub = agent::coordinator();
  const auto url = hub.listen("127.0.0.1:0");
  std::atomic<int> warnings = 0;
  const auto log = [&](const std::string& line) {
    if (line.find("may be lost") != std::string::npos) ++warnings;
  };
  agent::join(url, {.ticket = hub.invite(), .log = log}).remember("a short program");
  CHECK(hub.stats().memories == 1);
  CHECK(warnings == 0);
  agent::join(url, {.ticket = hub.invite(), .dimension = 8, .log = log}).learn("s", "a", 1);
  CHECK(warnings == 1);
}

TEST_CASE("a folder keeps its number of liars, and its own experience under a new key") {
  const support::scratch_folder hub_folder;
  const support::scratch_folder folder;
  agent::coordinator({.folder = hub_folder.path(), .byzantine = 1}).close();
  auto hub = agent::coordinator({.folder = hub_folder.path()});
  CHECK(hub.stats().byzantine == 1);
  const auto url = hub.listen("127.0.0.1:0");
  for (std::uint64_t visits = 1; visits <= 2; ++visits) {
    auto me = agent::join(url, {.ticket = hub.invite(), .folder = folder.path()});
    me.learn("mine", "a", 1);
    REQUIRE(me.sync());
    CHECK(me.best("mine").value().visits == visits);
    CHECK(hub.stats().visits == visits);
  }
  CHECK(agent({.folder = folder.path()}).stats().byzantine == 1);
  CHECK(agent({.folder = folder.path()}).best("mine").value().visits == 2);
  CHECK(agent({.folder = folder.path(), .byzantine = 0}).stats().byzantine == 0);
}

TEST_CASE("an agent warns if its coordinator does not offer shared memory") {
  auto hub = agent::coordinator();
  std::promise<std::string> first;
  std::once_flag once;
  const auto log = [&](const std::string& line) {
    std::call_once(once, [&] { first.set_value(line); });
  };
  const auto me = agent::join(
      hub.listen("127.0.0.1:0"),
      {.ticket = hub.invite(), .transport = agent_transport::shared_memory, .log = log});
  CHECK(first.get_future().get().starts_with("warning: no coordinator answers over shared"));
}

TEST_CASE("an agent with another dimension than its swarm is told so") {
  auto hub = agent::coordinator();
  auto odd = agent::join(hub.listen("127.0.0.1:0"), {.ticket = hub.invite(), .dimension = 8});
  CHECK(fault_of_agent_call([&] { odd.sync(); }) == fault::not_authorised);
  CHECK(odd.rejection().value().find("dimension 384") != std::string::npos);
}

TEST_CASE("the measurement of sync latency times real writes") {
  const support::scratch_folder folder;
  const auto times = measure_sync_latency(agent_transport::shared_memory, 3, folder.path());
  CHECK(times.coordinator_median_ms > 0);
  CHECK(times.member_p99_ms >= times.member_median_ms);
}

TEST_CASE("the MCP server tells faults of the protocol from those of a tool") {
  agent alone;
  const auto answer_has = [&](const std::string& message, const char* part) {
    return answer_mcp_message(alone, message, "1").find(part) != std::string::npos;
  };
  const auto learn = [](const std::string& reward) {
    return R"({"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"learn",)"
           R"("arguments":{"state":"s","action":"a","reward":)" +
           reward + "}}}";
  };
  CHECK(answer_has("{", "-32700"));
  CHECK_FALSE(answer_has("{", R"("id")"));
  CHECK(answer_has(R"({"jsonrpc":"2.0","id":1,"method":"tools/list"})",
                   R"("destructiveHint":false)"));
  CHECK(answer_has(R"({"jsonrpc":"2.0","id":1,"method":"tools/list","params":{"_meta":)"
                   R"({"io.modelcontextprotocol/protocolVersion":"2026-07-28"}}})",
                   "-32602"));
  CHECK(answer_has(R"([{"jsonrpc":"2.0","id":1,"method":"ping"},7])", R"("result":{}},{)"));
  CHECK(answer_has(R"({"jsonrpc":"2.0","id":1,"method":"tools/list","params":{"_meta":)"
                   R"({"io.modelcontextprotocol/protocolVersion":"1999"}}})",
                   "-32022"));
  CHECK(answer_has(R"({"id":1,"method":"ping"})", "-32600"));
  CHECK(answer_has(R"({"jsonrpc":"2.0","id":1,"method":"x"})", "-32601"));
  CHECK(answer_has(std::string(mcp_message_bytes_max + 1, ' '), "1 MiB"));
  CHECK(answer_mcp_message(alone, R"({"jsonrpc":"2.0","method":"x"})", "1").empty());
  CHECK(answer_has(learn("\"1\""), R"("isError":true)"));
  CHECK_FALSE(alone.best("s"));
  CHECK(answer_has(learn("1"), R"("isError":false)"));
  CHECK(alone.best("s"));
  CHECK(answer_has(R"({"jsonrpc":"2.0","id":1,"method":"tools/call","params":)"
                   R"({"name":"best","arguments":{"state":"s","actions":[]}}})",
                   R"("action":null)"));
  alone.remember("a secret note");
  const std::string recall = R"({"jsonrpc":"2.0","id":1,"method":"tools/call","params":)"
                             R"({"name":"recall","arguments":{"query":"note")";
  CHECK(answer_has(recall + "}}}", "secret"));
  CHECK(answer_has(recall + R"(,"authors":[]}}})", R"("memories":[])"));
}

}  // namespace
