#include "actors/network/agreement/masked_figures.hpp"

#include <cmath>
#include <limits>

#include <doctest/doctest.h>

using namespace starling;
using actors::masked_figures;

namespace {

/// Four hosts of one group that know each other's keys.
std::vector<masked_figures> masking_hosts() {
  std::vector<masked_figures> hosts;
  for (std::size_t i = 0; i < 4; ++i) {
    messages::agreement_seed seed;
    seed.mutate()[1] = static_cast<std::byte>(i + 1);
    hosts.emplace_back(masked_figures::terms{i, {0U, 0U, 0U, 0U}, 3}, seed);
  }
  for (auto& one : hosts) {
    for (std::size_t i = 0; i < hosts.size(); ++i) one.hear_key(i, hosts[i].public_key());
  }
  return hosts;
}

std::map<std::size_t, masked_figures::bytes> masked_by(const std::vector<bool>& present) {
  constexpr double none = std::numeric_limits<double>::quiet_NaN();
  const std::vector<masked_figures::figures> own{
      {0.5, 0.9, 600}, {2, 0.5, 100}, {-1, none, 300}, {none, none, 0}};
  const auto hosts = masking_hosts();
  std::map<std::size_t, masked_figures::bytes> said;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (present[i]) said[i] = hosts[i].mask(own[i], "round 1", present, 0);
  }
  return said;
}

}  // namespace

TEST_CASE("masked figures add up to the means over the examples of all hosts") {
  const auto totals = masking_hosts()[0].totals(masked_by({true, true, true, true}));
  REQUIRE(totals.size() == 1);
  CHECK(totals[0].mean.examples == 1000);
  CHECK(totals[0].mean.loss == doctest::Approx(0.2));
  CHECK(totals[0].mean.accuracy == doctest::Approx(590.0 / 700));
}

TEST_CASE("masked figures have no total while one is missing, or of too few hosts") {
  const auto hosts = masking_hosts();
  const auto& reader = hosts[0];
  auto said = masked_by({true, true, true, true});
  said.erase(3);
  CHECK(reader.totals(said).empty());
  said[3] = {0x93, 0x01};
  CHECK(reader.totals(said).empty());
  CHECK(reader.totals(masked_by({true, true, false, true})).at(0).mean.examples == 700);
  CHECK(masked_by({true, true, false, false}).at(0).empty());
}

TEST_CASE("equal figures look different in each round, and after a restart of the root") {
  auto hosts = masking_hosts();
  const std::vector all(4, true);
  const auto first = hosts[1].mask({1, 1, 10}, "1", all, 0);
  CHECK(first != hosts[1].mask({1, 1, 10}, "2", all, 0));
  const masked_figures restarted({0, {0U, 0U, 0U, 0U}, 3}, messages::agreement_seed());
  hosts[1].hear_key(0, restarted.public_key());
  CHECK(first != hosts[1].mask({1, 1, 10}, "1", all, 0));
}
