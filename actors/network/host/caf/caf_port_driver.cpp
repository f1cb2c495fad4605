#include "actors/network/host/caf/caf_port_driver.hpp"

#include "transports/ip/accepting_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>

#include <atomic>
#include <set>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>
#include <caf/send.hpp>

#include "actors/network/host/caf/scribe_driver.hpp"

namespace starling::actors {

namespace {

using boost::asio::ip::tcp;

/// Accepts, and hands each connection to CAF's broker, which greets it with the actor's name.
class caf_port final : public transports::accepting<caf_port, tcp> {
 public:
  caf_port(tcp::acceptor socket, caf::actor_system& system, const reception_handle& reached,
           bool tls, std::size_t connections_max)
      : accepting(std::move(socket), {}),
        system_(system),
        broker_(system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"))),
        reached_(caf::actor_cast<caf::strong_actor_ptr>(reached)),
        interface_(system.message_types(reached)),
        tls_(tls),
        connections_max_(connections_max) {}

  void greet(tcp::socket peer) {
    boost::system::error_code error;
    const auto port = peer.local_endpoint(error).port();
    peer.native_non_blocking(true, error);
    if (!broker_ || error || *connections_ >= connections_max_) return refuse();
    const int socket = peer.release(error);
    if (error) return refuse();
    ++*connections_;
    const std::shared_ptr<void> held(nullptr, [all = connections_](void*) { --*all; });
    auto line = make_scribe(system_, socket, socket_end::accepted, tls_, held);
    if (!line) return refuse();
    caf::anon_send(broker_, caf::publish_atom::value, std::move(line), port, reached_, interface_);
  }
  void stop() {
    accepting::stop();
    transports::do_on_io_thread([this] {
      broker_ = nullptr;
      reached_ = nullptr;
    });
  }

 private:
  void refuse() { ++gate.refused; }

  caf::actor_system& system_;
  caf::actor broker_;  // null: it has stopped
  caf::strong_actor_ptr reached_;
  std::set<std::string> interface_;
  bool tls_;
  std::size_t connections_max_;
  std::shared_ptr<std::atomic<std::size_t>> connections_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

}  // namespace

messages::result<std::unique_ptr<transports::listener>, std::string> listen_for_caf(
    caf::actor_system& system, const address& at, const reception_handle& reached, bool tls,
    std::size_t connections_max) {
  transports::endpoint where;
  where.host = at.host;
  where.port = at.port;
  // Without TLS it obeys whoever comes: then it stays where the name leads.
  const auto local = tls ? transports::listening_address(where) : transports::address_of(where);
  if (!local) return messages::failure{local.error()};
  if (!tls && !local->is_loopback()) {
    return messages::failure{at.host + " is not on this machine alone, and there is no TLS"};
  }
  auto socket = transports::listen_on<tcp>({*local, at.port}, where);
  if (!socket) return messages::failure{std::move(socket).error()};
  auto made = std::make_shared<caf_port>(*std::move(socket), system, reached, tls, connections_max);
  boost::asio::post(transports::io_thread(), [made] { made->accept(); });
  return transports::make_listener(std::move(made), at.host + ":" + std::to_string(at.port));
}

}  // namespace starling::actors
