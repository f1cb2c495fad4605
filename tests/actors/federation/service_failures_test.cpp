#include <doctest/doctest.h>

#include <thread>

#include "actors/federation/hub/hub_actor.hpp"
#include "actors/federation/links/link_identity_driver.hpp"
#include "actors/federation/site/site_actor.hpp"
#include "messages/assertion.hpp"
#include "tests/actors/federation/signed_plans.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::actors::federation;

namespace {

link_identity lone_member() {
  link_identity self;
  self.key = federation_tests::member_key("north");
  self.authority = std::string(64, 'a');
  return self;
}

struct environment_without_memory final : site_environment {
  std::optional<folder_state> changed_folder(const roster&, bool) override {
    throw std::bad_alloc();
  }
  std::optional<site_event> carry_out(const site_effect&, const roster&) override { return {}; }
  void show(json) override {}
  site_event perform(const site_effect&, const std::function<void(site_event)>&) override {
    return site_events::time_passed{};
  }
};

}  // namespace

TEST_CASE("a site's owner learns why its actor has failed") {
  const auto self = lone_member();
  peer_sessions sessions(self);
  environment_without_memory environment;
  const site_service site({"north", self.key, self.authority, {}, {}, {}, {}, {}, {}}, sessions,
                          environment);
  const auto serve = [&site] {
    for (;; std::this_thread::yield()) site.throw_if_failed();
  };
  CHECK_THROWS_WITH(serve(), doctest::Contains("the site has failed: out of memory"));
  sessions.stop();
}

TEST_CASE("a hub outlives an unreadable file, and ends at a failed assertion") {
  const support::scratch_folder folder;
  const auto self = lone_member();
  peer_sessions sessions(self);
  std::atomic<bool> is_sound = true;
  hub_services services;
  services.log = [](const auto&) {};
  services.changed_roster = [&](const json&) -> std::optional<roster> {
    STARLING_ASSERT(is_sound, "planted");
    throw std::runtime_error("unreadable");
  };
  hub_service hub(folder.path(), {self.key, self.authority, {}, {}, {}}, sessions, services);
  CHECK_THROWS_WITH(hub.members(), "unreadable");
  CHECK(hub.view().sites.empty());
  is_sound = false;
  const doctest::Contains cause("the hub has failed: planted");
  CHECK_THROWS_WITH(hub.members(), cause);
  CHECK_THROWS_WITH(hub.view(), cause);
  CHECK_THROWS_WITH(hub.throw_if_failed(), cause);
  sessions.stop();
}
