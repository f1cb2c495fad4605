#include <algorithm>
#include <deque>
#include <stdexcept>
#include <utility>
#include <variant>

#include <caf/send.hpp>

#include "actors/core/external/asynchronous_member_driver.hpp"
#include "actors/core/spawn/error_text_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "deploy/embedding/swarm_actor.hpp"
#include "messages/threads/wait_limit.hpp"

namespace starling::deploy {

/// A node's request for its trainer, and who gets the answer.
struct trainer_call {
  using member = actors::asynchronous_member;

  round_model model;
  std::variant<member::reply<member::fitted>, member::reply<optimizers::measurement>> done;
};

}  // namespace starling::deploy

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::deploy::trainer_call)

namespace starling {

namespace {

using deploy::trainer_call;
using trainer_link_handle = caf::typed_actor<caf::reacts_to<trainer_call>>;

/// Sends a node's requests one at a time, and monitors the trainer. It lives in the trainer's actor
/// system, because a trainer may keep a response promise for longer than the swarm's system exists.
class trainer_link : public trainer_link_handle::base {
 public:
  trainer_link(caf::actor_config& config, trainer_actor trainer, messages::node_id node,
               std::chrono::milliseconds timeout)
      : trainer_link_handle::base(config),
        trainer_(std::move(trainer)),
        node_(node),
        timeout_(messages::wait_limit(timeout)) {}

  behavior_type make_behavior() override {
    monitor(trainer_);
    set_down_handler([this](const caf::down_msg& down) {
      ended_ = down.reason ? "it has exited: " + actors::error_text(system(), down.reason)
                           : "it has exited";
      fail_all();
    });
    return {[this](trainer_call& call) {
      calls_.push_back(std::move(call));
      if (!ended_.empty()) return fail_all();
      if (calls_.size() == 1) send_first();
    }};
  }

  /// A timer or a promise may keep this object for long.
  void on_exit() override {
    if (fail_state_ == caf::sec::runtime_error) calls_.clear();  // see `failing_with_link`
    for (auto& call : std::exchange(calls_, {})) {  // the monitor must not wait for them
      if (call.done.index() == 1) std::get<1>(call.done)(optimizers::measurement{});
    }
    trainer_ = nullptr;
  }

 private:
  void send_first() {
    if (calls_.empty()) return;
    auto model = std::move(calls_.front().model);
    const auto on_error = [this](const caf::error& error) {
      if (calls_.empty()) return;
      fail_first(error == caf::sec::runtime_error && error.context().empty()
                     ? "the trainer has thrown an exception, whose text CAF has printed; return a "
                       "caf::error to have the text here"
                     : actors::error_text(system(), error));
      send_first();
    };
    if (calls_.front().done.index() == 0) {
      request(trainer_, timeout_, trainer_request::fit{node_, std::move(model)})
          .then(
              [this](const fit_result& given) {
                deliver(trainer_call::member::fitted{given.parameters, given.measured});
              },
              on_error);
    } else {
      request(trainer_, timeout_, trainer_request::evaluate{node_, std::move(model)})
          .then([this](const optimizers::measurement& given) { deliver(given); }, on_error);
    }
  }

  template <class Answer>
  void deliver(Answer given) {
    if (calls_.empty()) return;
    std::get<trainer_call::member::reply<Answer>>(calls_.front().done)(std::move(given));
    calls_.pop_front();
    send_first();
  }
  void fail_first(const std::string& why) {
    std::visit([&why](auto& done) { done(messages::failure{why}); }, calls_.front().done);
    calls_.pop_front();
  }
  void fail_all() {
    while (!calls_.empty()) fail_first(ended_);
  }

  trainer_actor trainer_;
  messages::node_id node_;
  std::chrono::milliseconds timeout_;
  std::deque<trainer_call> calls_;  ///< The first has been sent.
  std::string ended_;               ///< Why the trainer is gone; empty while it is not.
};

/// A node's strategy that asks an actor.
class actor_member final : public actors::asynchronous_member {
 public:
  actor_member(const trainer_actor& trainer, messages::node_id node, messages::tensor model,
               std::chrono::milliseconds timeout, std::vector<optimizers::parameter_block> layout)
      : asynchronous_member(std::move(model)), layout_(std::move(layout)) {
    if (!trainer) throw std::invalid_argument("the node's trainer is a null handle");
    deploy::require_reachable(trainer.address(), "trainer");
    owner_ = std::make_shared<actors::actor_owner>(trainer.home_system(),
                                                   actors::owner_options{"its connection"});
    link_ = actors::spawn_actor<trainer_link>(
        *owner_,
        {actors::actor_kind::trainer_link, actors::on_failure::escalate,
         actors::actor_start::with_first_message},
        trainer, node, timeout);
  }
  /// The trainer's system waits for the link. Its scheduler may be busy, so a node must not.
  ~actor_member() override { owner_->ask_to_end(); }
  actor_member(const actor_member&) = delete;
  actor_member& operator=(const actor_member&) = delete;

  void request_fit(messages::round_number round, const messages::tensor& model,
                   reply<fitted> done) const override {
    caf::anon_send(link_,
                   trainer_call{{round.value, model}, failing_with_link<fitted>(std::move(done))});
  }
  void request_evaluation(messages::round_number round, const messages::tensor& model,
                          reply<optimizers::measurement> done) const override {
    caf::anon_send(link_,
                   trainer_call{{round.value, model},
                                failing_with_link<optimizers::measurement>(std::move(done))});
  }

  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override { return layout_; }

 private:
  /// A request that a failed link drops gets that failure as its answer, which restarts the node.
  template <class Answer>
  [[nodiscard]] reply<Answer> failing_with_link(reply<Answer> done) const {
    const auto drop = [owner = owner_](reply<Answer>* open) {
      const std::unique_ptr<reply<Answer>> deleted(open);
      try {
        if (*open) owner->throw_if_failed();
      } catch (const std::exception& error) {
        (*open)(messages::failure{std::string(error.what())});
      }
    };
    const std::shared_ptr<reply<Answer>> open(new reply<Answer>(std::move(done)), drop);
    return [open](auto given) { std::exchange(*open, nullptr)(std::move(given)); };
  }

  std::vector<optimizers::parameter_block> layout_;
  std::shared_ptr<actors::actor_owner> owner_;
  trainer_link_handle link_;
};

}  // namespace

external_trainers actor_trainers(std::function<trainer_actor(messages::node_id)> trainer_of,
                                 const messages::tensor& initial, std::chrono::milliseconds timeout,
                                 std::vector<optimizers::parameter_block> layout) {
  if (initial.empty() || initial.precision() != messages::precision::float32)
    throw invalid_swarm("model", "the initial model must hold at least one number, as float32");
  std::size_t covered = 0;
  const auto follows = [&covered](const optimizers::parameter_block& block) {
    return block.offset == std::exchange(covered, covered + block.size());
  };
  if (!layout.empty() && (!std::ranges::all_of(layout, follows) || covered != initial.size())) {
    throw invalid_swarm("model",
                        "the blocks of the layout must follow each other from offset 0, "
                        "and cover the " +
                            std::to_string(initial.size()) + " numbers of the initial model");
  }
  const auto make = [trainer_of = std::move(trainer_of), initial, timeout,
                     layout = std::move(layout)](messages::node_id node) {
    return std::make_unique<actor_member>(trainer_of(node), node, initial, timeout, layout);
  };
  return {.make = make, .initial = initial};
}

}  // namespace starling
