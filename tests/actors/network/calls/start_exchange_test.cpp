#include "actors/network/calls/start_exchange.hpp"

#include <doctest/doctest.h>

#include "messages/codec/encode.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/network/calls/simulated_hosts.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::actors::simulated;

namespace {

struct starting_hosts : simulated_hosts {
  starting_hosts() : simulated_hosts(3) {}

  void begin(std::size_t host, std::string own) {
    options.here = host;
    start<start_exchange>(options, text_payload(std::move(own)));
  }
  void begin_all() {
    for (const std::size_t host : {0U, 1U, 2U}) begin(host, "of " + options.hosts.list[host].name);
  }
  void connect_all() {
    connect(0, 1);
    connect(0, 2);
    connect(1, 2);
  }
  std::string result(std::size_t host) {
    const auto& ended = seen(host).ended;
    if (!ended) return "waiting";
    if (!ended->error.empty()) return ended->error;
    return ended->start ? std::string(ended->start->text()) : "none";
  }
  void check_all(const std::string& expected) {
    for (const std::size_t host : {0U, 1U, 2U}) CHECK(result(host) == expected);
  }

  endpoint_options options = hosts_with({1, 1, 1});
};

TEST_CASE("all hosts get the parameters of the first that has some, without waiting") {
  starting_hosts hosts;
  for (const std::string first : {"of a", ""}) {
    for (const std::string second : {"of b", ""}) {
      hosts.begin(0, first);
      hosts.begin(1, second);
      hosts.begin(2, "");
      hosts.connect_all();
      hosts.deliver();
      hosts.check_all(first.empty() ? second : first);
    }
  }
}

TEST_CASE("hosts agree on their start in any order of connections, with loss and duplicates") {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    CAPTURE(seed);
    messages::random_source random(seed);
    starting_hosts hosts;
    hosts.options.hosts.start_within = hosts.options.hosts.finish_within = std::chrono::hours(1);
    hosts.copies = [&] { return (random.below(6) + 3) / 4; };
    hosts.begin_all();
    for (std::uint64_t i = seed; i < seed + 3; ++i) {
      hosts.connect(i % 3, (i + 1) % 3);
      hosts.deliver(random.below(30));
    }
    hosts.pass(std::chrono::minutes(10));
    hosts.check_all("of a");
  }
}

TEST_CASE("parameters pass a gateway in both directions") {
  for (const std::string first : {"of a", ""}) {
    starting_hosts hosts;
    hosts.options.hosts.list[2].gateway = "b";
    hosts.begin(0, first);
    hosts.begin(1, "");
    hosts.begin(2, "of c");
    hosts.connect(0, 1);
    hosts.connect(1, 2);
    hosts.deliver();
    hosts.check_all(first.empty() ? "of c" : first);
  }
}

TEST_CASE("all hosts learn that one has met other data, also through a gateway") {
  for (const bool differ : {false, true}) {
    starting_hosts hosts;
    hosts.options.hosts.list[2].gateway = "b";
    for (const std::size_t host : {0U, 1U, 2U}) hosts.begin(host, "");
    hosts.connect(0, 1);
    hosts.deliver();
    hosts.connect(1, 2);
    if (differ) hosts.step(2, call_event::other_data{});
    hosts.deliver();
    for (const std::size_t host : {0U, 1U, 2U})
      CHECK(hosts.seen(host).ended.value().data_differ == differ);
  }
}

TEST_CASE("a slow first host is waited for, and an absent one only until start_within") {
  starting_hosts hosts;
  hosts.options.quorum = 0.6;
  hosts.begin(1, "of b");
  hosts.pass(std::chrono::seconds(30));
  hosts.begin(2, "of c");
  hosts.connect(1, 2);
  hosts.pass(std::chrono::seconds(29));
  CHECK(hosts.result(1) == "waiting");
  SUBCASE("slow") {
    hosts.begin(0, "of a");
    hosts.connect(0, 1);
    hosts.connect(0, 2);
    hosts.deliver();
    hosts.check_all("of a");
  }
  SUBCASE("absent") {
    hosts.pass(std::chrono::seconds(1));
    for (const std::size_t host : {1U, 2U}) {
      CHECK(hosts.result(host) == "of b");
      CHECK(hosts.seen(host).ended.value().absent == std::vector<std::size_t>{0});
    }
  }
}

TEST_CASE("without a quorum the start exchange fails and names who is missing") {
  starting_hosts hosts;
  hosts.begin(0, "of a");
  hosts.pass(std::chrono::minutes(1));
  CHECK(hosts.result(0).starts_with("the others did not come: b, c"));
}

TEST_CASE("a majority begins without the rest, and fewer wait for it") {
  starting_hosts hosts;
  hosts.options.majority = starling::actors::weighted_quorum::of_equals(3);
  hosts.options.hosts.return_within = std::chrono::minutes(10);
  hosts.begin(0, "of a");
  hosts.pass(std::chrono::minutes(5));
  CHECK(hosts.result(0) == "waiting");
  SUBCASE("another comes") {
    hosts.begin(1, "of b");
    hosts.connect(0, 1);
    hosts.pass(std::chrono::seconds(1));
    for (const std::size_t host : {0U, 1U}) CHECK(hosts.result(host) == "of a");
  }
  SUBCASE("none does") {
    hosts.pass(std::chrono::minutes(6));
    CHECK(hosts.result(0).starts_with("the others did not come: b, c"));
  }
}

TEST_CASE("hosts that take no part in the start exchange are not waited for") {
  starting_hosts hosts;
  hosts.begin_all();
  SUBCASE("the others agree among themselves") {
    hosts.connect(1, 2);
    for (const std::size_t host : {1U, 2U}) hosts.step(host, call_event::foreign{0});
    hosts.deliver();
    CHECK(hosts.result(1) == "of b");
    CHECK(hosts.result(2) == "of b");
  }
  SUBCASE("nobody else takes part") {
    hosts.step(0, call_event::foreign{1});
    hosts.step(0, call_event::foreign{2});
    CHECK(hosts.result(0) == "none");
  }
  SUBCASE("one is running") {
    hosts.step(0, call_event::foreign{1, true});
    CHECK(hosts.result(0) == "none");
  }
}

TEST_CASE("a later host cannot make the others take its parameters") {
  starting_hosts hosts;
  hosts.begin(1, "of b");
  hosts.start<scripted_endpoint>(hosts_with({1, 1, 1}, 2), 1U);
  hosts.connect(1, 2);
  const auto claim = [&](const start_entry& entry) {
    const auto state = payload::of(*messages::encode(start_state{{entry}}));
    hosts.step(2, call_event::local{{messages::call_kind::start_state, 0, 0, state}});
    hosts.deliver();
  };
  claim({0, start_phase::waiting, true});
  hosts.step(2, local_message(messages::call_kind::start_payload, 0, 2, "of c"));
  claim({2, start_phase::done, true, true, 2});
  CHECK(hosts.seen(1).rejected == 2);
  CHECK(hosts.result(1) == "none");
}

}  // namespace
