// Whole swarms on a device, against the same swarms on the processor.

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <format>
#include <string>
#include <vector>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/whole_run.hpp"
#include "optimizers/backends/devices/run_device.hpp"
#include "tests/support/devices.hpp"

using namespace starling;

namespace {

using device_pointer = std::shared_ptr<optimizers::devices::device>;

struct swarm_text {
  std::string rest = "topology: {kind: star}";
  std::string strategy = "kind: sgd";
  std::string swarm = "nodes: 6";
  std::string rounds = "max: 4";
  /// The last round's work ahead is never used, so the run need not wait for the device to do it.
  bool drops_last_work = false;
};

swarm_options options_of(const swarm_text& text, bool on_device) {
  const auto file = deploy::read_swarm_text(
      "data: {kind: digits, samples: 800, side: 8}\nmodel: {kind: mlp, layers: [64, 16, 10]}\n"
      "swarm: {seed: 7, " +
          text.swarm + "}\nrounds: {" + text.rounds +
          "}\nstrategy: {batch: 8, local_steps: 3, device: " + (on_device ? "opencl, " : "cpu, ") +
          text.strategy + "}\n" + text.rest,
      "swarm.yaml", "/");
  REQUIRE_MESSAGE(file, deploy::to_string(file.error()));
  return file->options;
}

struct device_run {
  device_pointer device;  ///< Null: the processor.
  bool virtual_time = false;
  std::shared_ptr<const actors::checkpoint> resumed{};
  actors::round_callback on_round{};

  std::vector<actors::checkpoint> written{};
  std::shared_ptr<actors::run_counters> counters{};
  optimizers::devices::device_usage before_round_1{};

  run_result operator()(const swarm_text& text) {
    actors::plug_ins own;
    if (device) own.device = optimizers::devices::for_run(device);
    own.resumed = resumed;
    auto ready = actors::prepare(options_of(text, device != nullptr), own);
    counters = ready.run.counters;
    if (device) before_round_1 = device->usage();
    actors::run_settings settings;
    settings.virtual_time = virtual_time;
    settings.threads = 2;
    settings.on_round = on_round;
    settings.on_checkpoint = [this](const actors::checkpoint& one) { written.push_back(one); };
    auto result = actors::run_in_process(std::move(ready.run), settings);
    REQUIRE_MESSAGE(result.succeeded(), result.detail);
    return result;
  }
};

/// Twelve steps with gradients within 1e-4, also where Adam divides by them.
void check_close(const run_result& found, const run_result& expected,
                 std::uint64_t dropped_max = 0) {
  REQUIRE(found.model.size() == expected.model.size());
  float apart = 0;
  for (std::size_t i = 0; i < found.model.size(); ++i)
    apart = std::max(apart, std::abs(found.model.values()[i] - expected.model.values()[i]));
  CHECK(found.model.all_finite());
  CHECK(apart < 1e-3);
  CHECK(found.samples <= expected.samples);
  CHECK(found.samples + dropped_max >= expected.samples);
  REQUIRE(found.per_round.size() == expected.per_round.size());
  CHECK(found.loss == doctest::Approx(expected.loss).epsilon(1e-3));
  const auto& last = expected.per_round.back();
  CHECK(found.per_round.back().loss_max == doctest::Approx(last.loss_max).epsilon(1e-3));
  if (std::isnan(last.train_loss)) return;  // secure sums hide it
  CHECK(found.per_round.back().train_loss == doctest::Approx(last.train_loss).epsilon(1e-3));
}

/// `requests`: of each node in each round, which all come in one batch.
void check_against_processor(const swarm_text& text, std::uint64_t requests = 1) {
  INFO(text.strategy, "; ", text.rest);
  const auto expected = device_run{}(text);
  for (const auto& device : support::devices()) {
    device_run run{device};
    check_close(run(text), expected, text.drops_last_work ? expected.samples / 4 : 0);
    CHECK(run.counters->device_requests == run.counters->device_batches * 6 * requests);
    CHECK(run.counters->device_batches >= 4);
  }
}

std::string rejection_of(const swarm_options& options, const actors::plug_ins& own) {
  try {
    const deploy::whole_run run(options, own, {});
  } catch (const invalid_swarm& error) {
    return error.key() + ": " + error.what();
  }
  return "accepted";
}

std::string in_star(const std::string& rest) {
  return "topology: {kind: star}\n" + rest;
}

swarm_text saving_adam() {
  return {.rest = in_star("checkpoint: {every: 2, path: saved}"),
          .strategy = "kind: adam, learning_rate: 0.01",
          .rounds = "max: 6"};
}

}  // namespace

