#include "actors/simulator/invariants/privacy_invariants.hpp"

#include <limits>
#include <memory>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_session.hpp"
#include "aggregation/secure/secure_messages.hpp"
#include "tests/actors/simulator/invariants/written_history.hpp"

using namespace written;

namespace {

using member_list = std::vector<aggregation::member_index>;

/// One bucket of four with a threshold of three, in round 1.
struct bucket_history : history {
  bucket_history() : history(topology::star{}) {
    options.secure_aggregation.enabled = true;
    buckets = std::make_shared<const actors::bucket_layout>(options, *graph);
  }

  static messages::bucket_packet packet(aggregation::secure_body body) {
    return actors::to_bucket_packet({1}, aggregation::secure_step::reveal,
                                    {aggregation::encode_control({}, std::move(body)), {}});
  }
  void confirm(std::uint32_t node, const member_list& signers) {
    aggregation::confirmation_list list;
    for (const auto signer : signers) list.confirmations.push_back({signer, {}});
    add(received{{{4}, {node}, packet(list)}});
  }
  /// The members' keys differ from one `attempt` to another.
  void reveal(std::uint32_t node, const member_list& survivors, std::uint8_t attempt = 0) {
    aggregation::revealed_shares shares{{}, survivors, std::vector<aggregation::share_bytes>(4)};
    for (aggregation::member_index member = 0; member < 4; ++member) {
      auto& keys = shares.masked_against.emplace_back();
      keys.member = member;
      keys.mask_key.value[0] = decltype(keys.mask_key.value)::value_type{attempt};
    }
    add(sent{{{node}, {4}, packet(shares)}});
  }
  void confirm_and_reveal(std::uint32_t node, const member_list& survivors) {
    confirm(node, survivors);
    reveal(node, survivors);
  }
};

history private_history(const std::vector<double>& epsilons) {
  history h;
  h.options.privacy.epsilon = 3;
  for (const double epsilon : epsilons) h.rounds.emplace_back().report.epsilon = epsilon;
  return h;
}

}  // namespace

TEST_CASE("ThresholdToUnmask fires with too few signatures or survivors") {
  bucket_history h;
  h.confirm_and_reveal(0, {0, 1, 2});
  CHECK(h.violations().empty());
  SUBCASE("signatures") {
    h.confirm(1, {0, 1});
    h.reveal(1, {0, 1, 2});
  }
  SUBCASE("survivors") {
    h.events.clear();
    h.confirm(1, {0, 1, 2});
    h.reveal(1, {0, 1});
  }
  CHECK(h.violations() == names{"ThresholdToUnmask"});
}

TEST_CASE("OneSurvivorList fires when two honest members reveal for different survivors") {
  bucket_history h;
  h.confirm_and_reveal(0, {0, 1, 2});
  h.confirm_and_reveal(1, {0, 1, 2});
  CHECK(h.violations().empty());
  h.confirm_and_reveal(2, {0, 1, 2, 3});
  CHECK(h.violations() == names{"OneSurvivorList"});
}

TEST_CASE("NeverBothShares fires across a restart, unless a host sums again with new keys") {
  bucket_history h;
  names expected{"NeverBothShares", "OneSurvivorList"};
  std::uint8_t attempt = 0;
  SUBCASE("in one process") {
    attempt = 1;
  }
  SUBCASE("on hosts, with the same keys") {
    h.options.hosts.list.resize(2);
  }
  SUBCASE("on hosts, with new keys") {
    h.options.hosts.list.resize(2);
    attempt = 1;
    expected = {"OneSurvivorList"};
  }
  h.confirm_and_reveal(0, {0, 1, 2, 3});
  h.add(run_history::restarted{{0}});
  h.reveal(0, {0, 1, 2}, attempt);
  CHECK(h.violations() == expected);
}

TEST_CASE("SumIsExact fires when the model is not the mean of the survivors") {
  bucket_history h;
  for (std::uint32_t node = 0; node < 4; ++node) {
    h.plain_updates.push_back(
        {{node}, {1}, scalar(static_cast<float>(node)), {node == 2 ? 204U : 100U}});
  }
  h.confirm_and_reveal(0, {0, 1, 2});
  auto& report = h.close(4, 1);
  report.accepted = 3;
  report.model = scalar(1.25F);
  CHECK(h.violations().empty());
  CHECK(h.checks().count(invariant::sum_is_exact) == 1);
  report.model = scalar(1.2501F);
  CHECK(h.violations() == names{"SumIsExact"});
}

TEST_CASE("EpsilonNeverFalls fires on one host, and does not compare two") {
  auto h = private_history({1, 2, 2, 1.5});
  CHECK(h.violations() == names{"EpsilonNeverFalls"});
  h.rounds.back().host = 1;
  CHECK(h.violations().empty());
}

TEST_CASE("EpsilonWithinBudget fires above the budget, also in the result, and without a value") {
  auto h = private_history({1, 3});
  CHECK(h.violations().empty());
  h.results.emplace_back().privacy.emplace().epsilon = 3.01;
  CHECK(h.violations() == names{"EpsilonWithinBudget"});
  CHECK(private_history({1, 3.01}).violations() == names{"EpsilonWithinBudget"});
  CHECK(private_history({std::numeric_limits<double>::quiet_NaN()})
            .checks()
            .violated(invariant::epsilon_within_budget));
}
