#include "actors/network/calls/runtime/handler_actor.hpp"

#include <algorithm>
#include <exception>
#include <optional>
#include <string>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/logger.hpp>
#include <caf/send.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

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
  options with;
  caf::actor_system_config config;
  std::optional<caf::actor_system> system;
  std::vector<handler_handle> nodes;
};

handler_actors::handler_actors(options with) : running_(std::make_unique<running>()) {
  auto& [kept, config, system, nodes] = *running_;
  kept = std::move(with);
  config.set("scheduler.policy", caf::atom("sharing"));
  config.set("scheduler.max-threads", std::max<std::size_t>(1, std::min(kept.threads, kept.nodes)));
  config.set("scheduler.max-throughput", std::size_t{1});
  system.emplace(config);
  for (std::size_t i = 0; i < kept.nodes; ++i) {
    nodes.push_back(system->spawn<handler_actor, caf::lazy_init>(&kept));
  }
  // This thread keeps a reference to the system, for which another that destroys it would wait.
  caf::logger::set_current_actor_system(nullptr);
}

handler_actors::~handler_actors() {
  for (const auto& node : running_->nodes) {
    caf::anon_send_exit(node, caf::exit_reason::user_shutdown);
  }
}

void handler_actors::post(call_message request) const {
  const auto& node = running_->nodes[request.node - running_->with.first_node];
  caf::anon_send(node, std::move(request));
}

}  // namespace starling::actors
