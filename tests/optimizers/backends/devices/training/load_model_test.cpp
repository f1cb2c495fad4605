#include "optimizers/backends/devices/training/load_model.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>
#include <set>
#include <variant>
#include <vector>

#include "optimizers/core/federated/tilted_model.hpp"
#include "optimizers/core/gradient/adam.hpp"
#include "optimizers/core/gradient/sgd.hpp"
#include "optimizers/core/gradient/stepping_model.hpp"
#include "optimizers/core/imbalance/class_weights.hpp"
#include "optimizers/core/imbalance/decision_threshold.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/core/models/partial_model.hpp"
#include "optimizers/networks/layers/text/linear.hpp"
#include "tests/support/device_models.hpp"

namespace {

using namespace starling::optimizers;
using starling::messages::tensor;
using starling::model::activation;

std::shared_ptr<const model> perceptron(activation hidden = activation::relu) {
  return std::make_shared<mlp>(std::vector<std::size_t>{12, 12, 5}, hidden,
                               loss_kind::cross_entropy);
}

training_request request_for(const model& learned, const std::shared_ptr<const dataset>& data,
                             std::vector<std::uint32_t> examples, std::size_t node = 0) {
  training_request made{.start = support::noisy_start(learned, node + 1),
                        .data = data,
                        .examples = std::move(examples),
                        .rule = sgd_steps{.rate = 0.1F},
                        .seed = node};
  for (const std::uint32_t count : made.examples) {
    for (std::uint32_t i = 0; i < count; ++i) {
      made.rows.push_back(
          static_cast<std::uint32_t>((node + (7 * made.rows.size())) % data->size()));
    }
  }
  return made;
}

std::unique_ptr<update_rule> rule_of(const training_request& request) {
  if (const auto* s = std::get_if<sgd_steps>(&request.rule)) {
    return std::make_unique<sgd>(sgd_options{s->rate, s->momentum, s->weight_decay, s->proximal});
  }
  const auto& a = std::get<adam_steps>(request.rule);
  const auto made = [&]<class Options>(Options o) {
    o.learning_rate = a.rate;
    o.beta1 = a.beta1;
    o.beta2 = a.beta2;
    o.epsilon = a.epsilon;
    o.weight_decay = a.weight_decay;
    return std::make_unique<adam>(o);
  };
  return a.is_decoupled ? made(starling::strategy::adamw{}) : made(starling::strategy::adam{});
}

/// Two rounds of the same request, the second from the first's parameters and moments.
void check_rounds(device_model& loaded, const std::shared_ptr<const model>& learned,
                  training_request request) {
  const auto tilted = std::make_shared<tilted_model>(learned);
  tilted->set(request.correction, request.pull);
  const stepping_model stepped(tilted, {loaded.micro_batches(), request.clip});
  const auto rule = rule_of(request);
  const shard own{request.data, request.rows, request.flips_labels};
  tensor wanted = request.start;
  for (int round = 0; round < 2; ++round) {
    const training_answer answer = loaded.train({&request, 1}).front();
    const tensor adopted = wanted;
    std::uint32_t next = 0;
    for (std::size_t step = 0; step < request.examples.size(); ++step) {
      std::vector<std::uint32_t> positions(request.examples[step]);
      for (auto& one : positions) one = next++;
      std::vector<float> inputs;
      std::vector<float> targets;
      gather(own, positions, inputs, targets);
      const double loss = rule->step(stepped, wanted.mutate(), adopted.values(), {inputs, targets});
      CHECK(answer.losses.at(step) == doctest::Approx(loss).epsilon(1e-5));
    }
    float apart = 0;
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      apart += std::abs(wanted.values()[i] - answer.parameters.values()[i]);
    }
    CHECK(apart / static_cast<float>(wanted.size()) < 1e-6F);  // a few roundings of numbers near 1
    request.start = answer.parameters;
    request.memory = answer.memory;
  }
}

