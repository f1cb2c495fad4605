#include "actors/core/device/device_queue_driver.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "messages/assertion.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using optimizers::training_answer;
using optimizers::training_request;

namespace {

/// Of two requests of one node, whose seed stands for the round and its rates. It downloads
/// nothing.
bool asks_the_same(const training_request& a, const training_request& b) {
  return a.seed == b.seed && a.start.same_storage(b.start) && a.data == b.data &&
         a.flips_labels == b.flips_labels && a.rows == b.rows && a.examples == b.examples &&
         a.memory.first.same_storage(b.memory.first) &&
         a.memory.second.same_storage(b.memory.second) &&
         a.memory.beta1_power == b.memory.beta1_power && a.pull == b.pull &&
         a.correction == b.correction;
}

}  // namespace

/// What a node has asked for at once: with Ditto, the steps of two models.
struct device_queue::node_call {
  std::vector<training_request> requests;
  std::vector<training_answer> answers;  ///< The actor's until `is_answered`, then the node's.
  std::shared_ptr<void> working;
  std::atomic<bool> is_answered = false;
};

/// One node uses it, and after a restart its successor.
class device_queue::node_worker final : public optimizers::learner_device, public remote_worker {
 public:
  node_worker(device_queue& queue, node_id node) : queue_(&queue), node_(node) {}

  void announce(training_request request) override { announced_.push_back(std::move(request)); }

  void call(round_number round, const messages::tensor& /*model*/,
            messages::duration /*now*/) override {
    open_ = std::make_shared<node_call>();
    open_->requests = std::exchange(announced_, {});
    is_awaited_ = true;
    queue_->enqueue(node_, round, open_);
  }

  bool step(messages::duration /*now*/) override {
    return is_awaited_ && open_->is_answered && std::exchange(is_awaited_, false);
  }

  [[nodiscard]] std::optional<messages::duration> next_deadline() const override { return {}; }

  training_answer train(const training_request& request) override {
    if (auto answer = take_answer(request)) return *std::move(answer);
    if (queue_->run_.count_batch) queue_->run_.count_batch(1);
    return std::move(queue_->model_->train({request}).at(0));
  }

  optimizers::evaluation evaluate(const optimizers::evaluation_request& request) override {
    return queue_->model_->evaluate({request}).at(0);
  }

 private:
  /// The request goes too, since it holds the device's memory of the round before.
  std::optional<training_answer> take_answer(const training_request& request) {
    if (!open_ || !open_->is_answered) return std::nullopt;
    auto& asked = open_->requests;
    const auto found = std::ranges::find_if(
        asked, [&](const training_request& one) { return asks_the_same(one, request); });
    if (found == asked.end()) return std::nullopt;
    const auto given = open_->answers.begin() + (found - asked.begin());
    auto answer = std::move(*given);
    open_->answers.erase(given);
    asked.erase(found);
    return answer;
  }

  device_queue* queue_;
  node_id node_;
  std::vector<training_request> announced_;
  std::shared_ptr<node_call> open_;
  bool is_awaited_ = false;
};

pending_evaluation::pending_evaluation(std::shared_ptr<device_queue> queue,
                                       messages::tensor parameters)
    : queue_(std::move(queue)), parameters_(std::move(parameters)) {
  ++queue_->evaluations_alive_;
}

pending_evaluation::~pending_evaluation() {
  --queue_->evaluations_alive_;
}

optimizers::evaluation pending_evaluation::await() {
  if (!is_answered_) queue_->evaluate_waiting();
  if (!is_answered_) queue_->model_->throw_if_failed();
  STARLING_ASSERT(is_answered_, "an evaluation has been lost");
  return figures_;
}

device_queue::device_queue(std::shared_ptr<locked_model> model, held_out test, std::size_t nodes)
    : model_(std::move(model)), test_(std::move(test)) {
  workers_.reserve(nodes);
  for (std::uint32_t i = 0; i < nodes; ++i) workers_.emplace_back(*this, node_id{i});
}

