#include "deploy/report/diagnosis/diagnosis.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <memory>

#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using deploy::diagnose;
using deploy::guessing;

namespace {

constexpr guessing ten_classes{10, 1'000};

/// A run of ten rounds whose loss goes straight from one value to another.
run_result run_of(double first_loss, double last_loss, double accuracy) {
  run_result r = deploy::testing::sample_run(10).result;
  for (std::size_t i = 0; i < 10; ++i) {
    r.per_round[i].loss = first_loss + (last_loss - first_loss) * static_cast<double>(i) / 9;
    r.per_round[i].accuracy = accuracy;
  }
  r.loss = last_loss;
  r.accuracy = accuracy;
  return r;
}

std::string said(const run_result& r, const swarm_options& o = {},
                 const guessing& blind = ten_classes) {
  return to_string(diagnose(r, o, blind));
}

bool says(const std::string& text, const char* part) {
  return text.find(part) != text.npos;
}

}  // namespace

TEST_CASE("nothing is the matter with a run that learned, or with one that was stopped early") {
  CHECK(said(run_of(2.2, 0.1, 0.97)).empty());
  CHECK(said(run_of(2.3, 2.2, 0.14)).empty());  // three standard errors above guessing
  run_result interrupted = run_of(2.3, 2.3, 0.1);
  interrupted.stopped_by = stop_reason::interrupted;
  CHECK(said(interrupted).empty());
  run_result none;
  CHECK(said(none).empty());
}

TEST_CASE("a model that grew beyond every number says which rate to lower") {
  run_result r = run_of(1e10, 1e30, 0.1);
  r.stopped_by = stop_reason::quorum_lost;
  r.detail = "round 10 failed: dimensions_differ";
  r.refused_by_peer[{3}][static_cast<std::size_t>(messages::refusal::non_finite)] = 5;
  CHECK(said(r) ==
        "the model grew beyond every number by round 10: lower strategy.learning_rate (0.1)");
  r = run_of(2.3, 2.0, 0.3);
  r.model = messages::tensor(std::vector<float>{1, std::nanf("")});
  CHECK(says(said(r), "beyond every number"));
  CHECK(says(said(run_of(2.3, 5e6, 0.1)), "the loss grew from 2.3"));
}

TEST_CASE("liars who send no numbers do not make a diverged model") {
  run_result r = run_of(2.3, 2.0, 0.3);
  r.stopped_by = stop_reason::quorum_lost;
  r.refused_by_peer[r.adversaries.front()]
                   [static_cast<std::size_t>(messages::refusal::non_finite)] = 5;
  CHECK(said(r).empty());
}

TEST_CASE("a model that is no better than guessing names the likeliest causes") {
  const auto still = said(run_of(2.303, 2.302, 0.1));
  CHECK(still.starts_with(
      "the model learned nothing: 10.00 % is no better than always naming one class: try"));
  CHECK(says(still, "strategy.learning_rate (0.1)"));
  CHECK(says(said(run_of(2.3, 9, 0.1)), ": lower strategy.learning_rate (0.1)"));
  CHECK(says(said(run_of(3.001, 3, 0.1)), "ten times higher or lower"));
  CHECK(says(said(run_of(2.3, 2.2, 0.1)), ": the loss still falls: raise rounds.max"));
  CHECK(says(said(run_of(0.1, 0.1, 0.95), {}, {2, 1'000, 0.95}), "learned nothing: 95.00 %"));
  CHECK(says(said(run_of(0.1, 0.1, 1), {}, {2, 1'000, 1}), "have one label"));
}

TEST_CASE("what guessing gives is the share of the commonest held-out label") {
  optimizers::dataset test;
  test.classes = 3;
  test.targets = {0, 1, 1, 1, 2};
  optimizers::data_split data;
  CHECK(deploy::guessing_of(data, {}).classes == 0);
  data.test = std::make_shared<const optimizers::dataset>(test);
  const auto blind = deploy::guessing_of(data, {});
  CHECK(blind.classes == 3);
  CHECK(blind.examples == 5);
  CHECK(blind.commonest == doctest::Approx(0.6));
}

TEST_CASE("guessing on a text is measured on all of its tokens") {
  optimizers::dataset test;
  test.features = 4;
  test.classes = 9;
  test.inputs = {1, 2, 3, 4, 5, 6, 7, 1};
  test.targets = {5, 5};
  swarm_options o;
  o.data = dataset::text{};
  optimizers::data_split data;
  data.test = std::make_shared<const optimizers::dataset>(test);
  CHECK(deploy::guessing_of(data, o).examples == 8);
  CHECK(deploy::guessing_of(data, o).commonest == doctest::Approx(0.25));
}

TEST_CASE("a rule that believes liars or refuses everyone is named first") {
  swarm_options o;
  o.adversaries.count = 3;
  CHECK(says(said(run_of(2.3, 2.3, 0.1), o),
             "3 of 10 nodes are Byzantine and aggregation.rule mean"));
  run_result r = run_of(2.3, 2.3, 0.1);
  for (auto& round : r.per_round) round.refused[6] = 100;
  o.aggregation.rule = rule::krum{};
  CHECK(says(said(r, o), "most updates were rejected or excluded"));
}

TEST_CASE("where the target is a number, or particles look for a point, nobody guesses") {
  CHECK(said(run_of(2.3, 2.3, NAN), {}, {}).empty());
  run_result r = run_of(2.3, 2.3, 0.1);
  r.model = messages::tensor(std::vector<double>{1, 2});
  CHECK(said(r).empty());
}

TEST_CASE("the advice against an attack names all that the defence needs, and no learning rate") {
  swarm_options o;
  o.adversaries.count = 1;
  o.topology = topology::star{};
  o.rounds.mode = round_mode::asynchronous;
  const auto advice = said(run_of(2.3, 50, 0.1), o);
  CHECK(says(advice, "trimmed_mean with aggregation.byzantine 1, and raise rounds.buffer (1) to"));
  CHECK_FALSE(says(advice, "learning_rate"));
  CHECK(says(said(run_of(2.3, 5e6, 0.1), o), "aggregation.byzantine 1"));
  o.adversaries.count = 5;
  CHECK(says(said(run_of(2.3, 50, 0.1), o), "no rule withstands half"));
}
