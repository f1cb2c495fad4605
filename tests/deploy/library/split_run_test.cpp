#include <doctest/doctest.h>

#include <cmath>
#include <fstream>

#include "deploy/library/swarm_builder.hpp"
#include "deploy/library/whole_run.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

constexpr strategy::local_work uneven_work{.batch = 7, .local_steps = 3, .micro_batches = 4};

swarm_options small_split(std::size_t parts, std::size_t pipelines = 1) {
  swarm_options o;
  o.nodes = parts * pipelines;
  o.topology = topology::mesh{};
  o.split.parts = parts;
  optimizers::decoder_shape shape{4, 8, 2, 4};
  shape.vocabulary = 256;
  o.model = model::network{optimizers::decoder_layers(shape)};
  o.data = dataset::text{support::source_folder() / "tests/conformance/gpt2/text.txt", 4};
  o.strategy = strategy::adamw{.learning_rate = 0.01F, .work = uneven_work};
  o.rounds.max = 5;
  return o;
}

run_result run_split(const swarm_options& o, deploy::run_wishes wishes = {}) {
  wishes.on_news = [](const auto&) {};
  actors::run_settings how;
  how.virtual_time = true;
  auto result = deploy::whole_run(o, {}, std::move(wishes)).run(how).result;
  REQUIRE_MESSAGE(result.succeeded(), result.detail);
  return result;
}

}  // namespace

TEST_CASE("split: three SGD steps give the parameters of the unsplit model") {
  auto o = small_split(3);
  strategy::sgd how{.work = uneven_work};
  const auto gpt2 = support::source_folder() / "tests/conformance/gpt2/model";
  SUBCASE("tied") {}
  SUBCASE("not tied") {
    o.model = model::transformer_tiny{};
  }
  SUBCASE("recomputed") {
    std::get<model::network>(o.model).recompute = true;
  }
  SUBCASE("clipped, with momentum") {
    how.work.clip = 0.1F;
    how.momentum = 0.9F;
  }
  SUBCASE("pretrained") {
    o.model = model::pretrained{gpt2};
  }
  SUBCASE("LoRA") {
    o.model = model::pretrained{gpt2, 2};
    how.work.trainable = {"lora"};
  }
  SUBCASE("DiLoCo on shards") {
    o.nodes = 6;
    o.server.step = server::nesterov{};
    o.exchange.shards = shard_mode::on;
  }
  o.strategy = how;
  o.rounds.max = 1;
  const auto split = run_split(o);
  o.nodes /= std::exchange(o.split.parts, 1);
  const auto whole = run_split(o);
  REQUIRE(split.model.size() == whole.model.size());
  float apart = 0;
  for (std::size_t i = 0; i < whole.model.size(); ++i)
    apart = std::max(apart, std::abs(split.model.values()[i] - whole.model.values()[i]));
  CHECK(apart < 1e-5F);
  CHECK(split.loss == doctest::Approx(whole.loss).epsilon(1e-5));
  CHECK(split.per_round[0].train_loss ==
        doctest::Approx(whole.per_round[0].train_loss).epsilon(1e-5));
  CHECK(split.samples == whole.samples);
}

TEST_CASE("split: the bits depend neither on the cut, nor on threads, nor on the links") {
  auto o = small_split(3);
  std::get<strategy::adamw>(o.strategy).work.clip = 0.5F;
  auto& stack = std::get<model::network>(o.model).stack;
  stack.insert(stack.begin() + 14, "dropout 0.2");
  const auto expected = run_split(o).model_hash;
  const auto on_threads = swarm_builder()
                              .nodes(5)
                              .split({.parts = 5})
                              .build()
                              .train(o.model, o.strategy, o.data)
                              .max_rounds(5)
                              .run();
  CHECK(on_threads.model_hash == expected);
  CHECK(on_threads.stages.size() == 5);
  o.split.blocks = {2, 1, 1};
  o.emulate = {
      .loss = 0.2, .duplicate = 0.2, .reorder = 0.2, .latency = std::chrono::milliseconds(3)};
  CHECK(run_split(o).model_hash == expected);
}