device_queue::~device_queue() = default;

std::shared_ptr<optimizers::learner_device> device_queue::learner_of(node_id node) {
  return {shared_from_this(), &workers_.at(node.value)};
}

std::shared_ptr<remote_worker> device_queue::worker_of(node_id node) {
  if (!run_.wake_actor) return nullptr;
  return {shared_from_this(), &workers_.at(node.value)};
}

std::shared_ptr<pending_evaluation> device_queue::request_evaluation(messages::tensor parameters) {
  if (!run_.wake_actor || test_.examples == 0) return nullptr;
  auto pending = std::make_shared<pending_evaluation>(shared_from_this(), std::move(parameters));
  const std::scoped_lock lock(mutex_);
  evaluations_.push_back(pending);
  if (evaluations_.size() == 1) run_.wake_actor();
  return pending;
}

void device_queue::connect(hooks run) {
  run_ = std::move(run);
}

void device_queue::disconnect() {
  run_ = {};
  waiting_.clear();
  for (std::uint32_t i = 0; i < workers_.size(); ++i) workers_[i] = {*this, node_id{i}};
}

void device_queue::enqueue(node_id node, round_number round, std::shared_ptr<node_call> call) {
  call->working = run_.mark_working(node);
  const std::scoped_lock lock(mutex_);
  if (round > latest_round_) {
    latest_round_ = round;
    expected_ = run_.expected(round);
  }
  waiting_[node] = std::move(call);  // in the place of one that it has abandoned
  window_.note_arrival(run_.now());
  if (waiting_.size() == 1 || waiting_.size() >= expected_) run_.wake_actor();
}

std::optional<messages::time_point> device_queue::serve() {
  evaluate_waiting();
  std::unique_lock lock(mutex_);
  if (waiting_.empty()) return std::nullopt;
  const auto began = run_.now();
  // Reports that the monitor has not read hold their models, and would fill the device's memory.
  constexpr std::size_t rounds_unread_max = 2;
  constexpr std::chrono::milliseconds look_again{2};
  if (evaluations_alive_ > rounds_unread_max * workers_.size()) return began + look_again;
  const bool is_complete = waiting_.size() >= expected_;
  if (const auto due = window_.begins_at(is_complete); began < due) return due;
  const auto calls = std::exchange(waiting_, {});
  lock.unlock();
  train(calls);
  lock.lock();
  window_.note_batch(is_complete, run_.now() - began);
  lock.unlock();
  for (const auto& [node, call] : calls) {
    call->working.reset();
    call->is_answered = true;
    run_.wake_node(node);
  }
  return std::nullopt;
}

void device_queue::evaluate_waiting() {
  const std::scoped_lock turn(evaluating_);
  std::unique_lock lock(mutex_);
  const auto taken = std::exchange(evaluations_, {});
  lock.unlock();
  std::vector<std::shared_ptr<pending_evaluation>> wanted;
  std::vector<optimizers::evaluation_request> requests;
  for (const auto& one : taken) {
    auto pending = one.lock();
    if (!pending) continue;
    requests.push_back({pending->parameters_, test_.data, test_.examples});
    wanted.push_back(std::move(pending));
  }
  if (wanted.empty()) return;
  const auto figures = model_->evaluate(requests);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    wanted[i]->figures_ = figures[i];
    wanted[i]->is_answered_ = true;
  }
}

void device_queue::train(const waiting_calls& calls) {
  std::vector<training_request> requests;
  for (const auto& [node, call] : calls) requests.append_range(call->requests);
  if (requests.empty()) return;
  const auto count = requests.size();
  auto answers = model_->train(std::move(requests));
  STARLING_ASSERT(answers.size() == count, "the device has not answered each request");
  run_.count_batch(count);
  auto next = answers.begin();
  for (const auto& [node, call] : calls) {
    while (call->answers.size() < call->requests.size())
      call->answers.push_back(std::move(*next++));
  }
}

}  // namespace starling::actors
