#include <doctest/doctest.h>

#include "actors/knowledge/log/ban_record.hpp"
#include "actors/knowledge/store/sqlite_store_driver.hpp"
#include "tests/actors/knowledge/replicas.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::knowledge;
using namespace replica_testing;

TEST_CASE("a forgotten text leaves every folder, and no merge brings it back") {
  for (const std::size_t who_forgets : {0U, 1U}) {
    CAPTURE(who_forgets);
    const std::array<support::scratch_folder, 4> folders{};
    linked_replicas swarm;
    for (std::size_t i = 0; i < folders.size(); ++i) {
      auto options = options_of(i);
      options.store = must(open_store(folders[i].path()));
      swarm.add(opened(options));
    }
    const auto is_on_disk = [&](std::size_t i) {
      return (folders[i].text("knowledge.sqlite") + folders[i].text("knowledge.sqlite-wal"))
                 .find("vault code") != std::string::npos;
    };
    write_sample(swarm.agents[1]);
    const std::array id{remember(swarm.agents[1], "The vault code is 4711")};
    const auto before = must(swarm.agents[1].export_state(start));
    for (const std::size_t i : {0U, 2U}) must(swarm.agents[i].merge(before, start));
    REQUIRE(is_on_disk(2));
    CHECK(fails(swarm.agents[2].forget(id, at(1)), fault::not_authorised));
    must(swarm.agents[who_forgets].forget(id, at(1)));
    CHECK_FALSE(is_on_disk(who_forgets));
    // If the coordinator has forgotten it, the author is the last to return.
    for (const auto i : who_forgets == 0 ? std::array{2U, 3U, 1U} : std::array{1U, 2U, 3U}) {
      swarm.connect(0, i);
      swarm.interval();
      must(swarm.agents[i].merge(before, swarm.now));
      CHECK(swarm.links[i].digest() == swarm.links[0].digest());
      CHECK_FALSE((is_on_disk(i) || is_on_disk(0)));
      CHECK(swarm.agents[i].memories({}).size() == 1);
      CHECK(swarm.agents[i].memories({}).at(0).author == id_of(1));
      CHECK(swarm.agents[i].statistics().fields == 5);
    }
    remember(swarm.agents[1], "The vault code is 4711", swarm.now);
    swarm.interval();
    CHECK(swarm.agents[3].memory(id[0]));
  }
}

TEST_CASE("only a coordinator may redact a batch, and a redaction is no evidence") {
  replica author = opened(1);
  must(author.put("n", "f", true, start));
  must(author.seal(start));
  const auto original = author.record_of(id_of(1), log_position{1, 1})->bytes;
  auto content = must(decode_batch(original));
  content.hash = {};
  const auto forged = sign_redacted(content, *identity_of(2));
  replica member = opened(3);
  replica alone = opened(replica_options{.identity = identity_of(4)});
  CHECK(fails(offer(member, forged), fault::not_authorised));
  CHECK(fails(offer(alone, forged), fault::not_authorised));
  CHECK(fails(verify_evidence(encode_evidence(original, forged), *shared_verifier()),
              fault::malformed));
}

TEST_CASE("a ban follows a folder to its next key") {
  const support::scratch_folder folder;
  replica coordinator = opened(0);
  auto options = options_of(1);
  options.store = must(open_store(folder.path()));
  {
    replica first = opened(options);
    remember(first, "spam");
    merge(coordinator, first);
  }
  must(coordinator.ban(id_of(1), "spam"));
  options.former_identity = std::exchange(options.identity, identity_of(2));
  options.former_invitation = std::exchange(options.invitation, invitation_of(2));
  options.incarnation = 2;
  replica second = opened(options);
  merge(coordinator, second);
  CHECK(coordinator.memories({}).empty());
  CHECK(coordinator.bans().size() == 2);
}

TEST_CASE("new metadata from an offline author do not bring back a forgotten text") {
  replica coordinator = opened(0);
  replica author = opened(1);
  const std::array id{remember(author, "secret")};
  merge(coordinator, author);
  must(coordinator.forget(id, at(1)));
  must(author.update(id[0], "", {}, at(2), memory_metadata{{"seen", true}}));
  CHECK(author.memories({.where = {{"seen", true}}}).size() == 1);
  merge(coordinator, author, at(3));
  merge(author, coordinator, at(3));
  CHECK(coordinator.memories({}).empty());
  CHECK(author.memories({}).empty());
}