TEST_CASE("split: after any stage's crash, one pipeline has the same bits and three go on") {
  const support::scratch_folder folder;
  auto one = small_split(3), three = small_split(3, 3);
  one.checkpoint = {2, folder.path() / "checkpoint"};
  const auto expected = run_split(one).model_hash;
  const auto loss = run_split(three).loss;
  for (std::uint32_t node = 0; node < 3; ++node) {
    one.faults.crashes = three.faults.crashes = {{{node}, {4}}};
    const auto again = run_split(one);
    CHECK(again.restarts == 1);
    CHECK(again.model_hash == expected);
    CHECK(again.warnings.at(0).ends_with("its checkpoint of round 2"));
    const auto on = run_split(three);
    CHECK(on.restarts == 1);
    CHECK(on.loss == doctest::Approx(loss).epsilon(0.05));
    CHECK(on.stages[3].rounds_skipped == 0);
  }
}

TEST_CASE("split: a run resumes with the same bits, also with another cut or sealed") {
  const support::scratch_folder folder;
  auto o = small_split(3, 2);
  o.checkpoint = {1, folder.path() / "checkpoint"};
  auto later_cut = o.split.blocks;
  SUBCASE("another cut") {
    later_cut = {2, 1, 1};
  }
  SUBCASE("a server step") {
    o.server.step = server::nesterov{};
  }
  SUBCASE("sealed") {
    std::ofstream(folder.path() / "phrase") << "a passphrase that is long enough\n";
    std::filesystem::permissions(folder.path() / "phrase", std::filesystem::perms::owner_all);
    o.checkpoint.passphrase = folder.path() / "phrase";
  }
  const auto expected = run_split(o).model_hash;
  o.rounds.max = 3;
  run_split(o);
  o.rounds.max = 5;
  o.split.blocks = later_cut;
  CHECK(run_split(o, {.resume = o.checkpoint.path}).model_hash == expected);
  o.rounds.max = 6;
  std::filesystem::remove_all(folder.path() / "checkpoint.parts");
  CHECK_THROWS_WITH(run_split(o, {.resume = o.checkpoint.path}), doctest::Contains("are missing"));
}

TEST_CASE(
    "split: the median of three pipelines withstands any lying stage, and the mean does not") {
  auto o = small_split(3, 3);
  std::get<dataset::text>(o.data).path = support::source_folder() / "examples/gpt2/texts/bee.txt";
  o.rounds.max = 30;
  o.evaluation.every = 0;
  o.aggregation.rule = rule::median{};
  const auto clean = run_split(o).loss;
  o.adversaries.how = attack::sign_flip{10};
  for (std::uint32_t node = 3; node < 6; ++node) {
    o.adversaries.nodes = {{node}};
    CHECK(run_split(o).loss < 1.05 * clean);
  }
  o.aggregation.rule = rule::mean{};
  // Under attack the loss swings, so the last one of a single run depends on the rounding.
  double sum = 0;
  for (std::uint32_t node = 3; node < 6; ++node) {
    o.adversaries.nodes = {{node}};
    sum += run_split(o).loss;
  }
  CHECK(sum / 3 > 1.05 * clean);
}

TEST_CASE("split: a prompt is continued for longer than a row, whatever the cut") {
  const auto text_with = [](std::size_t parts, const model::options& kind, std::uint64_t seed) {
    auto o = small_split(parts);
    o.model = kind;
    o.seed = seed;
    o.split.prompt = "In a swarm";
    o.split.tokens = 9;
    return run_split(o).generated;
  };
  for (const auto& kind : {small_split(2).model, model::options(model::transformer_tiny{})}) {
    const auto text = text_with(2, kind, 1);
    CHECK(text.starts_with("In a swarm"));
    CHECK(text.size() >= 10 + 9);
    CHECK(text == text_with(3, kind, 1));
    CHECK(text != text_with(2, kind, 2));
  }
}

TEST_CASE("split: without training, one round evaluates the starting model") {
  const support::scratch_folder folder;
  auto o = small_split(2);
  deploy::run_wishes saving;
  saving.report = folder.path() / "run";
  saving.on_news = [](const auto&) {};
  deploy::whole_run training(o, {}, saving);
  const auto trained = training.run({}).result;
  REQUIRE(training.write_report());
  o.split.train = false;
  deploy::run_wishes starting;
  starting.start_from = saving.report;
  const auto used = run_split(o, starting);
  CHECK(used.rounds == 1);
  CHECK(used.loss == trained.loss);
  CHECK(used.model == trained.model);
}
