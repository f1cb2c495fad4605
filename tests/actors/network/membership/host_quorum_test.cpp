#include "actors/network/membership/host_quorum.hpp"

#include <doctest/doctest.h>

#include "actors/network/membership/attendance.hpp"
#include "actors/network/membership/host_lists.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// One host for each letter.
swarm_options swarm_of_letters(std::string_view letters) {
  swarm_options options;
  for (const char name : letters)
    options.hosts.list.push_back({.name = {name}, .address = {}, .peer = std::string(64, name)});
  return options;
}

actors::host_lists lists_of_letters(std::initializer_list<std::string_view> all) {
  actors::host_lists lists;
  for (const auto letters : all)
    lists.all.push_back(
        {lists.all.size() + 1, actors::listed_hosts(swarm_of_letters(letters).hosts.list)});
  return lists;
}

/// Those of host a.
actors::attendance_options options_of_first_list(std::string_view letters) {
  actors::attendance_options o{
      .hosts = {}, .nodes = {}, .speaks_with = {}, .above = {}, .return_within = 24h};
  for (const char name : letters) {
    o.hosts.emplace_back(1, name);
    o.nodes.push_back(1);
    o.speaks_with.push_back(name != 'a');
  }
  o.rule.majorities =
      actors::majorities_of(swarm_of_letters(letters), lists_of_letters({letters}), 1);
  o.list = 1;
  return o;
}

/// Host a of list 1, connected with all others.
actors::attendance running_first_list(std::string_view letters) {
  actors::attendance one(options_of_first_list(letters));
  for (std::size_t i = 1; i < letters.size(); ++i) {
    one.connected(i, {});
    one.heard(i, {messages::host_phase::running, false, {1}}, {});
  }
  one.begin({});
  return one;
}

}  // namespace

TEST_CASE("a majority of the listed hosts is needed, whether the others have crashed or stopped") {
  for (const bool stops : {false, true}) {
    auto host = running_first_list("abcd");
    for (const std::size_t other : {3U, 2U}) {
      CHECK_FALSE(host.held());
      if (stops) {
        host.reported(other, actors::host_report{.stopping = true}, {});
        host.heard(other, {messages::host_phase::leaving, false, {1}}, {});
      }
      host.lost(other, {});
      CHECK(host.gone(other));
    }
    CHECK(host.held());
    CHECK(host.given_up().empty());
    CHECK(host.own_report().awaited == std::vector<std::uint32_t>{2, 3});
    host.connected(2, {});
    host.heard(2, {messages::host_phase::ready, false, {}}, {});
    CHECK_FALSE(host.held());
  }
}

TEST_CASE("a host whose last update follows its goodbye is not back") {
  for (const bool stops : {false, true}) {
    auto host = running_first_list("abcd");
    host.reported(3, actors::host_report{.stopping = stops}, {});
    host.heard(3, {messages::host_phase::leaving, false, {1}}, {});
    CHECK(host.proposed(3, {2}, {}).empty());
    CHECK(host.gone(3));
    CHECK(host.lost(3, {}).empty());
  }
}

TEST_CASE("a host that joins a run does not miss those whose first status is on its way") {
  actors::attendance host(options_of_first_list("abcd"));
  for (const std::size_t other : {1U, 2U, 3U}) host.connected(other, {});
  host.heard(1, {messages::host_phase::running, false, {5}}, {});
  CHECK(host.begin({}).empty());
  CHECK(host.held());
  CHECK(host.own_report().awaited.empty());
  host.lost(2, {});
  CHECK(host.lost(3, {}).back().cause == run_cause::hosts_missing);
}

TEST_CASE("a new list takes effect once a majority has stored it") {
  const auto lists = lists_of_letters({"abcde", "abcdf"});
  const auto label = label_of(lists.latest());
  auto host = running_first_list("abcde");
  host.store_list(label, actors::majorities_of(swarm_of_letters("abcde"), lists, 1), {});
  host.reported(1, actors::host_report{.stored_list = label}, {});
  host.reported(2, actors::host_report{.stored_list = "2 another"}, {});
  CHECK_FALSE(host.may_change_list());
  CHECK_FALSE(host.held());
  host.runs_list(3, label);
  CHECK(host.may_change_list());
}

TEST_CASE(
    "a host that has stored a list needs its majority too, and others do not count that host") {
  const auto lists = lists_of_letters({"abc", "abcdefg"});
  const auto label = label_of(lists.latest());
  auto stored = running_first_list("abc");
  stored.store_list(label, actors::majorities_of(swarm_of_letters("abc"), lists, 1), {});
  CHECK(stored.held());
  auto without = running_first_list("abc");
  without.lost(2, {});
  CHECK_FALSE(without.held());
  without.reported(1, actors::host_report{.stored_list = label}, {});
  CHECK(without.held());
}

TEST_CASE("only a forced list does without a majority of its predecessor") {
  auto lists = lists_of_letters({"abcde", "ab"});
  const auto is_met = [&] {
    return actors::host_quorum{actors::majorities_of(swarm_of_letters("ab"), lists, 1)}.is_met(
        {true, true});
  };
  CHECK_FALSE(is_met());
  lists.all.back().forced = true;
  CHECK(is_met());
}

TEST_CASE("voters need the Byzantine quorum of a list, and guests have no weight") {
  auto options = swarm_of_letters("abcdefgh");
  options.hosts.list.back().peer = "invited by a";
  const actors::host_lists lists{"", {{1, actors::listed_hosts(options.hosts.list)}}};
  CHECK(actors::majorities_of(options, lists, 1).at(0).needed() == 4);
  CHECK(actors::majorities_of(options, lists, 1).at(0).weights.back() == 0);
  options.coordination.mode = coordination_mode::vote;
  CHECK(actors::majorities_of(options, lists, 1).at(0).needed() == 5);
}
