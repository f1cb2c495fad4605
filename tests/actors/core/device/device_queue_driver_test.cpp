#include "actors/core/device/device_queue_driver.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

using namespace starling;
using namespace starling::optimizers;
using messages::node_id;

namespace {

/// Its loss tells a request's seed, and its evaluation a model's size.
struct telling_model final : device_model {
  std::vector<std::size_t> batches;
  std::size_t evaluated = 0;
  bool fails = false;

  std::vector<training_answer> train(std::span<const training_request> requests) override {
    if (std::exchange(fails, false)) throw std::runtime_error("it is lost");
    batches.push_back(requests.size());
    std::vector<training_answer> all;
    for (const auto& one : requests)
      all.push_back({.parameters = one.start, .losses = {static_cast<float>(one.seed)}});
    return all;
  }
  std::vector<evaluation> evaluate(std::span<const evaluation_request> requests) override {
    evaluated += requests.size();
    std::vector<evaluation> all;
    for (const auto& one : requests) all.push_back({static_cast<double>(one.parameters.size())});
    return all;
  }
  std::vector<float> outputs(const messages::tensor&, std::span<const float>) override {
    return {};
  }
};

struct host_memory final : compute_device {
  [[nodiscard]] std::string name() const override { return "the card"; }
  [[nodiscard]] std::uint64_t memory_bytes() const override { return 0; }
  [[nodiscard]] bool has_doubles() const override { return false; }
  [[nodiscard]] device_counts counts() const override { return {}; }
  std::unique_ptr<device_model> load(std::shared_ptr<const optimizers::model>,
                                     std::size_t) override {
    return nullptr;
  }
  std::optional<std::string> difference_from_processor(
      device_model&, const optimizers::model&, const messages::tensor&,
      std::shared_ptr<const optimizers::dataset>) override {
    return std::nullopt;
  }
  messages::tensor uploaded(const messages::tensor& values) override { return values; }
  void finish() override {}
};

struct two_nodes {
  telling_model* loaded = nullptr;
  std::shared_ptr<actors::device_queue> queue;
  messages::time_point now;
  std::vector<node_id> woken;
  messages::tensor start{4};

  two_nodes() {
    auto made = std::make_unique<telling_model>();
    loaded = made.get();
    queue = std::make_shared<actors::device_queue>(
        std::make_shared<actors::locked_model>(std::make_shared<host_memory>(), std::move(made)),
        actors::device_queue::held_out{nullptr, 1}, 2);
    queue->connect({.wake_actor = [] {},
                    .wake_node = [this](node_id node) { woken.push_back(node); },
                    .expected = [](messages::round_number) { return std::size_t{2}; },
                    .mark_working = [](node_id) { return std::shared_ptr<void>(); },
                    .count_batch = [](std::size_t) {},
                    .now = [this] { return now; }});
  }
  [[nodiscard]] training_request request(std::uint64_t seed) const {
    return {.start = start, .data = nullptr, .seed = seed};
  }
  void ask(node_id node, std::uint64_t seed) const {
    queue->learner_of(node)->announce(request(seed));
    queue->worker_of(node)->call({1}, {}, {});
  }
  [[nodiscard]] float loss(node_id node, std::uint64_t seed) const {
    return queue->learner_of(node)->train(request(seed)).losses.at(0);
  }
};

}  // namespace

TEST_CASE("a device waits for the nodes of a round, and each gets its own answer") {
  two_nodes t;
  t.ask({1}, 11);
  CHECK(t.queue->serve() == t.now + actors::batch_window::patience_max);
  CHECK_FALSE(t.queue->worker_of({1})->step({}));
  t.ask({0}, 10);
  CHECK_FALSE(t.queue->serve());
  CHECK(t.woken.size() == 2);
  CHECK(t.queue->worker_of({1})->step({}));
  CHECK_FALSE(t.queue->worker_of({1})->step({}));
  CHECK(t.loss({0}, 10) == 10);
  CHECK(t.loss({1}, 11) == 11);
  CHECK(t.loaded->batches == std::vector<std::size_t>{2});
}

TEST_CASE("an abandoned request is not computed, and an answer serves no other request") {
  two_nodes t;
  t.ask({0}, 10);
  t.ask({0}, 20);
  t.now = t.queue->serve().value_or(t.now);
  CHECK_FALSE(t.queue->serve());
  CHECK(t.loaded->batches == std::vector<std::size_t>{1});
  t.start = messages::tensor(4);
  CHECK(t.loss({0}, 20) == 20);
  CHECK(t.loaded->batches == std::vector<std::size_t>{1, 1});
}

TEST_CASE(
    "a shared model is evaluated once, and training waits while too many figures are unread") {
  two_nodes t;
  std::vector<std::shared_ptr<actors::pending_evaluation>> unread;
  while (unread.size() < 5) unread.push_back(t.queue->request_evaluation(t.start));
  t.ask({0}, 10);
  t.ask({1}, 11);
  CHECK(t.queue->serve());
  CHECK(t.loaded->evaluated == 1);
  CHECK(t.woken.empty());
  CHECK(unread.back()->await().loss == 4);
  unread.pop_back();
  CHECK_FALSE(t.queue->serve());
  CHECK(t.woken.size() == 2);
}

TEST_CASE("a device that has failed once answers nothing more") {
  two_nodes t;
  t.loaded->fails = true;
  CHECK_THROWS_WITH(static_cast<void>(t.loss({0}, 10)), "the card: it is lost");
  CHECK_THROWS_WITH(static_cast<void>(t.loss({1}, 11)), "the card: it is lost");
  CHECK_THROWS_WITH(static_cast<void>(t.queue->request_evaluation(t.start)->await()),
                    "the card: it is lost");
}