constexpr adam_steps usual_adam{
    .rate = 0.01F, .beta1 = 0.9F, .beta2 = 0.99F, .epsilon = 1e-6F, .weight_decay = 0.1F};

/// Has room for so many bytes.
class small_device final : public support::forwarding_device {
 public:
  small_device(std::shared_ptr<devices::device> real, std::uint64_t bytes)
      : forwarding_device(std::move(real)) {
    facts_.memory_bytes = bytes;
  }
  [[nodiscard]] const devices::device_facts& facts() const override { return facts_; }

 private:
  devices::memory provide(std::size_t bytes) override {
    if (usage().bytes_allocated + bytes > facts_.memory_bytes) {
      throw devices::memory_error(facts_, bytes);
    }
    return inner()->allocate(bytes);
  }
  devices::device_facts facts_ = inner()->facts();
};

/// Counts what it is asked to record.
class recording_counter final : public support::forwarding_device {
 public:
  using forwarding_device::forwarding_device;
  std::size_t recordings = 0;
  std::set<devices::kernel_request> kernels;

 private:
  void observe(std::span<const devices::launch> launches) override {
    ++recordings;
    for (const auto& one : launches) kernels.insert(one.kernel);
  }
};

}  // namespace

TEST_CASE("a device names the model or the layer that it cannot compute") {
  CHECK(!devices::unsupported_part(*perceptron()));
  CHECK(devices::unsupported_part(tilted_model(perceptron())) ==
        "a model that is not made of Starling's own layers");
  const auto data = support::data_of({.shape = {3, 5}});
  const auto graph = support::network_of({"graph_pool", "dense auto"}, *data);
  CHECK(devices::unsupported_part(*graph).value_or("").starts_with("the layer graph_pool"));
}

TEST_CASE("micro-batches need less working memory than their whole batch") {
  const auto learned = perceptron();
  CHECK(devices::working_bytes(*learned, 1024, 1) > 1024 * (12 + 12 + 5) * sizeof(float));
  CHECK(devices::working_bytes(*learned, 1024, 8) < devices::working_bytes(*learned, 1024, 1) / 4);
}

TEST_CASE("numbers of nodes and sizes of batches cause no compilation, and few recordings") {
  const auto on = std::make_shared<recording_counter>(support::idle_device());
  const auto learned = perceptron();
  const auto data = support::data_of({});
  const auto loaded = devices::load_model(on, learned);
  std::vector<training_request> requests;
  std::size_t kernels = 0;
  for (std::uint32_t node = 0; node < 128; ++node) {
    requests.push_back(request_for(*learned, data, {1 + (node % 32), 3}, node));
    std::ignore = loaded->train(requests);
    if (node == 0) kernels = on->kernels.size();
  }
  CHECK(on->kernels.size() == kernels);
  CHECK(on->recordings < 40);  // four for each power of two, and one when the table grows
}

