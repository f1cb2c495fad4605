#include <unistd.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/host/wire/address.hpp"
#include "actors/network/host/wire/frame_queue.hpp"
#include "messages/codec/encode.hpp"
#include "tests/actors/network/host/identities.hpp"
#include "tests/conformance/channels/certificates.hpp"
#include "tests/conformance/hosts/side.hpp"
#include "transports/catalogue/catalogue_driver.hpp"

using namespace starling;
using conformance::side;
using deploy::paired_host_options;
using messages::content;

namespace {

/// How two hosts reach each other.
struct way {
  std::string name;
  std::string at;  ///< Where to listen, port 0 being any; % stands for a name that nobody has.
  bool tls = false;
};

const std::vector<way> ways = {{"CAF", "127.0.0.1:0"},
                               {"CAF, TLS", "127.0.0.1:0", true},
                               {"tcp", "tcp://127.0.0.1:0"},
                               {"udp", "udp://127.0.0.1:0"},
                               {"ws", "ws://127.0.0.1:0/swarm"},
                               {"wss", "wss://127.0.0.1:0/swarm", true},
                               {"shm", "shm:///%"},
                               {"multi", "udp://127.0.0.1:0,tcp://127.0.0.1:0"}};

const transports::tls_files& certificates() {
  static const auto made = conformance::make_certificates("hosts-" + std::to_string(getpid()));
  return made;
}

/// Those of two hosts and of a stranger, that nobody has: each is listened on until all are known.
std::array<std::string, 3> free_addresses(const way& w) {
  static int names = 0;
  const bool channel = w.at.find("://") != std::string::npos;
  std::array<std::unique_ptr<transports::listener>, 3> taken;
  std::array<std::string, 3> out;
  for (std::size_t i = 0; i < out.size(); ++i) {
    auto at = (channel ? "" : "tcp://") + w.at;
    if (const auto name = at.find('%'); name != std::string::npos) {
      at.replace(name, 1, "hosts-" + std::to_string(getpid()) + "-" + std::to_string(++names));
    }
    transports::channel_options options;
    if (w.tls) options.tls = certificates();
    // Below those that the system gives to whoever connects: a host listens there a little later.
    static unsigned next = static_cast<unsigned>(getpid()) * 37;
    const auto listen = [&] {
      auto there = at;
      for (auto port = there.find(":0"); port != std::string::npos; port = there.find(":0")) {
        there.replace(port + 1, 1, std::to_string(20'000 + ++next % 12'000));
      }
      return transports::listen(transports::parse_endpoint(there).value(), {}, options);
    };
    auto made = listen();
    for (int more = 0; !made && more < 50; ++more) made = listen();
    REQUIRE_MESSAGE(made, (made ? "" : made.error()));
    taken[i] = *std::move(made);
    out[i] = taken[i]->address().substr(channel ? 0 : std::string("tcp://").size());
  }
  return out;
}

/// Two hosts, of which each can be ended and come back.
struct pair {
  explicit pair(const way& w, const hosts_options& hosts_as = {}, std::size_t threads_there = 2) {
    const auto free = free_addresses(w);
    options[0].addresses = options[1].addresses = {free[0], free[1]};
    elsewhere = free[2];
    options[1].here = 1;
    options[0].threads = threads_there;
    for (auto& o : options) {
      o.hosts = hosts_as;
      o.hosts.silence_max = std::chrono::minutes(1);  // whoever is slow here is not dead
      if (!w.tls) continue;
      o.settings.certificate = certificates().certificate;
      o.settings.authority = certificates().authority;
      o.settings.key = certificates().key;
    }
    for (const std::size_t i : {0, 1}) hosts[i].emplace(options[i]);
    for (auto& host : hosts) host->wait_begun();
  }

