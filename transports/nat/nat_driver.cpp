#include "transports/nat/nat_driver.hpp"

#include "transports/ip/udp_host_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/post.hpp>

#include <map>
#include <mutex>
#include <vector>

#include "transports/channel/now_driver.hpp"
#include "transports/channel/registry.hpp"
#include "transports/ip/nat_address_driver.hpp"
#include "transports/nat/gateway_mapping_driver.hpp"
#include "transports/nat/nat_agent.hpp"

namespace starling::transports {

namespace {

namespace asio = boost::asio;
using asio::ip::udp;
using boost::system::error_code;
using messages::peer_id;
using messages::time_point;

/// One host at one rendezvous: a socket, its sessions, and the agent that finds ways for them.
class nat_host final : public std::enable_shared_from_this<nat_host> {
 public:
  nat_host(std::shared_ptr<udp_host> of, nat_agent agent, udp family)
      : of_(std::move(of)), agent_(std::move(agent)), family_(family), timer_(io_thread()) {}

  void start() {
    of_->start(
        [me = weak_from_this()](std::span<const std::byte> bytes, const udp::endpoint& from) {
          if (!is_nat(bytes)) return false;
          if (const auto alive = me.lock()) {
            alive->step([&](auto& out) { alive->agent_.hear(bytes, to_nat(from), now(), out); });
          }
          return true;
        });
    step([this](auto& out) { agent_.wake(now(), out); });
  }
  void stop() {
    mapping_.reset();
    of_->stop();
    do_on_io_thread([this] {
      stopped_ = true;
      timer_.cancel();
      for (auto& [other, waiting] : std::exchange(waiting_, {})) {
        for (auto& w : waiting) w.made->fail("the listener of its rendezvous is gone");
      }
    });
  }
  void open(const endpoint& to, const peer_id& other, std::shared_ptr<udp_session> made,
            const channel_options& options) {
    if (stopped_) return made->fail("the listener of its rendezvous is gone");
    waiting_[other].push_back({std::move(made), to, options.on_path});
    step([&](auto& out) { agent_.seek(other, now(), out); });
  }

  [[nodiscard]] std::uint64_t refused() const { return of_->gate.refused; }
  broadcast_counts broadcast(std::span<const std::byte> frame) {
    return of_->gate.broadcast(frame);
  }
  /// Has the gateway let others in at `port`, where it does.
  void ask_gateway(std::uint16_t port) {
    mapping_ =
        std::make_unique<gateway_mapping>(port, [me = weak_from_this()](const nat_place& at) {
          asio::post(io_thread(), [me, at] {
            const auto alive = me.lock();
            if (!alive) return;
            alive->step([&](auto& out) {
              alive->agent_.add(at, now());
              alive->agent_.wake(now(), out);
            });
          });
        });
  }

 private:
  struct pending {
    std::shared_ptr<udp_session> made;
    endpoint to;
    path_callback on_path;
  };

  template <class What>
  void step(What&& what) {
    if (stopped_) return;
    nat_agent::effects out;
    what(out);
    for (const auto& one : out.sent) of_->send(one.bytes, from_nat(one.to, family_));
    for (const auto& way : out.found) begin(way);
    arm();
  }
  void begin(const nat_agent::way& way) {
    for (auto& w : std::exchange(waiting_[way.other], {})) {
      if (!way.at) {
        w.made->fail("no way to " + to_string(w.to) + ": it is not there, or nothing gets through");
        continue;
      }
      if (w.on_path) w.on_path(w.to, way.path);
      of_->connect(w.made, from_nat(*way.at, family_));
    }
  }
  void arm() {
    timer_.expires_at(agent_.next_deadline());
    timer_.async_wait([me = weak_from_this()](error_code error) {
      const auto alive = me.lock();
      if (error || !alive) return;
      alive->step([&](auto& out) { alive->agent_.wake(now(), out); });
    });
  }

