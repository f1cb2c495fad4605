#include "optimizers/privacy/training/private_learner.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <string>
#include <vector>

#include "optimizers/core/federated/corrected_learner.hpp"
#include "optimizers/core/federated/personal_learner.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/integer_update.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/networks/build_network.hpp"
#include "tests/optimizers/privacy/training/private_task.hpp"

using namespace starling::optimizers;
using starling::messages::round_number;
using starling::messages::tensor;
namespace kind = starling::strategy;

namespace {

std::unique_ptr<strategy> learner_of(const kind::gradient& how, const learning_task& task,
                                     const private_options& privacy) {
  const auto make = [&](learning_task own, const learner_options& o) {
    CHECK(own.examples.size() == 0);
    CHECK(own.examples.data->size() == 0);
    return make_learner(how, std::move(own), o);
  };
  return make_private_learner(make, how, task, {}, privacy);
}

void train(strategy& learner, std::uint64_t rounds) {
  for (round_number round{1}; round.value <= rounds; ++round) {
    go_on_from(learner, learner.propose(round).parameters, round);
  }
}

std::vector<std::byte> checkpoint_of(strategy& learner) {
  state s;
  REQUIRE(learner.exchange(s));
  return s.written();
}

bool same(const tensor& a, const tensor& b) {
  return std::ranges::equal(a.values(), b.values());
}

std::string key_of(const std::optional<private_rejection>& why) {
  return why ? why->key : "";
}

}  // namespace

TEST_CASE("every optimizer trains on private gradients") {
  const auto task = clusters_task(400);
  const std::vector<kind::gradient> optimizers{
      kind::sgd{0.5F},     kind::sgd{0.1F, 0.9F, 0.001F},
      kind::adam{0.1F},    kind::adamw{0.1F},
      kind::fedprox{0.5F}, kind::sgd{0.5F, 0, 0, {.micro_batches = 3, .clip = 0.5F}}};
  for (const auto& how : optimizers) {
    CAPTURE(how.index());
    const auto learner = learner_of(how, task, test_privacy());
    const double before = learner->evaluate().loss;
    train(*learner, 5);
    CHECK(learner->evaluate().loss < before / 2);
    CHECK(learner->evaluate().accuracy > 0.97);  // the clusters allow 0.999
  }
}

TEST_CASE("SCAFFOLD and Ditto train on private gradients, and all their steps are charged") {
  const auto task = clusters_task(400);
  const kind::sgd how{0.5F, 0, 0, {.local_steps = 4, .ditto = 0.1F}};
  std::size_t charged = 0;
  auto privacy = test_privacy();
  privacy.charge = [&](std::size_t steps) {
    charged += steps;
    return true;
  };
  const auto make = [&](const learning_task& own, const learner_options& o) {
    return with_ditto(make_scaffold(how, own, o, {with_variate(own.start)}), how, own, o,
                      [](const tensor& /*personal*/) {});
  };
  const auto learner = make_private_learner(make, how, task, {}, privacy);
  train(*learner, 10);
  CHECK(learner->evaluate().accuracy > 0.97);
  CHECK(charged == 10 * 8);
  CHECK(learner->worked().value == charged * 40);
}

