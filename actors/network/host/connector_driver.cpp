#include "actors/network/host/connector_driver.hpp"

#include <chrono>
#include <set>
#include <string>
#include <utility>

#include <sodium/randombytes.h>
#include <caf/actor_system.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>
#include <caf/send.hpp>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/network/host/caf/scribe_driver.hpp"
#include "actors/network/host/channel_actor.hpp"

namespace starling::actors {

namespace {

constexpr auto answered_within = std::chrono::seconds(2);
/// For whoever listens and says nothing: a process that is stopped, say.
constexpr auto greeted_within = std::chrono::seconds(5);

}  // namespace

messages::agreement_seed fresh_agreement_seed() {
  messages::agreement_seed seed;
  randombytes_buf(seed.mutate().data(), messages::agreement_seed::size);
  return seed;
}

connector_driver::behavior_type connector_driver::make_behavior() {
  return {
      [this](const connect_to& to) {
        const auto courier = caf::actor_cast<courier_handle>(current_sender());
        if (to.where.channel) {
          spawn_actor<channel_actor>(*owner_, {actor_kind::channel, on_failure::restart}, courier,
                                     *to.where.channel, options_, shared_);
        } else if (needs_tls(to.where) && !tls_) {
          send(courier, reception_found{nullptr, "beyond this machine, and no TLS"});
        } else {
          dial(courier, to.where);
        }
      },
      [this](const port_dialled& at) {
        const auto ended = attempts_.extract(at.number);
        if (!ended) return;
        if (at.why.empty()) return greet(ended.mapped());
        send(ended.mapped().courier, reception_found{nullptr, at.why});
      },
  };
}

void connector_driver::on_exit() {
  attempts_.clear();
  shared_.reset();
}

void connector_driver::dial(const courier_handle& courier, const actors::address& where) {
  const auto number = ++count_;
  auto tell = [me = connector_handle(this), number](std::string why) {
    caf::anon_send(me, port_dialled{number, std::move(why)});
  };
  attempts_.emplace(number, attempt{courier, where.port,
                                    std::make_unique<transports::tcp_dial>(
                                        where.host, where.port, answered_within, std::move(tell))});
}

void connector_driver::greet(const attempt& reached) {
  const int socket = reached.dial->take();
  if (socket < 0) return send(reached.courier, reception_found{nullptr, "no connection"});
  auto line = make_scribe(system(), socket, socket_end::connected, tls_);
  if (!line) return send(reached.courier, reception_found{nullptr, "TLS cannot begin"});
  const auto broker = system().middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"));
  request(broker, greeted_within, caf::connect_atom::value, std::move(line), reached.port)
      .then(
          [this, courier = reached.courier](const caf::node_id&, const caf::strong_actor_ptr& found,
                                            const std::set<std::string>& interface) {
            const bool ours = found && system().assignable<reception_handle>(interface);
            send(courier, ours ? reception_found{found, {}}
                               : reception_found{nullptr, "somebody else listens there"});
          },
          [this, courier = reached.courier](const caf::error&) {
            send(courier,
                 reception_found{nullptr, "its port is open, but the handshake has failed"});
          });
}

}  // namespace starling::actors