  std::shared_ptr<udp_host> of_;
  nat_agent agent_;
  udp family_;
  asio::steady_timer timer_;
  std::map<peer_id, std::vector<pending>> waiting_;
  bool stopped_ = false;
  std::unique_ptr<gateway_mapping> mapping_;  ///< The owner's thread's.
};

/// Who listens where, under which identity.
class known_hosts {
 public:
  static std::string key(endpoint at, const peer_id& self) {
    at.path.clear();
    return to_string(at) + " " + messages::to_hex(self.value);
  }
  bool add(const std::string& key, const std::shared_ptr<nat_host>& host) {
    const std::scoped_lock lock(mutex_);
    if (!all_[key].expired()) return false;
    all_[key] = host;
    return true;
  }
  std::shared_ptr<nat_host> find(const std::string& key) {
    const std::scoped_lock lock(mutex_);
    const auto at = all_.find(key);
    return at == all_.end() ? nullptr : at->second.lock();
  }
  void remove(const std::string& key) {
    const std::scoped_lock lock(mutex_);
    all_.erase(key);
  }
  static known_hosts& of_this_process() {
    static known_hosts all;
    return all;
  }

 private:
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<nat_host>> all_;
};

class nat_listener final : public listener {
 public:
  nat_listener(std::shared_ptr<nat_host> of, std::string address, std::string key)
      : of_(std::move(of)), address_(std::move(address)), key_(std::move(key)) {}
  ~nat_listener() override {
    known_hosts::of_this_process().remove(key_);
    of_->stop();
  }
  [[nodiscard]] std::string address() const override { return address_; }
  [[nodiscard]] std::uint64_t refused() const override { return of_->refused(); }
  [[nodiscard]] std::optional<broadcast_counts> broadcast(
      std::span<const std::byte> frame) override {
    return of_->broadcast(frame);
  }

 private:
  std::shared_ptr<nat_host> of_;
  std::string address_;
  std::string key_;
};

messages::failure<std::string> without_identity(const endpoint& at) {
  return {to_string(at) + ": at a rendezvous a host needs its keys"};
}

}  // namespace

messages::result<std::unique_ptr<channel>, std::string> open_nat(const endpoint& to,
                                                                 channel_events events,
                                                                 const channel_options& options) {
  if (!options.identity) return without_identity(to);
  const auto path = std::string_view(to.path);
  const auto other = messages::octets_from_hex<peer_id>(path.substr(path.empty() ? 0 : 1));
  if (!other) {
    return messages::failure<std::string>{
        to_string(to) + ": the path is not a peer id, which has 64 hexadecimal digits"};
  }
  const auto host =
      known_hosts::of_this_process().find(known_hosts::key(to, options.identity->id()));
  if (!host) {
    return messages::failure<std::string>{to_string(to) +
                                          ": this process has no listener at that rendezvous"};
  }
  auto made = std::make_shared<udp_session>(options, udp_client_core(options));
  made->tell(std::move(events));
  asio::post(io_thread(), [=, id = *other] { host->open(to, id, made, options); });
  return make_channel(std::move(made));
}

messages::result<std::unique_ptr<listener>, std::string> listen_nat(
    const endpoint& at, accept_callback accept, const channel_options& options) {
  if (!options.identity) return without_identity(at);
  const auto address = address_of(at);
  if (!address) return messages::failure<std::string>{address.error()};
  const udp::endpoint rendezvous(*address, at.port);
  error_code error;
  udp::socket socket(io_thread());
  socket.open(rendezvous.protocol(), error);
  if (!error) socket.bind(udp::endpoint(rendezvous.protocol(), 0), error);
  if (error) return messages::failure<std::string>{to_string(at) + ": " + error.message()};
  const auto port = socket.local_endpoint(error).port();
  // The rendezvous may be on this machine and the other hosts elsewhere, who know it by its name.
  const bool all_here = address->is_loopback() && shadowed_by(at).empty();
  auto own = own_addresses(rendezvous.protocol(), port, all_here);
  auto of = std::make_shared<udp_host>(std::move(socket), std::move(accept), options);
  auto made = std::make_shared<nat_host>(
      std::move(of), nat_agent(options.identity, to_nat(rendezvous), std::move(own)),
      rendezvous.protocol());
  const auto key = known_hosts::key(at, options.identity->id());
  if (!known_hosts::of_this_process().add(key, made)) {
    return messages::failure<std::string>{to_string(at) + ": in use by this host already"};
  }
  asio::post(io_thread(), [made] { made->start(); });
  if (options.ask_gateway && !address->is_loopback() && address->is_v4()) made->ask_gateway(port);
  auto found_at = at;
  found_at.path = "/" + messages::to_hex(options.identity->id().value);
  return std::unique_ptr<listener>(std::make_unique<nat_listener>(made, to_string(found_at), key));
}

void register_nat(registry& into) {
  into.open_nat = open_nat;
  into.listen_nat = listen_nat;
}

}  // namespace starling::transports
