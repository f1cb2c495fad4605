#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_handles_actor.hpp"
#include "messages/security/keys.hpp"
#include "transports/channel/channel_options.hpp"
#include "transports/ip/tcp_dial_driver.hpp"

namespace starling::actors {

/// From the operating system's entropy.
messages::agreement_seed fresh_agreement_seed();

/// Connects to other hosts, to all at once; one that answers nothing is given up after seconds.
///
/// CAF would connect inside the one actor that all of its remoting needs, where a host that answers
/// nothing stops everybody for more than a minute, and where an attempt that is under way when the
/// system ends keeps it from ending. So the sockets are connected here, and given to its broker. A
/// channel connects by itself, with an actor that stands for its other end.
class connector_driver : public connector_handle::base {
 public:
  connector_driver(caf::actor_config& config, actor_owner* owner, bool tls,
                   transports::channel_options options, std::shared_ptr<const plan> shared)
      : connector_handle::base(config),
        owner_(owner),
        tls_(tls),
        options_(std::move(options)),
        shared_(std::move(shared)) {}

  behavior_type make_behavior() override;
  void on_exit() override;

 private:
  struct attempt {
    courier_handle courier;
    std::uint16_t port;
    std::unique_ptr<transports::tcp_dial> dial;
  };
  void dial(const courier_handle& courier, const actors::address& where);
  void greet(const attempt& reached);

  actor_owner* owner_;
  bool tls_;
  transports::channel_options options_;
  std::shared_ptr<const plan> shared_;
  std::map<std::uint64_t, attempt> attempts_;
  std::uint64_t count_ = 0;
};

}  // namespace starling::actors
