#include "actors/workloads/search/evaluator_driver.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <exception>
#include <stop_token>
#include <utility>

#include "messages/threads/thread_driver.hpp"
#include "optimizers/black_box.hpp"

namespace starling::actors {

using messages::evaluation_result;
using messages::evaluation_status;
using call_clock = std::chrono::steady_clock;

namespace {

/// For a call to notice that it is to stop.
constexpr std::chrono::milliseconds stopping_time(500);

/// `call` returns the outputs of all of `batch`.
void add_results(std::span<const optimizers::trial> batch, const auto& call,
                 std::vector<evaluation_result>& into) {
  const auto first = into.size();
  const auto began = call_clock::now();
  try {
    const std::vector<optimizers::outputs> all = call();
    if (all.size() != batch.size()) {
      throw std::invalid_argument("the objective has given " + std::to_string(all.size()) +
                                  " values for " + std::to_string(batch.size()) + " points");
    }
    for (const auto& one : all) {
      auto& outputs = into.emplace_back().outputs;
      outputs.emplace_back(one.value);
      outputs.insert(outputs.end(), one.constraints.begin(), one.constraints.end());
    }
  } catch (...) {
    const auto problem = std::current_exception();
    if (!problem) throw;  // the thread is being ended
    const auto text = std::string_view(messages::text_of(problem));
    into.resize(first + batch.size(),
                {evaluation_status::failed,
                 {},
                 std::string(text.substr(0, messages::evaluation_error_max))});
  }
  const std::chrono::duration<double> took = call_clock::now() - began;
  for (auto& one : std::span(into).subspan(first))
    one.seconds = took.count() / static_cast<double>(batch.size());
}

std::vector<evaluation_result> evaluate_order(const objective_calls::terms& terms,
                                              const messages::evaluation_order& order,
                                              messages::node_id node, const std::stop_token& stop) {
  const auto d = terms.variables.size();
  std::vector<optimizers::trial> trials;
  for (std::size_t i = 0; i < order.numbers.size(); ++i) {
    trials.push_back({terms.variables, order.points.doubles().subspan(i * d, d), order.numbers[i],
                      node.value, stop});
  }
  std::vector<evaluation_result> results;
  const auto* box = dynamic_cast<const optimizers::black_box*>(terms.what.get());
  if (box != nullptr && box->takes_batches()) {
    add_results(
        trials, [&] { return box->call_all(trials); }, results);
    return results;
  }
  for (const auto& one : trials) {
    if (stop.stop_requested()) break;
    const auto call = [&] {
      return std::vector{box != nullptr ? box->call(one)
                                        : optimizers::outputs(terms.what->evaluate(one.point))};
    };
    add_results({&one, 1}, call, results);
  }
  return results;
}

}  // namespace

/// What a thread shares with its particle, and keeps alive if it is abandoned.
struct objective_calls::call_thread {
  std::mutex mutex;
  std::condition_variable changed;
  std::stop_source stop;  ///< Requested once, when the thread is to end.
  std::optional<messages::evaluation_order> order;
  std::optional<std::vector<evaluation_result>> results;
  std::optional<call_clock::time_point> limit_at;
  std::function<void()> wake;
  bool has_ended = false;

  void run(const terms& of, messages::node_id node) {
    std::unique_lock lock(mutex);
    for (;;) {
      changed.wait(lock, [this] { return order || stop.stop_requested(); });
      if (stop.stop_requested()) return;
      const auto taken = *std::exchange(order, std::nullopt);
      lock.unlock();
      auto done = evaluate_order(of, taken, node, stop.get_token());
      lock.lock();
      results = std::move(done);
      if (wake) wake();
      changed.notify_all();
    }
  }
  void end() {
    stop.request_stop();
    const std::scoped_lock lock(mutex);
    wake = nullptr;
    changed.notify_all();
  }
  void note_ended() {
    const std::scoped_lock lock(mutex);
    has_ended = true;
    changed.notify_all();
  }
  bool is_over() {
    const std::scoped_lock lock(mutex);
    return has_ended;
  }
};

class objective_calls::evaluator final : public point_evaluator {
 public:
  evaluator(std::shared_ptr<objective_calls> owner, messages::node_id node)
      : owner_(std::move(owner)), node_(node) {}
  evaluator(const evaluator&) = delete;
  evaluator& operator=(const evaluator&) = delete;
  ~evaluator() override { abandon(); }

