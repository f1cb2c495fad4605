#include "deploy/embedding/swarm_actor.hpp"

#include <algorithm>
#include <utility>

#include <caf/send.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "deploy/embedding/session_driver.hpp"

namespace starling {

namespace {

/// With what the run sends it.
using session_handle = swarm_actor::extend_with<swarm_subscriber>;

caf::error error_with(std::string text) {
  return caf::make_error(caf::sec::runtime_error, std::move(text));
}

template <class Value>
caf::result<Value> answer_with(const messages::result<Value, std::string>& outcome) {
  if (!outcome) return error_with(outcome.error());
  return *outcome;
}

/// It has a thread of its own, because preparing a larger swarm takes time.
class session_actor : public session_handle::base {
 public:
  session_actor(caf::actor_config& config, std::shared_ptr<deploy::swarm_session> session,
                std::vector<swarm_subscriber> subscribers)
      : session_handle::base(config),
        session_(std::move(session)),
        subscribers_(std::move(subscribers)) {}

  behavior_type make_behavior() override {
    for (const auto& one : std::exchange(subscribers_, {})) subscribe(one);
    set_down_handler([this](const caf::down_msg& down) { unsubscribe(down.source); });
    set_error_handler([this](caf::error& failure) { end(failure); });
    set_exit_handler([this](const caf::exit_msg& exit) {
      if (!exit.reason) return;
      reason_ = exit.reason;
      session_->stop();
    });
    return {
        [this](const swarm_request::subscribe& what) { subscribe(what.subscriber); },
        [this](const swarm_request::unsubscribe& what) { unsubscribe(what.subscriber.address()); },
        [this](swarm_request::pause) { return pause(); },
        [this](swarm_request::resume) { session_->resume(); },
        [this](swarm_request::model) { return session_->model(); },
        [this](swarm_request::add_nodes what) {
          return answer_with(session_->add_nodes(what.count));
        },
        [this](swarm_request::remove_node what) {
          return answer_with(session_->remove_node(what.node));
        },
        [this](swarm_request::wait) { return promise_result(); },
        [this](swarm_request::stop) {
          session_->stop();
          return promise_result();
        },
        [this](const swarm_event::round_closed& event) { publish(event); },
        [this](const swarm_event::finished& event) {
          publish(event);
          for (auto& promise : std::exchange(waiting_, {})) promise.deliver(event);
          quit(reason_);
        },
    };
  }

  void on_exit() override {
    session_->stop();
    subscribers_.clear();
    waiting_.clear();
  }

 private:
  using result_promise = caf::typed_response_promise<swarm_event::finished>;

  void subscribe(const swarm_subscriber& one) {
    if (!one || std::count(subscribers_.begin(), subscribers_.end(), one) > 0) return;
    monitor(one);
    subscribers_.push_back(one);
  }
  void unsubscribe(const caf::actor_addr& one) {
    std::erase_if(subscribers_, [&](const auto& other) { return other.address() == one; });
  }
  /// Anonymously, so that no subscriber's error comes back and ends the swarm.
  void publish(const auto& event) {
    for (const auto& one : subscribers_) caf::anon_send(one, event);
  }
  caf::result<void> pause() try {
    session_->pause();
    return caf::unit;
  } catch (const invalid_swarm& error) {
    return error_with(error.what());
  }
  result_promise promise_result() {
    return waiting_.emplace_back(make_response_promise<swarm_event::finished>());
  }
  /// Only the run sends an error without a sender. Others are of answers that nobody expected.
  void end(const caf::error& failure) {
    if (current_sender()) return;
    for (auto& promise : waiting_) promise.deliver(failure);
    quit(failure);
  }

  std::shared_ptr<deploy::swarm_session> session_;
  std::vector<swarm_subscriber> subscribers_;
  std::vector<result_promise> waiting_;
  caf::error reason_;
};

}  // namespace

swarm_actor spawn_training(const training& what, caf::actor_system& system,
                           std::vector<swarm_subscriber> subscribers) {
  for (const auto& one : subscribers) {
    if (one) deploy::require_reachable(one.address(), "subscriber");
  }
  const auto session = std::make_shared<deploy::swarm_session>(what, &system);
  // The application ends it, by an exit message or by dropping its handles.
  const auto owner =
      std::make_shared<actors::actor_owner>(system, actors::owner_options{"the swarm"});
  const session_handle handle = actors::spawn_actor<session_actor>(
      *owner,
      {actors::actor_kind::swarm, actors::on_failure::escalate, actors::actor_start::on_own_thread},
      session, std::move(subscribers));
  // The run holds no strong reference, so the actor ends when the application drops it.
  const auto send = [address = handle.address()](auto message) {
    caf::anon_send(caf::actor_cast<caf::actor>(address), std::move(message));
  };
  session->observe([send](const round_report& report) { send(swarm_event::round_closed{report}); });
  const auto run = [send, owner, session] {
    try {
      send(swarm_event::finished{session->run()});
    } catch (const invalid_swarm& error) {
      send(error_with(error.key() + ": " + error.what()));
    } catch (...) {
      send(error_with(actors::failure_text(std::current_exception())));
    }
    owner->wait_for_actors();
  };
  try {
    actors::start_thread_in(system, run);
  } catch (const std::system_error& error) {
    send(error_with(error.what()));
    owner->wait_for_actors();
    throw;
  }
  return handle;
}

}  // namespace starling
