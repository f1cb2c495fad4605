#include <future>
#include <utility>

#include "deploy/embedding/session_driver.hpp"
#include "messages/threads/thread_driver.hpp"
#include "messages/threads/wait_limit.hpp"

namespace starling {

struct running_swarm::background {
  explicit background(const training& what) : session(what) {
    std::packaged_task<run_result()> task([this] { return session.run(); });
    result = task.get_future();
    thread = messages::start_thread(std::move(task));
  }
  ~background() { session.stop(); }

  /// Observers may use the handle until the run has ended.
  void stop_and_wait() {
    session.stop();
    result.wait();
  }

  deploy::swarm_session session;
  std::shared_future<run_result> result;
  std::jthread thread;  // last, so that it is joined first
};

running_swarm training::start() const {
  return running_swarm(std::make_unique<running_swarm::background>(*this));
}

running_swarm::running_swarm(std::unique_ptr<background> run) : run_(std::move(run)) {}
running_swarm::running_swarm(running_swarm&&) noexcept = default;

running_swarm& running_swarm::operator=(running_swarm&& other) noexcept {
  if (this == &other) return *this;
  if (run_) run_->stop_and_wait();
  run_ = std::move(other.run_);
  return *this;
}

running_swarm::~running_swarm() {
  if (run_) run_->stop_and_wait();
}

run_result running_swarm::wait() {
  return run_->result.get();
}

bool running_swarm::wait_for(std::chrono::milliseconds limit) const {
  return run_->result.wait_for(messages::wait_limit(limit)) == std::future_status::ready;
}

void running_swarm::stop() {
  run_->session.stop();
}

void running_swarm::pause() {
  run_->session.pause();
}

void running_swarm::resume() {
  run_->session.resume();
}

round_model running_swarm::model() const {
  return run_->session.model();
}

std::uint64_t running_swarm::observe(actors::round_callback observer) {
  return run_->session.observe(std::move(observer));
}

void running_swarm::remove_observer(std::uint64_t number) {
  run_->session.remove_observer(number);
}

messages::result<added_nodes, std::string> running_swarm::add_nodes(std::size_t count) {
  return run_->session.add_nodes(count);
}

run_control::changed running_swarm::remove_node(messages::node_id node) {
  return run_->session.remove_node(node);
}

std::shared_ptr<run_control> running_swarm::control() const {
  return run_->session.control();
}

std::size_t running_swarm::nodes() const {
  return run_->session.nodes();
}

}  // namespace starling