  std::array<paired_host_options, 2> options;
  std::string elsewhere;
  std::array<std::optional<side>, 2> hosts;
};

messages::tensor numbers(std::size_t count, std::uint64_t first) {
  messages::tensor out(count);
  const auto all = out.mutate();
  std::iota(all.begin(), all.end(), static_cast<float>(first));
  return out;
}

content update(std::uint64_t number, messages::tensor model) {
  return messages::model_update{{number}, {}, {1}, {}, std::move(model)};
}

/// Letters of all sizes in turn: none, in the letter, beside it, in more than two chunks.
content numbered(std::uint64_t number) {
  static_assert(530'000 * sizeof(float) > 2 * messages::chunk_max);
  constexpr std::array<std::size_t, 4> sizes = {0, 1000, 25'000, 530'000};
  const auto size = sizes[number % sizes.size()];
  if (size == 0) return messages::heartbeat{{number}};
  return update(number, numbers(size, number));
}

std::uint64_t number_of(const content& what) {
  const auto* beat = std::get_if<messages::heartbeat>(&what);
  return beat != nullptr ? beat->round.value : std::get<messages::model_update>(what).round.value;
}

bool same(const content& a, const content& b) {
  const auto bytes = [](const content& what) {
    return encode(messages::letter{{}, {}, what}).value();
  };
  return bytes(a) == bytes(b);
}

}  // namespace

TEST_CASE("letters of all sizes arrive whole and once, in order where the traits say so") {
  for (const auto& w : ways) {
    CAPTURE(w.name);
    constexpr std::uint64_t count = 20;
    pair p(w);
    for (std::uint64_t i = 0; i < count; ++i) {
      for (const auto& host : p.hosts) host->say(numbered(i));
    }
    const auto address = actors::parse_address(p.options[0].addresses[0]).value();
    const auto traits = actors::traits_of(address);
    CHECK(traits.ordered);
    CHECK(traits.reliable);
    for (auto& host : p.hosts) {
      auto heard = host->wait_heard(count);
      if (!traits.ordered) std::ranges::sort(heard, {}, number_of);
      REQUIRE(heard.size() == count);
      for (std::uint64_t i = 0; i < count; ++i) CHECK(same(heard[i], numbered(i)));
      CHECK(host->counters().frames_dropped == 0);
      CHECK(host->counters().connections == 1);
    }
  }
}

TEST_CASE("a tensor that several letters carry crosses once") {
  for (const auto& w : ways) {
    CAPTURE(w.name);
    pair p(w);
    const auto model = numbers(530'000, 1);
    for (std::uint64_t i = 0; i < 4; ++i) p.hosts[1]->say(update(i, model));
    const auto heard = p.hosts[0]->wait_heard(4);
    for (std::uint64_t i = 0; i < 4; ++i) CHECK(same(heard[i], update(i, model)));
    CHECK(p.hosts[1]->counters().chunks_spared == 3 * 3);
    CHECK(p.hosts[1]->counters().bytes_sent < 2 * model.bytes().size());
  }
}

TEST_CASE(
    "a host that takes nothing costs the other a bounded queue, and what is lost is counted") {
  for (const auto& w : ways) {
    CAPTURE(w.name);
    constexpr std::size_t queue_max = 1'000'000;
    constexpr std::uint64_t count = 400;
    const auto model = numbers(15'000, 1);  // stays in its letter
    hosts_options small;
    small.queue_max = queue_max;
    pair p(w, small, 1);
    auto& busy = *p.hosts[0];
    const auto& from = *p.hosts[1];
    busy.hold();
    from.say(messages::heartbeat{});
    busy.wait_heard(1);  // its only thread is taken
    const auto sent_before = from.counters().frames_sent.load();
    for (std::uint64_t i = 1; i <= count; ++i) from.say(update(i, model));
    busy.wait("the last to be sent",
              [&](const auto&) { return from.counters().frames_sent >= sent_before + count; });
    CHECK(busy.heard().size() == 1);
    busy.release();
    busy.wait("the last letter",
              [](const auto& heard) { return number_of(heard.back()) == count; });
    const auto heard = busy.heard();
    CHECK(heard.size() - 1 + from.counters().frames_dropped == count);
    const auto kept_max = queue_max + actors::frame_limits{}.credit;
    CHECK((heard.size() - 1) * model.bytes().size() <= kept_max);
  }
}

TEST_CASE("the end of a host is noticed, and letters arrive again when it is back") {
  for (const auto& w : ways) {
    CAPTURE(w.name);
    pair p(w);
    for (const std::size_t ends : {0, 1}) {
      CAPTURE(ends);
      auto& stays = *p.hosts[1 - ends];
      auto& returns = p.hosts[ends];
      const auto lost = stays.counters().connections_lost.load();
      const auto heard = stays.heard().size();
      returns.reset();
      stays.wait("the loss", [&](const auto&) { return stays.counters().connections_lost > lost; });
      returns.emplace(p.options[ends]);
      returns->wait_begun();
      returns->say(numbered(3));
      stays.say(numbered(7));
      CHECK(same(stays.wait_heard(heard + 1).back(), numbered(3)));
      CHECK(same(returns->wait_heard(1).back(), numbered(7)));
    }
  }
}

TEST_CASE("a host with another key than the file names gets nothing, and harms nobody") {
  for (const auto& w : ways) {
    CAPTURE(w.name);
    pair p(w);
    auto& host = *p.hosts[0];
    auto options = p.options[1];
    options.settings.self = identities::who(99, "pair");
    options.settings.listen = p.elsewhere;
    side stranger(options);
    host.wait("the stranger", [&](const auto&) { return host.counters().strangers > 0; });
    stranger.say(numbered(0));
    for (const std::size_t i : {0, 1}) p.hosts[i]->say(numbered(i));
    for (const std::size_t i : {0, 1}) {
      CHECK(same(p.hosts[i]->wait_heard(1).back(), numbered(1 - i)));
      CHECK(p.hosts[i]->heard().size() == 1);
      CHECK(p.hosts[i]->counters().connections_lost == 0);
    }
    CHECK(stranger.heard().empty());
    CHECK(stranger.counters().connections == 0);
  }
}
