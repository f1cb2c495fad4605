#pragma once

#include <chrono>
#include <functional>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "deploy/library/swarm_builder.hpp"
#include "optimizers/external_member.hpp"

static_assert(CAF_VERSION / 100 == 17, "an application must use Starling's CAF, which is 0.17");

namespace starling {

/// What a swarm's actor sends to its subscribers. No message here can leave the process.
namespace swarm_event {

struct round_closed {
  round_report report;
};
/// The last event, unless the run throws: the actor then exits with that error instead.
struct finished {
  run_result result;
};

}  // namespace swarm_event

using swarm_subscriber = caf::typed_actor<caf::reacts_to<swarm_event::round_closed>,
                                          caf::reacts_to<swarm_event::finished>>;

/// As the functions of `running_swarm`. A rejected request is answered with a `caf::error`.
namespace swarm_request {

struct subscribe {
  swarm_subscriber subscriber;
};
struct unsubscribe {
  swarm_subscriber subscriber;
};
struct pause {};
struct resume {};
struct model {};
struct add_nodes {
  std::size_t count = 1;
};
struct remove_node {
  messages::node_id node;
};
struct wait {};
/// Like `wait`, it is answered when the run has ended.
struct stop {};

}  // namespace swarm_request

/// A running swarm. It exits when the run is over. An exit message stops the run, and so does
/// dropping the last handle.
using swarm_actor =
    caf::typed_actor<caf::reacts_to<swarm_request::subscribe>,
                     caf::reacts_to<swarm_request::unsubscribe>,
                     caf::reacts_to<swarm_request::pause>, caf::reacts_to<swarm_request::resume>,
                     caf::replies_to<swarm_request::model>::with<round_model>,
                     caf::replies_to<swarm_request::add_nodes>::with<added_nodes>,
                     caf::replies_to<swarm_request::remove_node>::with<std::uint64_t>,
                     caf::replies_to<swarm_request::wait>::with<swarm_event::finished>,
                     caf::replies_to<swarm_request::stop>::with<swarm_event::finished>>;

/// See `training::spawn`.
[[nodiscard]] swarm_actor spawn_training(const training& what, caf::actor_system& system,
                                         std::vector<swarm_subscriber> subscribers = {});

namespace trainer_request {

struct fit {
  messages::node_id node;
  round_model model;  ///< What to start from, and the round to train for.
};
struct evaluate {
  messages::node_id node;
  round_model model;
};

}  // namespace trainer_request

struct fit_result {
  messages::tensor parameters;
  optimizers::measurement measured;  ///< Its examples are the weight of the update.
};

/// An actor of the application that trains for one node or several.
using trainer_actor =
    caf::typed_actor<caf::replies_to<trainer_request::fit>::with<fit_result>,
                     caf::replies_to<trainer_request::evaluate>::with<optimizers::measurement>>;

/// For `swarm::train`. `trainer_of` is called on the swarm's threads whenever a node starts. An
/// error, or no answer within `timeout`, crashes the node, which is then restarted.
[[nodiscard]] external_trainers actor_trainers(
    std::function<trainer_actor(messages::node_id)> trainer_of, const messages::tensor& initial,
    std::chrono::milliseconds timeout = std::chrono::minutes(10));

}  // namespace starling

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::added_nodes)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::fit_result)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::round_model)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::optimizers::measurement)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_event::finished)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_event::round_closed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::add_nodes)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::model)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::pause)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::remove_node)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::resume)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::stop)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::subscribe)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::unsubscribe)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::swarm_request::wait)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::trainer_request::evaluate)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::trainer_request::fit)
