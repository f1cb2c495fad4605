#pragma once

#include <chrono>
#include <functional>
#include <stdexcept>
#include <type_traits>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/deserializer.hpp>
#include <caf/meta/type_name.hpp>
#include <caf/serializer.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "deploy/embedding/message_codec.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "optimizers/external_member.hpp"

static_assert(CAF_VERSION / 100 == 17, "an application must use Starling's CAF, which is 0.17");

namespace starling {

/// What a swarm's actor sends to its subscribers.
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
/// error, the trainer's exit, or no answer within `timeout` crashes the node, which is restarted.
/// `layout` names the parts of the model, for personal layers.
[[nodiscard]] external_trainers actor_trainers(
    std::function<trainer_actor(messages::node_id)> trainer_of, const messages::tensor& initial,
    std::chrono::milliseconds timeout = std::chrono::minutes(10),
    std::vector<optimizers::parameter_block> layout = {});

/// Lets the messages above pass through CAF's remoting. Both actor systems need it.
void add_message_types(caf::actor_system_config& config);

// NOLINTBEGIN(*-macro-*)
// clang-format off
#define STARLING_PUBLIC_MESSAGES(X)                                                 \
  X(added_nodes) X(fit_result) X(round_model) X(optimizers::measurement)            \
  X(swarm_event::finished) X(swarm_event::round_closed) X(swarm_request::add_nodes) \
  X(swarm_request::model) X(swarm_request::pause) X(swarm_request::remove_node)     \
  X(swarm_request::resume) X(swarm_request::stop) X(swarm_request::wait)            \
  X(trainer_request::evaluate) X(trainer_request::fit)
// clang-format on
#define STARLING_MARK(Message) \
  template <>                  \
  inline constexpr bool is_public_message<Message> = true;
// NOLINTEND(*-macro-*)
STARLING_PUBLIC_MESSAGES(STARLING_MARK)
#undef STARLING_MARK

namespace deploy {

caf::error write_message_bytes(caf::serializer& sink, std::vector<std::byte> bytes);
caf::error read_message_bytes(caf::deserializer& source, std::vector<std::byte>& bytes);
/// Throws: std::invalid_argument for a remote actor in a system without `add_message_types`.
void require_reachable(const caf::actor_addr& actor, const char* role);

}  // namespace deploy

/// For CAF. A message travels as its msgpack, because CAF 0.17 changes some real numbers.
template <class Inspector, class Message>
requires is_public_message<Message>
typename Inspector::result_type inspect(Inspector& f, Message& message) {
  if constexpr (std::is_base_of_v<caf::serializer, Inspector>) {
    try {
      return deploy::write_message_bytes(f, encode_message(message));
    } catch (const std::length_error& error) {
      return caf::make_error(caf::sec::runtime_error, std::string(error.what()));
    }
  } else if constexpr (std::is_base_of_v<caf::deserializer, Inspector>) {
    std::vector<std::byte> bytes;
    if (auto problem = deploy::read_message_bytes(f, bytes)) return problem;
    auto read = decode_message<Message>(bytes);
    if (!read)
      return caf::make_error(caf::sec::runtime_error, std::string(to_string(read.error())));
    message = *std::move(read);
    return {};
  } else {
    return f(caf::meta::type_name("starling_message"));
  }
}

// So that argument-dependent lookup finds it.
namespace optimizers {
using starling::inspect;
}  // namespace optimizers
namespace swarm_event {
using starling::inspect;
}  // namespace swarm_event
namespace trainer_request {
using starling::inspect;
}  // namespace trainer_request
namespace swarm_request {

using starling::inspect;
template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, subscribe& message) {
  return f(caf::meta::type_name("subscribe"), message.subscriber);
}
template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, unsubscribe& message) {
  return f(caf::meta::type_name("unsubscribe"), message.subscriber);
}

}  // namespace swarm_request

}  // namespace starling
