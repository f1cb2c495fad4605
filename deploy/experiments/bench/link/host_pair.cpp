#include "deploy/experiments/bench/link/host_pair.hpp"

#include <netinet/in.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/defaults.hpp>
#include <caf/io/middleman.hpp>
#include <caf/openssl/all.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/network/host/host_driver.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "deploy/experiments/bench/link/bench_certificate.hpp"
#include "deploy/experiments/bench/link/paired_host.hpp"
#include "deploy/experiments/bench/link/raw_socket.hpp"

namespace starling::deploy {

std::uint16_t free_port() {
  const int s = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  const bool bound = bind(s, reinterpret_cast<sockaddr*>(&at), size) == 0 &&
                     getsockname(s, reinterpret_cast<sockaddr*>(&at), &size) == 0;
  close(s);
  if (!bound) throw std::runtime_error("no free port");
  return ntohs(at.sin_port);
}

namespace {

/// Runs `second` in a process of its own, until this one is done with `first`.
void in_two_processes(const std::function<void()>& first, const std::function<void()>& second) {
  const int id = fork();  // before there are threads
  if (id < 0) throw std::runtime_error("cannot fork");
  if (id == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    try {
      second();
    } catch (...) {
      _exit(1);
    }
    _exit(0);
  }
  const forked_process other(id);
  std::exception_ptr thrown;
  // In a thread: the next pair of processes is forked from a process that has none.
  std::thread([&] {
    try {
      first();
    } catch (...) {
      thrown = std::current_exception();
    }
  }).join();
  if (thrown) std::rethrow_exception(thrown);
}

// Hosts

/// Both free: the port after a free one may be where a connection begins.
std::array<std::string, 2> free_addresses() {
  const auto at = [] { return "127.0.0.1:" + std::to_string(free_port()); };
  return {at(), at()};
}

/// Twice as many as a host remembers to have sent: each is new to the other when its turn comes.
std::vector<messages::tensor> models_of(std::size_t bytes) {
  std::vector<messages::tensor> models;
  while (models.size() * bytes < 2 * hosts_options{}.queue_max) {
    models.emplace_back(bytes / sizeof(float)).mutate()[0] = static_cast<float>(models.size());
  }
  return models;
}

std::uint64_t round_of(const messages::letter& what) {
  return std::visit([](const auto& message) { return message.round.value; }, what.what);
}

// Bare actors

/// CAF as it comes, with our messages and certificates.
class bare_config : public caf::actor_system_config {
 public:
  explicit bare_config(const actors::host_settings& settings) {
    actors::configure_host(*this, {}, settings);
    set("middleman.workers", caf::defaults::middleman::workers);
    set("scheduler.policy", caf::atom("sharing"));
    set("scheduler.max-threads", std::size_t{2});
  }
};

/// Sends back parcels that are short, and a credit for each that is long.
class bare_echo : public actors::remote_courier_handle::base {
 public:
  explicit bare_echo(caf::actor_config& config) : actors::remote_courier_handle::base(config) {}

  behavior_type make_behavior() override {
    return {[](const messages::greeting&) {},
            [this](messages::parcel& piece) {
              const auto to = caf::actor_cast<actors::remote_courier_handle>(current_sender());
              if (piece.offset == 0) return send(to, std::move(piece));
              send(to, messages::credit{});
            },
            [](messages::credit) {}};
  }
};

class bare_sender : public actors::remote_courier_handle::base {
 public:
  bare_sender(caf::actor_config& config, actors::remote_courier_handle to, exchange& tally)
      : actors::remote_courier_handle::base(config), to_(std::move(to)), tally_(tally) {}

  behavior_type make_behavior() override {
    return {[](const messages::greeting&) {},
            [this](messages::parcel& piece) {
              // From outside: to be sent on. From the other side: the answer.
              if (current_sender() == nullptr) return send(to_, std::move(piece));
              tally_.heard_short();
            },
            [this](messages::credit) { tally_.heard_long(); }};
  }

 private:
  actors::remote_courier_handle to_;
  exchange& tally_;
};

actors::host_settings settings_of(const std::optional<bench_certificate>& tls) {
  actors::host_settings out;
  if (!tls) return out;
  out.certificate = out.authority = tls->certificate();
  out.key = tls->key();
  return out;
}

actors::remote_courier_handle find(caf::actor_system& system, bool tls, std::uint16_t port) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (std::chrono::steady_clock::now() < until) {
    const auto there =
        tls ? caf::openssl::remote_actor<actors::remote_courier_handle>(system, "127.0.0.1", port)
            : system.middleman().remote_actor<actors::remote_courier_handle>("127.0.0.1", port);
    if (there) return *there;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  throw std::runtime_error("no host is listening");
}

}  // namespace

void with_host_pair(const host_pair_case& c, const std::function<void(exchange&)>& measure) {
  std::optional<bench_certificate> tls;
  if (c.tls) tls.emplace();
  const auto settings = settings_of(tls);
  const auto addresses = free_addresses();
  const auto first = [&] {
    exchange here(c.update_bytes);
    const auto models = models_of(c.update_bytes);
    std::uint64_t round = 0;
    std::uint64_t answered = 0;
    const paired_host host(
        {0, addresses, settings},
        [&](const messages::letter& what, const paired_host&) {
          if (round_of(what) != ++answered)
            return here.fail("message " + std::to_string(answered) + " was lost, or one repeated");
          std::holds_alternative<messages::heartbeat>(what.what) ? here.heard_short()
                                                                 : here.heard_long();
        },
        [&] { here.ready(); });
    here.wait_ready();
    here.send_short = [&] { host.say(messages::heartbeat{{++round}}); };
    here.send_long = [&] {
      ++round;
      host.say(messages::model_update{{round}, {}, {1}, {}, models[round % models.size()]});
    };
    measure(here);
  };
  // Each answer names its message, because a host withholds one that equals another under way.
  const auto second = [&] {
    const paired_host host(
        {1, addresses, settings},
        [](const messages::letter& what, const paired_host& self) {
          if (std::holds_alternative<messages::heartbeat>(what.what)) return self.say(what.what);
          self.say(messages::request_update{{round_of(what)}});
        },
        [] {});
    pause();
  };
  in_two_processes(first, second);
}

void with_bare_pair(const host_pair_case& c, const std::function<void(exchange&)>& measure) {
  std::optional<bench_certificate> tls;
  if (c.tls) tls.emplace();
  const auto settings = settings_of(tls);
  const auto port = free_port();
  const auto first = [&] {
    bare_config config(settings);
    caf::actor_system system(config);
    exchange here(c.update_bytes);
    const auto to = find(system, c.tls, port);
    const actors::remote_courier_handle sender = system.spawn<bare_sender>(to, std::ref(here));
    const auto few = messages::shared_bytes::uninitialised(64);
    const auto many = messages::shared_bytes::uninitialised(c.update_bytes);
    here.send_short = [&] { caf::anon_send(sender, messages::parcel{64, 0, few}); };
    here.send_long = [&] { caf::anon_send(sender, messages::parcel{0, 1, many}); };
    measure(here);
    caf::anon_send_exit(sender, caf::exit_reason::user_shutdown);
  };
  const auto second = [&] {
    bare_config config(settings);
    caf::actor_system system(config);
    const actors::remote_courier_handle echo = system.spawn<bare_echo>();
    const auto bound = c.tls ? caf::openssl::publish(echo, port, "127.0.0.1", true)
                             : system.middleman().publish(echo, port, "127.0.0.1", true);
    if (!bound) _exit(1);
    pause();
  };
  in_two_processes(first, second);
}

}  // namespace starling::deploy