TEST_CASE("data and equal starts are uploaded once, and data are freed after their last owner") {
  const auto on = support::idle_device();
  const auto learned = perceptron();
  auto data = support::data_of({.count = 10'000});
  const auto loaded = devices::load_model(on, learned);
  const auto bytes_of_round = [&](bool are_equal) {
    std::vector<training_request> requests;
    for (std::size_t i = 0; i < 8; ++i) {
      requests.push_back(request_for(*learned, data, {4}, are_equal ? 0 : i));
    }
    const auto before = on->usage().bytes_uploaded;
    std::ignore = loaded->train(requests);
    return on->usage().bytes_uploaded - before;
  };
  constexpr std::size_t data_bytes = 10'000UZ * 13 * sizeof(float);
  CHECK(bytes_of_round(true) > data_bytes);
  CHECK(bytes_of_round(true) < data_bytes / 10);
  CHECK(bytes_of_round(false) - bytes_of_round(true) == 7 * learned->dimension() * sizeof(float));
  CHECK(on->usage().bytes_allocated > data_bytes);
  data.reset();
  std::ignore = loaded->train({});
  CHECK(on->usage().bytes_allocated < data_bytes / 10);
}

TEST_CASE("a node that has no room on a device is an error with both sizes") {
  const auto learned = perceptron();
  const auto request = request_for(*learned, support::data_of({}), {4096});
  const auto loaded =
      devices::load_model(std::make_shared<small_device>(support::idle_device(), 100'000), learned);
  CHECK_THROWS_WITH_AS(std::ignore = loaded->train({&request, 1}),
                       doctest::Contains("B, and a device that does nothing has 9"),
                       devices::device_error);
}

TEST_CASE("perceptrons and linear models on a device are the processor's" *
          doctest::test_suite("devices")) {
  support::check_model(perceptron(), support::data_of({.count = 600}));
  support::check_model(perceptron(activation::tanh), support::data_of({}));
  support::check_model(
      std::make_shared<mlp>(std::vector<std::size_t>{601, 1}, activation::relu, loss_kind::squared),
      support::data_of({.shape = {601}, .classes = 0}));
}

TEST_CASE("fixed blocks, class weights and thresholds on a device are the processor's" *
          doctest::test_suite("devices")) {
  const auto whole = perceptron();
  const auto data = support::data_of({});
  const std::vector<float> weights{0.5F, 2, 1, 3, 0.25F};
  const auto weighted = with_class_weights(whole, weights).value();
  support::check_model(with_threshold(weighted, {.positive = 2, .probability = 0.1F}), data);
  const auto part = std::make_shared<partial_model>(whole, std::vector<std::string>{"0.bias", "1."},
                                                    support::noisy_start(*whole, 2));
  support::check_model(with_class_weights(part, weights).value(), data);
  support::check_model(std::make_shared<partial_model>(part, std::vector<std::string>{"1."},
                                                       support::noisy_start(*part, 3)),
                       data);
}

TEST_CASE("each update rule on a device follows the processor's over two rounds" *
          doctest::test_suite("devices")) {
  const auto learned = perceptron();
  auto adamw = usual_adam;
  adamw.is_decoupled = true;
  const std::vector<decltype(training_request::rule)> rules{
      sgd_steps{.rate = 0.1F}, sgd_steps{0.1F, 0.9F, 0.01F, 0.5F}, usual_adam, adamw};
  for (const auto& on : support::devices()) {
    for (const std::size_t micro_batches : {1UZ, 3UZ}) {
      const auto loaded = devices::load_model(on, learned, micro_batches);
      for (const auto& rule : rules) {
        auto request = request_for(*learned, support::data_of({}), {20, 32, 2});
        request.rule = rule;
        check_rounds(*loaded, learned, request);
        request.flips_labels = true;
        request.correction = support::noisy_start(*learned, 9);
        request.pull = 0.2F;
        check_rounds(*loaded, learned, request);
        request.clip = 0.5F;
        check_rounds(*loaded, learned, request);
      }
    }
  }
}

TEST_CASE("a node has the same bits alone, among 1,000, and in turns; no model is downloaded" *
          doctest::test_suite("devices")) {
  const auto data = support::data_of({});
  const auto learned =
      support::network_of({"dense 12", "relu", "dropout 0.3", "dense auto"}, *data);
  std::vector<training_request> requests;
  for (std::uint32_t node = 0; node < 1'000; ++node) {
    requests.push_back(request_for(*learned, data, std::vector(node % 3, 1 + (node % 32)), node));
  }
  for (const auto& on : support::devices()) {
    const auto loaded = devices::load_model(on, learned);
    const auto together = loaded->train(requests);
    const auto launches = on->usage().launches;
    CHECK(std::ranges::all_of(together, [](auto& one) { return one.parameters.all_finite(); }));
    CHECK(on->usage().tensors_downloaded == 0);
    const auto in_turns = devices::load_model(on, learned, 1, {.working_bytes_max = 20'000})
                              ->train(std::span(requests).first(33));
    CHECK(on->usage().launches > 4 * launches);
    for (const std::size_t node : {0UZ, 1UZ, 2UZ, 31UZ, 32UZ, 998UZ}) {
      const auto alone = loaded->train({&requests[node], 1}).front();
      CHECK(alone.parameters == together[node].parameters);
      CHECK(alone.losses == together[node].losses);
      CHECK((node >= in_turns.size() || alone.parameters == in_turns[node].parameters));
    }
    auto reseeded = requests[32];
    ++reseeded.seed;
    CHECK(loaded->train({&reseeded, 1}).front().losses != together[32].losses);
  }
}

TEST_CASE("parameters that are not finite are flagged, and leave other nodes alone (small)" *
          doctest::test_suite("devices")) {
  const auto learned = perceptron();
  const auto data = support::data_of({});
  for (const auto& on : support::devices()) {
    for (const float clip : {0.0F, 1.0F}) {
      std::vector requests(2, request_for(*learned, data, {8, 8}));
      requests[0].rule = sgd_steps{.rate = std::numeric_limits<float>::infinity()};
      for (auto& one : requests) one.clip = clip;
      const auto answers = devices::load_model(on, learned)->train(requests);
      CHECK(!answers[0].parameters.all_finite());
      CHECK(answers[1].parameters.all_finite());
    }
    CHECK(on->usage().tensors_downloaded == 0);
  }
}

TEST_CASE("evaluations share their launches, and outputs give the processor's answers" *
          doctest::test_suite("devices")) {
  const auto learned = std::static_pointer_cast<const mlp>(perceptron());
  const auto data = support::data_of({.count = 300});
  const auto first = support::noisy_start(*learned, 1);
  const std::vector<evaluation_request> requests{{first, data, 300},
                                                 {support::noisy_start(*learned, 2), data, 300},
                                                 {first, data, 300},
                                                 {first, data, 7},
                                                 {first, data, 0}};
  const batch all{data->inputs, data->targets};
  for (const auto& on : support::devices()) {
    const auto loaded = devices::load_model(on, learned);
    const auto found = loaded->evaluate(requests);
    const auto launches = on->usage().launches;
    std::ignore = loaded->evaluate(std::span(requests).first(1));
    CHECK(on->usage().launches == 2 * launches);
    for (std::size_t i = 0; i < 4; ++i) {
      const auto wanted =
          learned->evaluate(requests[i].parameters.values(), all.slice(0, requests[i].examples));
      CHECK(found[i].loss == doctest::Approx(wanted.loss).epsilon(1e-5));
      CHECK(found[i].accuracy == wanted.accuracy);
    }
    CHECK(std::isnan(found[4].loss));
    auto said = loaded->outputs(first, data->inputs);
    for (std::size_t i = 0; i < 300; ++i)
      turn_into_probabilities(std::span(said).subspan(5 * i, 5));
    CHECK(std::ranges::equal(said, learned->probabilities(first.values(), all),
                             [](float a, float b) { return std::abs(a - b) < 1e-5F; }));
  }
}

TEST_CASE("the comparison with the processor finds a model that differs" *
          doctest::test_suite("devices")) {
  const auto learned = perceptron();
  for (const auto& on : support::devices()) {
    const auto other = devices::load_model(on, perceptron(activation::tanh));
    CHECK(devices::difference_from_processor(*other, *learned, support::noisy_start(*learned),
                                             support::data_of({})));
  }
}

TEST_CASE("each place of a text has the next token as its target on a device (small)" *
          doctest::test_suite("devices")) {
  const auto data = support::data_of({.shape = {6}, .classes = 40, .is_text = true});
  std::vector<std::unique_ptr<const layer>> layers;
  const layer_shape text{.width = 6};
  layers.push_back(std::make_unique<linear>(40, text));
  support::check_model(std::make_shared<network>(text, std::move(layers), loss_kind::cross_entropy),
                       data);
}