TEST_CASE("only the tensor of a proposal depends on the rows") {
  const kind::sgd how{0.1F, 0.5F, 0, {.local_epochs = 2}};
  CHECK(private_steps_per_round(how.work, 0.1) == 20);
  std::vector<std::size_t> sizes;
  for (const std::size_t rows : {0U, 1U, 399U, 1'000U}) {
    const auto learner = learner_of(how, clusters_task(rows), test_privacy());
    const auto told = learner->propose({1});
    CHECK(told.samples.value == 400);
    CHECK(told.score == 0);
    CHECK_FALSE(told.withheld);
    CHECK_FALSE(told.exact);
    CHECK_FALSE(same(told.parameters, told.base));
    CHECK(learner->worked().value == 20 * 40);
    sizes.push_back(checkpoint_of(*learner).size());
  }
  CHECK(std::ranges::count(sizes, sizes.front()) == 4);
}

TEST_CASE("a proposal is withheld once the budget does not cover its steps") {
  std::size_t left = 25;
  auto privacy = test_privacy();
  privacy.charge = [&](std::size_t steps) {
    if (steps > left) return false;
    left -= steps;
    return true;
  };
  const auto learner = learner_of(kind::sgd{}, clusters_task(400), privacy);
  CHECK_FALSE(learner->propose({1}).withheld);
  CHECK_FALSE(learner->propose({2}).withheld);
  const auto third = learner->propose({3});
  CHECK(third.withheld);
  CHECK(same(third.parameters, third.base));
  CHECK(left == 5);
}

TEST_CASE("a checkpoint holds no key, and a resumed learner draws new noise") {
  const auto task = clusters_task(400);
  auto privacy = test_privacy();
  privacy.key.fill(std::byte{0xa7});
  const auto original = learner_of(kind::adam{}, task, privacy);
  train(*original, 2);
  const auto bytes = checkpoint_of(*original);
  CHECK(std::search_n(bytes.begin(), bytes.end(), 4, std::byte{0xa7}) == bytes.end());
  const auto resumed = [&](const private_options& with) {
    const auto learner = learner_of(kind::adam{}, task, with);
    state s(bytes);
    learner->exchange(s);
    CHECK_FALSE(s.broken());
    return learner->propose({3}).parameters;
  };
  const auto uninterrupted = original->propose({3}).parameters;
  CHECK(same(resumed(privacy), uninterrupted));  // seeded noise continues its stream
  CHECK_FALSE(same(resumed(test_privacy(2)), uninterrupted));
}

TEST_CASE("with shared noise a proposal carries the integers of its update") {
  auto privacy = test_privacy();
  privacy.variance_share = 0.5;
  const kind::sgd how{2, 0, 0, {.local_steps = 1, .schedule = {.warmup_rounds = 4}}};
  const auto told = learner_of(how, clusters_task(400), privacy)->propose({1});
  REQUIRE(told.exact);
  CHECK(told.exact->unit == shared_noise_unit(how, privacy, {1}));
  CHECK(4 * told.exact->unit == shared_noise_unit(how, privacy, {4}));
  REQUIRE(told.exact->values.size() == told.base.size());
  for (std::size_t i = 0; i < told.base.size(); ++i) {
    const double change = told.parameters.values()[i] - told.base.values()[i];
    CHECK(std::abs(change - told.exact->unit * told.exact->values[i]) < 1e-6);  // float rounding
  }
}

TEST_CASE("shared noise rejects all but one plain step") {
  const auto key = [](const kind::options& how) { return key_of(check_shared_noise(how)); };
  CHECK(key(kind::sgd{1, 0, 0, {.local_steps = 1}}).empty());
  CHECK(key(kind::sgd{}) == "strategy.local_steps");
  CHECK(key(kind::sgd{1, 0.9F, 0, {.local_steps = 1}}) == "strategy.momentum");
  CHECK(key(kind::sgd{1, 0, 0, {.local_steps = 1, .clip = 1}}) == "strategy.clip");
  CHECK(key(kind::adam{}) == "strategy.kind");
  CHECK(key(kind::scaffold{}) == "strategy.kind");
}

TEST_CASE("batch normalisation is rejected, also where it is not trained") {
  const auto built = build_network(std::vector<std::string>{"conv 4", "batch_norm", "dense auto"},
                                   std::vector<std::size_t>{4, 4}, 16, 2, loss_kind::cross_entropy);
  REQUIRE(built);
  const auto why = check_private_training(**built, kind::sgd{}, test_privacy());
  REQUIRE(key_of(why) == "model");
  CHECK(why->reason.find("group_norm") != std::string::npos);
  const partial_model last(*built, {"layers.2."}, initial_parameters(**built, 1));
  CHECK(key_of(check_private_training(last, kind::sgd{}, test_privacy())) == "model");
}

TEST_CASE("weights from class counts, and numbers out of range, are rejected") {
  const auto task = clusters_task(4);
  const auto key = [&](const private_options& privacy, const kind::sgd& how = {}) {
    return key_of(check_private_training(*task.learned, how, privacy));
  };
  CHECK(key(test_privacy()).empty());
  CHECK(key(test_privacy(), {.work = {.class_weights = {true}}}) == "strategy.class_weights");
  CHECK(key({.clip = std::nan(""), .samples = {1}}) == "privacy.clip");
  CHECK(key({.noise_multiplier = 0, .samples = {1}}) == "privacy.noise_multiplier");
  CHECK(key({.sample_rate = 1.5, .samples = {1}}) == "privacy.sample_rate");
  CHECK(key({.sample_rate = 0.5, .samples = {600'000}}) == "privacy.sample_rate");
  CHECK(key({}) == "privacy.rows");
  CHECK(key({.samples = {1}, .variance_share = 0}) == "privacy.shared_noise");
  CHECK_THROWS_AS(learner_of(kind::sgd{}, task, {}), std::invalid_argument);
}
