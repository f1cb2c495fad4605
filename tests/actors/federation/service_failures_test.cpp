#include <doctest/doctest.h>

#include <atomic>

#include "actors/federation/hub/hub_actor.hpp"
#include "actors/federation/links/link_identity_driver.hpp"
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

}  // namespace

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
  sessions.stop();
}
