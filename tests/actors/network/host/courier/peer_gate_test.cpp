#include "actors/network/host/courier/peer_gate.hpp"

#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "tests/actors/network/host/identities.hpp"

using namespace starling;

namespace {

/// How a host comes by its rule.
enum class origin : unsigned char { unstated, edition_2, stated_majority, stated_quorum, stored };

/// Host a, and its gate for host b.
struct gated_host {
  explicit gated_host(origin rule) {
    auto& o = run->options;
    o.hosts.list = {{"a", "", 1}, {"b", "", 1, std::string(64, '0')}};
    o.defaults.stated_sections.clear();
    if (rule == origin::edition_2) o.defaults.named_edition = 2;
    if (rule == origin::stored) {
      o.defaults.set = default_set::stored;
    } else {
      o.hosts.agree_on_model = true;
      o.defaults.applied.push_back({"hosts.agree_on_model", "false", "true"});
      if (rule != origin::stated_quorum) o.hosts.continue_with = host_rule::majority;
    }
    if (rule == origin::unstated || rule == origin::edition_2)
      o.defaults.applied.push_back({"hosts.continue_with", "quorum", "majority"});
    run->home = std::make_shared<actors::residence>(o.hosts.list, 0, 2, 0);
    run->presence = std::make_shared<actors::host_presence>(2);
    run->between_hosts = std::make_shared<actors::host_counters>();
  }

  actors::host_settings settings() {
    actors::host_settings made;
    made.self = identities::who(1);
    made.binding.emplace();
    made.on_news = [this](std::string_view host, std::string_view text, run_cause) {
      news.push_back(std::string(host) + ": " + std::string(text));
    };
    return made;
  }
  actors::peer_gate& gate() { return gate_ ? *gate_ : gate_.emplace(context); }

  std::shared_ptr<actors::plan> run = std::make_shared<actors::plan>();
  std::vector<std::string> news;
  actors::courier_context context{run, settings(), 1};
  std::optional<actors::peer_gate> gate_;
};

constexpr const char* said_by_0_5_0 = "healing 1: yes\nprotocol 4: yes\n";

}  // namespace

TEST_CASE("a host of a release before 0.5.0 is rejected, and named once with the upgrade step") {
  gated_host a(origin::unstated);
  for (int attempt = 0; attempt < 2; ++attempt) {
    CHECK_FALSE(a.gate().accept_settings("protocol 4: yes\n"));  // 0.4.0
    CHECK_FALSE(a.gate().accept_settings(""));                   // 0.3.0
    CHECK_FALSE(a.gate().accept_without_settings());             // 0.2.0
  }
  REQUIRE(a.news.size() == 1);
  CHECK(a.news[0].starts_with("b: is rejected: it runs a release before 0.5.0; upgrade all hosts"));
  CHECK(a.gate().has_other_settings());
  CHECK(actors::needs_majority(*a.run));
  CHECK(a.gate().accept_settings(said_by_0_5_0));
  CHECK_FALSE(a.gate().has_other_settings());
}

TEST_CASE("beside a host that is silent on its rule, only the new defaults give way") {
  struct expected {
    origin rule;
    bool majority, agrees;
  };
  for (const auto& [rule, majority, agrees] : {expected{origin::unstated, false, false},
                                               {origin::edition_2, true, true},
                                               {origin::stated_majority, true, false},
                                               {origin::stated_quorum, false, false},
                                               {origin::stored, false, false}}) {
    gated_host a(rule);
    CHECK(a.gate().accept_settings(said_by_0_5_0));
    CHECK(actors::needs_majority(*a.run) == majority);
    CHECK(actors::agrees_on_model(*a.run) == agrees);
  }
}

TEST_CASE("a silent host that names a signed list needs a majority") {
  gated_host a(origin::unstated);
  CHECK(a.gate().accept_settings(std::string(said_by_0_5_0) + "the list of hosts: 1 abc\n"));
  CHECK(actors::needs_majority(*a.run));
  CHECK(actors::agrees_on_model(*a.run));
}

TEST_CASE("a host that has taken the earlier defaults passes them on") {
  gated_host first(origin::unstated);
  gated_host later(origin::unstated);
  CHECK(later.gate().accept_settings(first.gate().announcement()));
  CHECK(actors::needs_majority(*later.run));
  CHECK_FALSE(first.gate().has_new_rule());
  CHECK(first.gate().accept_settings(said_by_0_5_0));
  CHECK(first.gate().has_new_rule());
  CHECK(later.gate().accept_settings(first.gate().announcement()));
  CHECK_FALSE(first.gate().has_new_rule());
  CHECK_FALSE(actors::needs_majority(*later.run));
}

TEST_CASE("two hosts admit each other exactly if they end with the same rule") {
  const auto all = {origin::unstated, origin::edition_2, origin::stated_majority,
                    origin::stated_quorum, origin::stored};
  const auto has_quorum = [](origin own, origin other) {
    return own == origin::stated_quorum || own == origin::stored ||
           (own == origin::unstated && other == origin::stored);
  };
  for (const auto one : all) {
    for (const auto other : all) {
      gated_host a(one);
      gated_host b(other);
      const auto of_a = a.gate().announcement();
      const auto of_b = b.gate().announcement();
      const bool alike = has_quorum(one, other) == has_quorum(other, one);
      CHECK(a.gate().accept_settings(of_b) == alike);
      CHECK(b.gate().accept_settings(of_a) == alike);
      CHECK(actors::needs_majority(*a.run) == !has_quorum(one, other));
      if (!alike) CHECK(a.news.at(0).contains("settings differ in hosts.continue_with ("));
    }
  }
}
