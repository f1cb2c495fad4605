#include "actors/program/swarm/local_release_driver.hpp"

#include "actors/privacy/default_ledger_driver.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/system/user_state_driver.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "tests/support/program_parts.hpp"

using namespace starling;
using namespace starling::programs::testing;

namespace {

std::string private_summary() {
  return optimizers::write_onnx(programs::build_bundled(
      "summary", {{"columns", {"x"}}, {"bounds", {"x=-3,3"}}, {"epsilon", {"1"}}}));
}

actors::ledger_file ledger_of_sites(std::span<const programs::local_site> sites) {
  return actors::ledger_file(
      actors::find_user_ledger({}, programs::identity_of_rows(sites)).value().path);
}

std::uint64_t releases_in(const actors::ledger_file& ledger) {
  const auto entries = ledger.read().value().entries;
  return entries.empty() ? 0 : entries.front().steps;
}

}  // namespace

TEST_CASE("run_locally charges a private release before anything is sent, up to the limit") {
  const auto sites = logistic_sites(4);
  auto ledger = ledger_of_sites(sites);
  std::size_t sent = 0;
  const programs::local_run_options watch{.on_message = [&](const programs::part_message&) {
    CHECK(releases_in(ledger) == 1);
    ++sent;
  }};
  must_run(private_summary(), sites, watch);
  CHECK(sent > 0);
  CHECK(releases_in(ledger_of_sites(std::span(sites).last(1))) == 1);
  // Two releases of epsilon 1 are more than 1.2.
  REQUIRE(ledger.set_limit(optimizers::privacy_budget{1.2, 1e-5}));
  sent = 0;
  CHECK(must_fail(private_summary(), sites, watch).is_unrecorded);
  CHECK(sent == 0);
  CHECK(releases_in(ledger) == 1);
}

TEST_CASE("run_locally keeps no ledger for a program without noise, or one that is rejected") {
  must_run(compiled(record_logistic), logistic_sites(2));
  CHECK(must_fail(private_summary(), {{.name = "no_table"}}).rejected);
  CHECK_FALSE(exists(actors::user_state_folder() / "ledgers"));
}