TEST_CASE("every topology trains on a device as on the processor, all nodes at once" *
          doctest::test_suite("devices")) {
  for (const std::string kind : {"star", "gossip", "ring", "mesh", "hierarchical, branching: 3"})
    check_against_processor({.rest = "topology: {kind: " + kind + "}"});
}

TEST_CASE("strategies and their wrappers train on a device as on the processor" *
          doctest::test_suite("devices")) {
  for (const std::string strategy :
       {"kind: sgd, momentum: 0.9, weight_decay: 0.01, clip: 0.5", "kind: adamw", "kind: fedprox",
        "kind: scaffold", "kind: feddyn", "kind: fednova", "kind: sgd, personal: [bias]",
        "kind: sgd, trainable: [bias]", "kind: sgd, class_weights: balanced"})
    check_against_processor({.strategy = strategy});
  for (const std::string exchange : {"fragments: 2", "compression: fp16"})
    check_against_processor({.rest = in_star(std::format("exchange: {{{}}}", exchange))});
  for (const char* kind : {"star", "ring"}) {
    check_against_processor(
        {.rest =
             std::format("topology: {{kind: {}}}\nexchange: {{overlap: true, flush: false}}", kind),
         .drops_last_work = true});
  }
  check_against_processor({.rest = in_star("server: {kind: nesterov}")});
  check_against_processor({.rest = in_star("secure_aggregation: {enabled: true, bucket_size: 6}")});
}

TEST_CASE("Ditto's personal models train on a device beside the joint one" *
          doctest::test_suite("devices")) {
  const swarm_text text{.strategy = "kind: sgd, ditto: 0.5, clip: 0.5"};
  check_against_processor(text, 2);
  const auto expected = device_run{}(text).personal;
  for (const auto& device : support::devices()) {
    const auto found = device_run{device}(text).personal;
    REQUIRE(found.size() == 6);
    for (std::size_t i = 0; i < found.size(); ++i)
      CHECK(found[i].loss == doctest::Approx(expected.at(i).loss).epsilon(1e-4));
  }
}

TEST_CASE("attackers and a robust rule do on a device what they do on the processor" *
          doctest::test_suite("devices")) {
  for (const std::string attack :
       {"label_flip", "backdoor", "backdoor, from_round: 3", "sign_flip", "inner_product"}) {
    check_against_processor(
        {.rest = in_star(std::format("aggregation: {{rule: trimmed_mean, byzantine: 1}}\n"
                                     "adversaries: {{count: 2, attack: {}}}",
                                     attack))});
  }
}

TEST_CASE("100 nodes of a star come in one batch, and only the last model is downloaded" *
          doctest::test_suite("devices")) {
  for (const std::string rule : {"mean", "median"}) {
    for (const auto& device : support::devices()) {
      device_run run{device};
      const auto result =
          run({.rest = in_star(std::format("evaluation: {{every: 1}}\naggregation: {{rule: {}}}\n"
                                           "server: {{kind: nesterov}}",
                                           rule)),
               .strategy = "kind: adam",
               .swarm = "nodes: 100"});
      CHECK(run.counters->device_batches == 4);
      CHECK(run.counters->device_requests == 400);
      CHECK(device->usage().tensors_downloaded - run.before_round_1.tensors_downloaded == 1);
      CHECK(std::ranges::none_of(result.per_round, [](auto& one) { return std::isnan(one.loss); }));
      CHECK(result.model.device().storage == nullptr);
    }
  }
}

