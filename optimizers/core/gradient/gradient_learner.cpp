#include "optimizers/core/gradient/gradient_learner.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>
#include <vector>

#include "messages/assertion.hpp"
#include "messages/types/random.hpp"
#include "optimizers/core/gradient/compute_device.hpp"
#include "optimizers/core/machine/workspace.hpp"

namespace starling::optimizers {

namespace {

std::size_t first_of(const dataset* test, std::size_t examples_max) {
  if (test == nullptr) return 0;
  return examples_max == 0 ? test->size() : std::min(examples_max, test->size());
}

std::size_t batch_for(const starling::strategy::local_work& work, std::size_t examples) {
  constexpr std::size_t batches_per_epoch = 64, batch_max = 1'024;
  return std::max(work.batch,
                  work.batch_follows_rows ? std::min(examples / batches_per_epoch, batch_max) : 0);
}

evaluation judge(const model& learned, const dataset* test, std::size_t examples,
                 const messages::tensor& parameters) {
  constexpr double nothing = std::numeric_limits<double>::quiet_NaN();
  if (examples == 0) return {.loss = nothing, .accuracy = nothing};
  return learned.evaluate(parameters.values(),
                          {std::span(test->inputs).first(examples * test->features),
                           std::span(test->targets).first(examples)});
}

/// A device knows no triggers, so it gets a copy of a shard that bears them.
shard without_marks(const shard& examples) {
  if (examples.marked.empty()) return examples;
  std::vector<std::uint32_t> all(examples.size());
  std::iota(all.begin(), all.end(), std::uint32_t{0});
  auto copy = std::make_shared<dataset>();
  copy->features = examples.data->features;
  copy->classes = examples.data->classes;
  copy->shape = examples.data->shape;
  gather(examples, all, copy->inputs, copy->targets);
  return {.data = std::move(copy), .indices = std::move(all)};
}

}  // namespace

struct gradient_learner::device_part {
  std::shared_ptr<learner_device> device;
  std::shared_ptr<const gradient_correction> correction;
  float clip = 0;
  std::uint64_t seed = 0;  ///< Of this node.
};

gradient_learner::gradient_learner(std::unique_ptr<update_rule> rule,
                                   const starling::strategy::local_work& work, learning_task task,
                                   const learner_options& options)
    : rule_(std::move(rule)),
      learned_(std::move(task.learned)),
      steps_on_(learned_, {work.micro_batches, work.clip, options.threads}),
      examples_(options.device ? without_marks(task.examples) : std::move(task.examples)),
      test_(std::move(task.test)),
      test_examples_(first_of(test_.get(), options.test_examples_max)),
      adopted_(std::move(task.start)),
      batches_(examples_.size(), batch_for(work, examples_.size()),
               messages::substream(options.seed, "batches", options.node.value)),
      sampling_(task.sampling),
      steps_(work.local_epochs > 0
                 ? work.local_epochs * std::max(batches_.per_epoch(), sampling_.steps_per_epoch)
                 : work.local_steps) {
  STARLING_ASSERT(adopted_.size() == learned_->dimension(),
                  "the start has another number of parameters than the model");
  if (!options.device) return;
  STARLING_ASSERT(sampling_.steps_per_epoch == 0, "a device cannot sample its own batches");
  device_ = std::make_shared<const device_part>(
      device_part{.device = options.device,
                  .correction = std::move(task.correction),
                  .clip = work.clip,
                  .seed = messages::substream(options.seed, "dropout", options.node.value)});
}

proposal gradient_learner::propose(messages::round_number round) {
  rule_->begin(round);
  auto [parameters, loss_total, examples] = device_ ? step_on_device(round) : step_on_processor();
  worked_ += messages::sample_count{examples};
  return {.parameters = std::move(parameters),
          .base = adopted_,
          .samples = messages::sample_count{examples_.size()},
          .score = examples == 0 ? 0 : loss_total / static_cast<double>(examples)};
}

gradient_learner::local_result gradient_learner::step_on_processor() {
  messages::tensor parameters = adopted_;
  double loss_total = 0;
  std::uint64_t examples = 0;
  // Per thread, not per node: thousands of nodes work on a few threads.
  thread_local std::vector<float> inputs;
  thread_local std::vector<float> targets;
  const model& stepped = steps_on_.plain() ? *learned_ : steps_on_;
  for (std::size_t i = 0; i < steps_; ++i) {
    const std::span<const std::uint32_t> positions = batches_.next();
    if (positions.empty() && sampling_.steps_per_epoch == 0) break;
    gather(examples_, positions, inputs, targets);
    if (i == 0) parameters = messages::tensor::uninitialised(adopted_.size());
    const auto step = i == 0 ? &update_rule::first_step : &update_rule::step;
    const double loss =
        (*rule_.*step)(stepped, parameters.mutate(), adopted_.values(), {inputs, targets});
    steps_on_.follow(parameters.mutate());
    loss_total += loss * static_cast<double>(positions.size());
    examples += positions.size() + sampling_.expected_batch;
  }
  // The aggregate takes its place. Beside a round of such a model, fresh pages cost little.
  constexpr std::size_t kept_gradient_max = std::size_t{1} << 26U;
  if (adopted_.size() > kept_gradient_max) gradient_workspace::release(adopted_.size());
  return {.parameters = std::move(parameters), .loss_total = loss_total, .examples = examples};
}

gradient_learner::local_result gradient_learner::step_on_device(messages::round_number round) {
  const auto request = request_for(round, batches_);
  if (request.examples.empty()) return {.parameters = adopted_};
  auto answer = device_->device->train(request);
  STARLING_ASSERT(answer.parameters.size() == adopted_.size() &&
                      answer.losses.size() == request.examples.size(),
                  "the device's answer does not fit the request");
  rule_->continue_from(std::move(answer.memory));
  double loss_total = 0;
  for (std::size_t i = 0; i < answer.losses.size(); ++i)
    loss_total += static_cast<double>(answer.losses[i]) * request.examples[i];
  return {.parameters = std::move(answer.parameters),
          .loss_total = loss_total,
          .examples = request.rows.size()};
}

training_request gradient_learner::request_for(messages::round_number round,
                                               shuffled_batches& batches) const {
  training_request request{.start = adopted_,
                           .data = examples_.data,
                           .flips_labels = examples_.flip_labels,
                           .clip = device_->clip,
                           .seed = messages::substream(device_->seed, "round", round.value)};
  for (std::size_t i = 0; i < steps_ && examples_.size() > 0; ++i) {
    const auto positions = batches.next();
    for (const auto position : positions) request.rows.push_back(examples_.indices[position]);
    request.examples.push_back(static_cast<std::uint32_t>(positions.size()));
  }
  rule_->describe(request);
  if (const auto& added = device_->correction) {
    request.correction = added->tilt;
    request.pull = added->pull;
  }
  return request;
}

void gradient_learner::request_steps(messages::round_number round) {
  if (!device_) return;
  rule_->begin(round);
  auto batches = batches_;  // the round may be abandoned
  auto request = request_for(round, batches);
  if (!request.examples.empty()) device_->device->announce(std::move(request));
}

void gradient_learner::adopt(const messages::combination& heard, messages::round_number /*round*/) {
  STARLING_ASSERT(heard.parameters.size() == learned_->dimension(),
                  "the combination has another number of parameters than the model");
  adopted_ = heard.parameters;
}

evaluation gradient_learner::evaluate() const {
  if (device_ && test_examples_ > 0)
    return device_->device->evaluate({adopted_, test_, test_examples_});
  constexpr std::size_t worth_hashing = 256;  // examples
  if (test_examples_ < worth_hashing)
    return judge(*learned_, test_.get(), test_examples_, adopted_);
  // The nodes of a mesh usually have equal models, and a thread evaluates one after the other.
  struct last_evaluation {
    std::weak_ptr<const model> learned;
    std::weak_ptr<const dataset> test;
    std::size_t examples = 0;
    messages::tensor::hash parameters{};
    evaluation result{};
  };
  thread_local last_evaluation last;
  const auto digest = adopted_.digest();
  if (last.parameters != digest || last.examples != test_examples_ ||
      last.learned.lock() != learned_ || last.test.lock() != test_) {
    last = {learned_, test_, test_examples_, digest,
            judge(*learned_, test_.get(), test_examples_, adopted_)};
  }
  return last.result;
}

bool gradient_learner::exchange(state& s) {
  s.reading() ? s.exchange(adopted_.mutate()) : s.write(adopted_.bytes());
  s.exchange(worked_);
  batches_.exchange(s);
  rule_->exchange(s, adopted_.size());
  return true;
}

std::unique_ptr<strategy> make_learner(const starling::strategy::gradient& how, learning_task task,
                                       const learner_options& options) {
  return make_gradient_learner(how, std::move(task), options);
}

std::unique_ptr<gradient_learner> make_gradient_learner(const starling::strategy::gradient& how,
                                                        learning_task task,
                                                        const learner_options& options) {
  return std::make_unique<gradient_learner>(make_update_rule(how), work_of(how), std::move(task),
                                            options);
}

messages::tensor initial_parameters(const model& learned, std::uint64_t seed) {
  auto parameters = messages::tensor::uninitialised(learned.dimension());
  messages::random_source random(messages::substream(seed, "initial parameters"));
  learned.initialise(parameters.mutate(), random);
  return parameters;
}

evaluator test_evaluator(std::shared_ptr<const model> learned, std::shared_ptr<const dataset> test,
                         std::size_t test_examples_max) {
  const std::size_t examples = first_of(test.get(), test_examples_max);
  return [learned = std::move(learned), test = std::move(test),
          examples](const messages::tensor& parameters) {
    return judge(*learned, test.get(), examples, parameters);
  };
}

}  // namespace starling::optimizers
