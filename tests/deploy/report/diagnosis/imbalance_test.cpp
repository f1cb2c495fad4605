#include "deploy/report/diagnosis/imbalance.hpp"

#include <doctest/doctest.h>

#include <memory>

#include "tests/deploy/report/sample_run.hpp"

using namespace starling;

namespace {

/// A run with 980 held-out examples of one class and 20 of another.
std::string diagnosis_with(std::uint64_t common_right, std::uint64_t rare_right,
                           const swarm_options& o = {}) {
  auto f = std::make_shared<held_out_figures>();
  f->examples = 1'000;
  f->labels = {{"0", 980, common_right, 0.71, 0.99}, {"1", 20, rare_right, 0.71, 0.08}};
  f->positive = 1;
  f->threshold = o.evaluation.threshold;
  run_result r = deploy::testing::sample_run(10).result;
  r.accuracy = static_cast<double>(common_right + rare_right) / 1'000;
  r.held_out = f;
  return to_string(deploy::diagnose(r, o, {2, 1'000, 0.98}));
}

}  // namespace

TEST_CASE("a rare class that the model misses is named, with its AUC and what helps") {
  CHECK(diagnosis_with(980, 0) ==
        "the classes are imbalanced: '1' is rare (20 of 1,000 held-out examples), and the model "
        "finds 0 of them at an AUC of 0.71: set strategy.class_weights to balanced; or set "
        "evaluation.threshold to about 0.02 and evaluation.positive to \"1\"");
  swarm_options o;
  o.evaluation.threshold = 0.25F;
  CHECK(diagnosis_with(975, 1, o).ends_with("lower evaluation.threshold (0.25)"));
}

TEST_CASE(
    "a model that finds a rare class has learned, though its accuracy is below the base rate") {
  CHECK(diagnosis_with(700, 13).empty());
  CHECK(diagnosis_with(490, 10).starts_with("the model learned nothing"));
}

TEST_CASE("a site that holds out one class only is not told that the model learned nothing") {
  run_result r = deploy::testing::sample_run(10).result;
  r.accuracy = 0.95;
  r.held_out = nullptr;
  CHECK_FALSE(deploy::diagnose(r, {}, {3, 20, 1, true}).found());
  CHECK(to_string(deploy::diagnose(r, {}, {3, 20, 1, false, true})).find("so few") !=
        std::string::npos);
}

TEST_CASE("three test rows do not show that the model learned nothing") {
  run_result r = deploy::testing::sample_run(10).result;
  r.accuracy = 2.0 / 3;
  r.held_out = nullptr;
  CHECK(to_string(deploy::diagnose(r, {}, {2, 3, 2.0 / 3, true}))
            .starts_with("the test set is too small to tell 66.67 % from guessing"));
}

TEST_CASE("accuracy that a threshold gave up is not taken for learning nothing") {
  const auto said = [](const swarm_options& o, std::uint64_t sick, std::uint64_t well, double auc) {
    auto f = std::make_shared<held_out_figures>();
    f->examples = 120;
    f->labels = {{"sick", 30, sick, auc}, {"well", 90, well, auc}};
    f->threshold = o.evaluation.threshold;
    run_result r = deploy::testing::sample_run(10).result;
    r.accuracy = static_cast<double>(sick + well) / 120;
    r.held_out = f;
    return to_string(deploy::diagnose(r, o, {2, 120, 0.75}));
  };
  swarm_options o;
  o.evaluation.threshold = 0.25F;
  CHECK(said(o, 29, 61, 0.95).empty());
  CHECK(said(o, 30, 0, 0.95) ==
        "the model tells 'sick' apart at an AUC of 0.95, but its decisions are no better than "
        "guessing: change evaluation.threshold (0.25)");
  CHECK(said(o, 15, 46, 0.52).starts_with("the model learned nothing"));
  CHECK(said({}, 15, 80, 0.89).starts_with("the test set is too small to tell 79.17 %"));
}