  void begin(const messages::evaluation_order& order, messages::duration limit) override {
    if (std::exchange(is_running_, true)) abandon();
    results_.reset();
    const bool waits = !owner_->wake_;  // it is set before any member exists
    if (waits && (limit.count() == 0 || owner_->terms_->is_built_in)) {
      results_ = evaluate_order(*owner_->terms_, order, node_, {});
    } else if (!thread_ && !start_thread()) {
      results_.emplace(
          order.numbers.size(),
          evaluation_result{evaluation_status::failed,
                            {},
                            "too many calls have not returned after their time limit"});
    } else {
      std::unique_lock lock(thread_->mutex);
      thread_->order = order;
      if (limit.count() > 0) thread_->limit_at = call_clock::now() + limit;
      thread_->changed.notify_all();
      if (waits)
        thread_->changed.wait_for(lock, limit, [this] { return thread_->results.has_value(); });
    }
    if (!waits) return;
    // On virtual time the results must not depend on this machine's speed.
    fetch_results();
    for (std::size_t i = 0; results_ && i < results_->size(); ++i) (*results_)[i].seconds = 0.0;
    if (!results_) abandon();
  }

  std::optional<std::vector<evaluation_result>> take_results() override {
    fetch_results();
    // The signal that stops the run may have ended the call, which is then repeated after a resume.
    const auto has_failed = [](const auto& one) { return one.status != evaluation_status::ok; };
    const auto* interrupt = owner_->interrupt_;
    if (!results_ ||
        (interrupt != nullptr && *interrupt && std::ranges::any_of(*results_, has_failed)))
      return std::nullopt;
    is_running_ = false;
    return std::exchange(results_, std::nullopt);
  }

  void abandon() override {
    if (const auto left = std::exchange(thread_, nullptr)) left->end();
  }

 private:
  void fetch_results() {
    if (!thread_ || results_) return;
    const std::scoped_lock lock(thread_->mutex);
    results_ = std::exchange(thread_->results, std::nullopt);
  }

  bool start_thread() {
    constexpr std::size_t abandoned_max = 256;
    const std::scoped_lock lock(owner_->mutex_);
    auto& all = owner_->threads_;
    std::erase_if(all, [](const auto& one) { return one->is_over(); });
    const auto is_abandoned = [](const auto& one) { return one->stop.stop_requested(); };
    if (static_cast<std::size_t>(std::ranges::count_if(all, is_abandoned)) >= abandoned_max)
      return false;
    const auto made = std::make_shared<call_thread>();
    if (owner_->wake_) made->wake = [wake = owner_->wake_, node = node_] { wake(node); };
    sigset_t signals;  // programs that the objective starts inherit those that are blocked
    ::pthread_sigmask(SIG_SETMASK, nullptr, &signals);
    messages::start_process_thread(
        [made](const std::exception_ptr& /*problem*/) {
          made->note_ended();
          return messages::after_failure::end;
        },
        [made, of = owner_->terms_, node = node_, signals]() mutable {
          ::pthread_sigmask(SIG_SETMASK, &signals, nullptr);
          made->run(*of, node);
          of.reset();  // the objective must not outlive the run, unless it was abandoned
          made->note_ended();
        });
    thread_ = all.emplace_back(made);
    return true;
  }

  std::shared_ptr<objective_calls> owner_;
  messages::node_id node_;
  std::shared_ptr<call_thread> thread_;
  std::optional<std::vector<evaluation_result>> results_;
  bool is_running_ = false;
};

std::unique_ptr<point_evaluator> objective_calls::make_evaluator(messages::node_id node) {
  return std::make_unique<evaluator>(shared_from_this(), node);
}

void objective_calls::connect(std::function<void(messages::node_id)> wake,
                              const std::atomic<bool>* interrupt) {
  const std::scoped_lock lock(mutex_);
  wake_ = std::move(wake);
  interrupt_ = interrupt;
}

void objective_calls::disconnect() {
  std::unique_lock own(mutex_);
  wake_ = nullptr;
  const auto all = threads_;
  own.unlock();
  for (const auto& one : all) one->end();
  const auto least = call_clock::now() + stopping_time;
  for (const auto& one : all) {
    std::unique_lock lock(one->mutex);
    const auto has_ended = [&one] { return one->has_ended; };
    if (one->limit_at) {
      one->changed.wait_until(lock, std::max(*one->limit_at, least), has_ended);
    } else {
      one->changed.wait(lock, has_ended);
    }
  }
  own.lock();
  std::erase_if(threads_, [](const auto& one) { return one->is_over(); });
}

std::size_t objective_calls::left_running() const {
  const std::scoped_lock lock(mutex_);
  return static_cast<std::size_t>(
      std::ranges::count_if(threads_, [](const auto& one) { return !one->is_over(); }));
}

}  // namespace starling::actors
