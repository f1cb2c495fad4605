#include "actors/network/calls/runtime/handler_actor.hpp"

#include <algorithm>
#include <exception>
#include <string>
#include <utility>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/send.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/core/spawn/spawn_actor.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::call_message)

namespace starling::actors {

namespace {

using handler_handle = caf::typed_actor<caf::reacts_to<call_message>>;

call_message answer(const call_handler& handler, const call_message& request) {
  try {
    auto reply = handler(request.node, request.content);
    if (reply.size() <= payload_max) {
      return {messages::call_kind::reply, request.id, request.node, std::move(reply)};
    }
    return failure_of(request.id, request.node,
                      "the reply has " + std::to_string(reply.size()) + " bytes (at most 2 GiB)");
  } catch (const std::exception& error) {
    return failure_of(request.id, request.node, error.what());
  } catch (...) {
    return failure_of(request.id, request.node, "the handler threw an unknown exception");
  }
}

class handler_actor : public handler_handle::base {
 public:
  handler_actor(caf::actor_config& config, const handler_actors::options* with)
      : handler_handle::base(config), with_(with) {}

  behavior_type make_behavior() override {
    return {
        [this](const call_message& request) { with_->on_reply(answer(with_->handler, request)); }};
  }

 private:
  const handler_actors::options* with_;  // outlives the actor system
};

}  // namespace

struct handler_actors::running {
  explicit running(options given)
      : with(std::move(given)),
        runtime({std::max<std::size_t>(1, std::min(with.threads, with.nodes)), 1},
                {.name = "a node",
                 .on_failure = [this](actor_owner& owner) { report_failure(owner); }}) {}

  void report_failure(const actor_owner& owner) const try { owner.throw_if_failed(); } catch (...) {
    with.on_failure(failure_text(std::current_exception()));
  }

  options with;
  actor_runtime runtime;
  std::vector<handler_handle> nodes;
};

handler_actors::handler_actors(options with)
    : running_(std::make_unique<running>(std::move(with))) {
  auto& [kept, runtime, nodes] = *running_;
  for (std::size_t i = 0; i < kept.nodes; ++i) {
    nodes.push_back(spawn_actor<handler_actor>(
        runtime.owner(),
        {actor_kind::handler, on_failure::escalate, actor_start::with_first_message}, &kept));
  }
}

handler_actors::~handler_actors() = default;

void handler_actors::post(call_message request) const {
  const auto& node = running_->nodes[request.node - running_->with.first_node];
  caf::anon_send(node, std::move(request));
}

}  // namespace starling::actors