TEST_CASE("on a device, virtual and real time give the same bits, also after a crash" *
          doctest::test_suite("devices")) {
  const swarm_text text{.rest = in_star("faults: {crashes: [{node: 2, round: 3}]}"),
                        .strategy = "kind: adam",
                        .rounds = "max: 4, deadline: 500ms, deadlines_missed_max: 100"};
  for (const auto& device : support::devices()) {
    const auto first = device_run{device, true}(text);
    CHECK(first.restarts == 1);
    check_close(first, device_run{nullptr, true}(text));
    CHECK(device_run{device, true}(text).trace_hash == first.trace_hash);
    CHECK(device_run{device}(text).model == first.model);
  }
}

TEST_CASE("a checkpoint continues with the same bits on a device, and on the other processor too" *
          doctest::test_suite("devices")) {
  for (const auto& device : support::devices()) {
    device_run whole{device};
    const auto unbroken = whole(saving_adam());
    const auto saved = std::make_shared<const actors::checkpoint>(whole.written.at(0));
    CHECK(device_run{.device = device, .resumed = saved}(saving_adam()).model == unbroken.model);

    device_run plain;
    plain(saving_adam());
    const auto of_processor = std::make_shared<const actors::checkpoint>(plain.written.at(0));
    check_close(device_run{.device = device, .resumed = of_processor}(saving_adam()),
                device_run{.device = nullptr, .resumed = saved}(saving_adam()));
  }
}

TEST_CASE("a device that fails at any call fails the run, and its checkpoint continues" *
          doctest::test_suite("devices")) {
  for (const auto& device : support::devices()) {
    const auto unbroken = device_run{device}(saving_adam());
    auto endless = saving_adam();
    endless.rounds = "max: 100000";
    for (const bool virtual_time : {false, true}) {
      for (std::int64_t calls = 0; calls < 40; calls += 3) {
        const auto failing = std::make_shared<support::failing_device>(device, INT64_MAX);
        device_run run{failing, virtual_time};
        run.on_round = [&](const round_report& closed) {
          if (closed.round == 3) failing->fail_after(calls);
        };
        CHECK_THROWS_WITH(run(endless), doctest::Contains("the test device has failed"));
        for (const auto& saved : run.written) {
          if (saved.round.value >= 6) continue;
          device_run next{.device = device, .resumed = std::make_shared<actors::checkpoint>(saved)};
          CHECK(next(saving_adam()).model == unbroken.model);
        }
        CHECK_FALSE(run.written.empty());
      }
    }
  }
}

TEST_CASE("a device that is too small, or computes wrongly, is rejected before round 1" *
          doctest::test_suite("devices")) {
  struct small_device final : support::forwarding_device {
    using forwarding_device::forwarding_device;
    optimizers::devices::device_facts told{.name = "a small device", .memory_bytes = 10'000};
    [[nodiscard]] const optimizers::devices::device_facts& facts() const override { return told; }
  };
  struct wrong_device final : support::forwarding_device {
    using forwarding_device::forwarding_device;
    void download(optimizers::devices::address from, std::span<std::byte> to) override {
      forwarding_device::download(from, to);
      std::ranges::fill(to.last(to.size() / 2), std::byte{});
    }
  };
  const auto options = options_of({}, true);
  for (const auto& device : support::devices()) {
    actors::plug_ins own;
    own.device = optimizers::devices::for_run(std::make_shared<small_device>(device));
    CHECK(rejection_of(options, own).starts_with("strategy.device: the run needs at least"));
    const auto without_doubles = std::make_shared<small_device>(device);
    without_doubles->told.memory_bytes = UINT64_MAX;
    own.device = optimizers::devices::for_run(without_doubles);
    const auto krum = options_of({in_star("aggregation: {rule: krum, byzantine: 1}")}, true);
    CHECK(rejection_of(krum, own).contains("has no doubles, which the rule krum needs"));
    own.device = optimizers::devices::for_run(std::make_shared<wrong_device>(device));
    CHECK(rejection_of(options, own).contains("and the processor disagree"));
  }
}
