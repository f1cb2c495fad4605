#include "actors/program/site/approval.hpp"

#include <doctest/doctest.h>

#include <array>

#include "actors/program/site/site_folder_driver.hpp"
#include "messages/types/text_bytes.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::programs;

namespace {

messages::identity approver(std::uint8_t number) {
  const std::array<std::byte, 32> seed{std::byte{number}};
  return {messages::signing_seed(seed), messages::agreement_seed(seed)};
}

swarm_digest swarm_named(const std::string& name) {
  swarm_options options;
  options.name = name;
  return digest_of_swarm(options);
}

approval sample_approval() {
  return {.program = digest_of_program("study"),
          .swarm = swarm_named("clinics"),
          .runs = 2,
          .policy = "budget: 100\n"};
}

}  // namespace

TEST_CASE("an approval of format 1 holds only for its key, its program and its swarm") {
  const auto terms = sample_approval();
  const auto key = approver(1).signing().public_key();
  const auto stored =
      optimizers::read_whole(support::source_folder() / "tests/fuzz/seeds/program_wire/approval");
  REQUIRE(stored);
  const auto bytes = messages::bytes_of(*stored);
  CHECK(messages::to_hex(bytes) == messages::to_hex(sign_approval(terms, approver(1))));
  const auto valid = check_approval(bytes, key, terms.program, terms.swarm);
  REQUIRE(valid);
  CHECK(valid->policy == terms.policy);
  CHECK(!check_approval(bytes, approver(2).signing().public_key(), terms.program, terms.swarm));
  CHECK(!check_approval(bytes, key, digest_of_program("other"), terms.swarm));
  CHECK(!check_approval(bytes, key, terms.program, swarm_named("others")));
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::vector changed(bytes.begin(), bytes.end());
    changed[at] ^= std::byte{1};
    CHECK(!check_approval(changed, key, terms.program, terms.swarm));
  }
}

TEST_CASE("a swarm's digest covers its hosts and the protection of sums, and not addresses") {
  swarm_options base;
  base.hosts.list = {{"north", "localhost:1", 1}, {"south", "localhost:2", 1}};
  const auto differs = [&base](auto change) {
    auto other = base;
    change(other);
    return digest_of_swarm(other) != digest_of_swarm(base);
  };
  CHECK(differs([](auto& o) { o.hosts.list.pop_back(); }));
  CHECK(differs([](auto& o) { o.hosts.list[0].peer = std::string(64, '1'); }));
  CHECK(differs([](auto& o) { o.hosts.list[1].role = host_role::coordinator; }));
  CHECK(differs([](auto& o) { o.secure_aggregation.enabled = true; }));
  CHECK(differs([](auto& o) { o.program.noise = 1; }));
  CHECK(!differs([](auto& o) { o.hosts.list[0].address = "localhost:3"; }));
}

TEST_CASE("the runs of an approval are counted on disk, and a new approval starts at zero") {
  const support::scratch_folder scratch;
  const approval_folder folder(scratch.path() / "north.approvals");
  auto terms = sample_approval();
  const auto find = [&] {
    return folder.find(approver(1).signing().public_key(), terms.program, terms.swarm);
  };
  CHECK(find().error().ends_with("has no approval of this program"));
  REQUIRE(folder.approve(terms, approver(1)) == "");
  const auto first = find().value();
  CHECK(folder.use_run(first) == "");
  CHECK(folder.use_run(find().value()) == "");
  CHECK(folder.use_run(first).ends_with("2 runs, which are used"));
  CHECK(!find());
  REQUIRE(folder.approve(terms, approver(1)) == "");
  CHECK(find());
  terms.runs = 0;
  REQUIRE(folder.approve(terms, approver(1)) == "");
  CHECK(find().error().ends_with("withdrawn"));
}
