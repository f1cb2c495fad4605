#include <signal.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstring>
#include <set>
#include <string>
#include <thread>

#include "messages/types/random.hpp"
#include "tests/conformance/channels/certificates.hpp"
#include "tests/conformance/channels/discovery_probe.hpp"
#include "tests/conformance/channels/probe.hpp"
#include "tests/conformance/channels/stranger.hpp"
#include "transports/ip/io_thread_driver.hpp"
#include "transports/nat/rendezvous_driver.hpp"
#include "transports/radio/radio.hpp"

using namespace starling::conformance;
using starling::messages::byte_count;
using starling::messages::random_source;
using starling::transports::broadcast_counts;
using starling::transports::channel;
using starling::transports::channel_options;
using starling::transports::channel_statistics;
using starling::transports::send_status;

namespace {

struct kind {
  const char* name;
  std::string at;  ///< Where to listen.
  channel_options options{};
};

/// An emulated radio that loses 1 % of its packets to fading and 1 % to collisions.
channel_options over_radio(starling::link::radio radio, double clock_speed) {
  radio.loss = 0.01;
  radio.load = 0.005;
  channel_options options;
  options.linger_max = std::chrono::seconds(5);  // The first retransmission can take a second.
  options.emulate = [radio, clock_speed] {
    return starling::transports::make_radio_link({radio, {}}, clock_speed, 7);
  };
  return options;
}

std::vector<kind> make_kinds() {
  channel_options tls;
  tls.tls = make_certificates("mutual-" + std::to_string(getpid()));
  static const auto meeting = starling::transports::rendezvous_server::open(
      starling::transports::parse_endpoint("udp://127.0.0.1:0").value(), {});
  using enum starling::link::radio_class;
  return {
      {"tcp", "tcp://127.0.0.1:0"},
      {"udp", "udp://127.0.0.1:0"},
      {"wifi", "udp://127.0.0.1:0", over_radio({.kind = wifi}, 100)},
      {"ble", "udp://127.0.0.1:0", over_radio({.kind = ble}, 1'000)},
      {"lora", "udp://127.0.0.1:0", over_radio({.kind = lora, .data_rate = 5}, 10'000)},
      {"shm", "shm:///conformance-" + std::to_string(getpid())},
      {"ws", "ws://127.0.0.1:0/swarm"},
      {"wss", "wss://127.0.0.1:0/swarm", tls},
      {"nat", "nat://127.0.0.1:" + std::to_string(meeting.value()->port())},
      {"multi", "tcp://127.0.0.1:0,udp://127.0.0.1:0"},
  };
}

const std::vector<kind>& kinds() {
  static const std::vector<kind> all = make_kinds();
  return all;
}

frame numbered_frame(std::uint32_t number, std::size_t size, std::uint64_t seed) {
  frame f(std::max(size, sizeof number));
  random_source random(seed + number);
  for (auto& b : f) b = static_cast<std::byte>(random());
  std::memcpy(f.data(), &number, sizeof number);
  return f;
}

std::uint32_t number_of(const frame& f) {
  std::uint32_t number = 0;
  std::memcpy(&number, f.data(), sizeof number);
  return number;
}

/// Sends again what did not fit, once there is room.
void send_all(channel& link, probe& seen, std::uint32_t count, std::uint64_t seed) {
  for (std::uint32_t i = 0; i < count; ++i) {
    const auto f = numbered_frame(i, 10 + i % 90, seed);
    auto status = link.send(f);
    for (int tries = 0; status == send_status::full && tries < 1'000'000; ++tries) {
      std::this_thread::yield();
      status = link.send(f);
    }
    REQUIRE(status == send_status::accepted);
    REQUIRE_FALSE(seen.closed());
  }
}

void check_all(std::vector<frame> got, std::uint32_t count, std::uint64_t seed, bool ordered) {
  REQUIRE(got.size() == count);
  if (!ordered) {
    std::sort(got.begin(), got.end(),
              [](const frame& a, const frame& b) { return number_of(a) < number_of(b); });
  }
  std::size_t wrong = 0;
  for (std::uint32_t i = 0; i < count; ++i) {
    wrong += got[i] == numbered_frame(i, 10 + i % 90, seed) ? 0U : 1U;
  }
  CHECK(wrong == 0);
}

/// A process that echoes.
class echo_process {
 public:
  echo_process(std::string to, channel_options options) {
    std::string program = STARLING_CHANNEL_PEER;
    auto& tls = options.tls;
    char* words[] = {program.data(),         to.data(),      tls.authority.data(),
                     tls.certificate.data(), tls.key.data(), nullptr};
    REQUIRE(posix_spawn(&id_, program.c_str(), nullptr, nullptr, words, environ) == 0);
  }
  ~echo_process() { end(); }
  void end() {
    if (id_ > 0) kill(id_, SIGKILL);
    if (id_ > 0) waitpid(id_, nullptr, 0);
    id_ = 0;
  }

 private:
  pid_t id_ = 0;
};

/// Takes every file that this process may still open.
class no_file_left {
 public:
  no_file_left() {
    getrlimit(RLIMIT_NOFILE, &before_);
    const rlimit few{std::min<rlim_t>(before_.rlim_cur, 1024), before_.rlim_max};
    setrlimit(RLIMIT_NOFILE, &few);
    for (int file = dup(0); file >= 0; file = dup(0)) taken_.push_back(file);
  }
  ~no_file_left() {
    for (const int file : taken_) close(file);
    setrlimit(RLIMIT_NOFILE, &before_);
  }

 private:
  rlimit before_{};
  std::vector<int> taken_;
};

}  // namespace

TEST_CASE("frames arrive whole and once, in order where the traits say so") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    constexpr std::uint32_t count = 10'000;
    host at(k.at, k.options);
    guest from(at.address(), k.options);
    auto& other = at.accepted();
    std::thread back([&] { send_all(other, at.seen, count, 2); });
    send_all(*from.link, from.seen, count, 1);
    back.join();
    at.seen.wait_frames(count);
    from.seen.wait_frames(count);
    check_all(at.seen.frames(), count, 1, other.traits().ordered);
    check_all(from.seen.frames(), count, 2, from.link->traits().ordered);
    const auto said = from.link->statistics();
    if (k.options.emulate) CHECK(said.retransmitted > 0);
    CHECK(said.frames_sent == count);
    CHECK(said.frames_received == count);
    CHECK(said.bytes_sent == other.statistics().bytes_received);
  }
}

TEST_CASE("the largest frame arrives, and one byte more is refused by name") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    channel_options options = k.options;
    options.frame_max = byte_count{1'000'000};
    host at(k.at, options);
    guest from(at.address(), options);
    from.seen.wait_opened();
    const auto frame_max = static_cast<std::size_t>(from.link->traits().frame_max.value);
    CHECK(frame_max > 0);
    CHECK(frame_max <= 1'000'000);
    const auto largest = numbered_frame(7, frame_max, 3);
    CHECK(from.link->send(frame(frame_max + 1)) == send_status::too_long);
    CHECK(from.link->send(largest) == send_status::accepted);
    at.seen.wait_frames(1);
    CHECK(at.seen.frames() == std::vector<frame>{largest});
  }
}

TEST_CASE("an empty frame is a frame, also before the channel has opened") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    guest from(at.address(), k.options);
    CHECK(from.link->send(frame{}) == send_status::accepted);
    at.seen.wait_frames(1);
    CHECK(at.seen.frames()[0].empty());
    CHECK(at.accepted().send(frame{}) == send_status::accepted);
    from.seen.wait_frames(1);
  }
}

TEST_CASE("a receiver that stops reading costs the sender a bounded queue") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    channel_options options = k.options;
    options.queue_max = byte_count{1'000'000};
    host at(k.at, options);
    guest from(at.address(), options);
    auto& other = at.accepted();
    other.pause();
    std::size_t taken = 0;
    const auto heard_before = at.seen.frames().size();
    bool full = false;
    // What the system buffers on the way comes on top of the queue: fill until it stays full.
    for (int rounds = 0; rounds < 2000 && !full; ++rounds) {
      auto status = send_status::accepted;
      while (status == send_status::accepted && taken < 2000) {
        status = from.link->send(frame(50'000));
        taken += status == send_status::accepted ? 1U : 0U;
      }
      REQUIRE(taken < 2000);
      std::this_thread::yield();
      full = status == send_status::full && rounds > 500;
    }
    CHECK(full);
    CHECK(at.seen.frames().size() <= heard_before + 1);
    other.resume();
    from.seen.wait_writable();
    at.seen.wait_frames(taken);
    CHECK(at.seen.frames().size() == taken);
  }
}

TEST_CASE("a close delivers what was queued and is seen by the other side") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    guest from(at.address(), k.options);
    for (int i = 0; i < 100; ++i) CHECK(from.link->send(frame(1000)) == send_status::accepted);
    from.link->close();
    CHECK(at.seen.wait_closed() == "");
    CHECK(from.seen.wait_closed() == "");
    CHECK(at.seen.frames().size() == 100);
    CHECK(from.link->send(frame(1)) == send_status::closed);
    CHECK(at.accepted().send(frame(1)) == send_status::closed);
  }
}

TEST_CASE("a channel that is destroyed closes, and says nothing more") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    guest from(at.address(), k.options);
    CHECK(from.link->send(frame(10)) == send_status::accepted);
    at.seen.wait_frames(1);
    from.link.reset();
    at.seen.wait_closed();
    CHECK_FALSE(from.seen.closed());
  }
}

TEST_CASE("a peer that is killed is noticed" * doctest::test_suite("slow")) {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    echo_process peer(at.address(), k.options);
    CHECK(at.accepted().send(numbered_frame(1, 100, 1)) == send_status::accepted);
    at.seen.wait_frames(1);
    CHECK_FALSE(at.seen.closed());
    peer.end();
    CHECK(at.seen.wait_closed() != "");
    CHECK(at.accepted().send(frame(1)) == send_status::closed);
  }
}

TEST_CASE("nobody listening is said, not thrown") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    auto gone = std::make_unique<host>(k.at, k.options);
    const auto address = gone->address();
    gone.reset();
    channel_options options = k.options;
    options.connect_max = std::chrono::milliseconds(500);
    guest from(address, options);
    CHECK(from.seen.wait_closed() != "");
  }
}

TEST_CASE("garbage from a stranger does no harm") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    guest from(at.address(), k.options);
    CHECK(from.link->send(numbered_frame(1, 50, 1)) == send_status::accepted);
    at.seen.wait_frames(1);
    for (std::uint64_t seed = 1; seed <= 30; ++seed) throw_garbage_at(at.address(), seed);
    CHECK(from.link->send(numbered_frame(2, 50, 1)) == send_status::accepted);
    at.seen.wait_frames(2);
    CHECK(at.seen.frames().size() == 2);
    guest late(at.address(), k.options);
    late.seen.wait_opened();
  }
}

TEST_CASE("two threads may send at once") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    guest from(at.address(), k.options);
    const auto send_from = [&](std::uint32_t first) {
      for (std::uint32_t i = 0; i < 1000; ++i) {
        CHECK(from.link->send(numbered_frame(first + i, 64, 5)) == send_status::accepted);
      }
    };
    std::thread one([&] { send_from(0); });
    send_from(1000);
    one.join();
    at.seen.wait_frames(2000);
    std::set<std::uint32_t> different;
    for (const auto& f : at.seen.frames()) different.insert(number_of(f));
    CHECK(different.size() == 2000);
  }
}

TEST_CASE("a channel answers from inside its own event") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    std::atomic<channel*> link = nullptr;
    std::atomic<int> turns = 0;
    guest from(at.address(), k.options, [&](const frame& f) {
      if (++turns < 50 && link != nullptr) CHECK(link.load()->send(f) == send_status::accepted);
    });
    link = from.link.get();
    auto& other = at.accepted();
    for (std::size_t i = 1; i <= 50; ++i) {
      CHECK(other.send(frame(i)) == send_status::accepted);
      from.seen.wait_frames(i);
    }
    at.seen.wait_frames(49);
  }
}

TEST_CASE("a listener turns away more channels than it may have") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    channel_options options = k.options;
    options.channels_max = 2;
    host at(k.at, options);
    guest one(at.address(), options);
    guest two(at.address(), options);
    one.seen.wait_opened();
    two.seen.wait_opened();
    channel_options hasty = k.options;
    hasty.connect_max = std::chrono::milliseconds(500);
    guest three(at.address(), hasty);
    CHECK(three.seen.wait_closed() != "");
    CHECK(at.listening->refused() > 0);
  }
}

TEST_CASE("a broadcast reaches every accepted channel once, in order with its other frames") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    CHECK(at.listening->broadcast(frame(1)) == broadcast_counts{});
    guest first(at.address(), k.options);
    auto& to_first = at.accepted(0);
    guest second(at.address(), k.options);
    at.accepted(1);
    const auto model = numbered_frame(1, 20'000, 1);
    CHECK(at.listening->broadcast(model) == broadcast_counts{.accepted = 2});
    CHECK(to_first.send(frame(2)) == send_status::accepted);
    CHECK(at.listening->broadcast({}) == broadcast_counts{.accepted = 2});
    first.seen.wait_frames(3);
    second.seen.wait_frames(2);
    CHECK(first.seen.frames() == std::vector{model, frame(2), frame()});
    CHECK(second.seen.frames() == std::vector{model, frame()});
  }
}

TEST_CASE("a broadcast counts the channels that miss it, and still reaches the others") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    channel_options options = k.options;
    options.frame_max = options.queue_max = byte_count{100'000};
    host at(k.at, options);
    guest stalled(at.address(), options);
    stalled.link->pause();
    auto& to_stalled = at.accepted(0);
    guest reading(at.address(), options);
    at.accepted(1);
    CHECK(at.listening->broadcast(frame(100'001)) == broadcast_counts{.too_long = 2});

    // The queue drains until the buffers behind it are full as well.
    const frame block(40'000);
    broadcast_counts counts;
    for (std::size_t sent = 1; sent <= 2000 && counts.full == 0; ++sent) {
      while (to_stalled.send(block) == send_status::accepted) std::this_thread::yield();
      counts = at.listening->broadcast(block).value();
      reading.seen.wait_frames(sent);
    }
    CHECK(counts == broadcast_counts{.accepted = 1, .full = 1});
    to_stalled.close();
    CHECK(at.listening->broadcast(frame(1)) == broadcast_counts{.accepted = 1});
  }
}

TEST_CASE("a listener broadcasts from inside an event") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    at.seen.on_received = [&](const frame& f) { CHECK(at.listening->broadcast(f)); };
    guest sender(at.address(), k.options);
    at.accepted(0);
    guest receiver(at.address(), k.options);
    at.accepted(1);
    CHECK(sender.link->send(frame(7)) == send_status::accepted);
    at.seen.wait_frames(1);
    receiver.seen.wait_frames(1);
    CHECK(receiver.seen.frames()[0] == frame(7));
  }
}

TEST_CASE("an announced listener is discovered, reached, and lost when it withdraws") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    loopback_group group;
    group.options.emulate = k.options.emulate;
    discovery_probe early(group.options);
    host at(k.at, k.options);
    auto announced = starling::transports::announce(*at.listening, group.options);
    REQUIRE(announced);
    REQUIRE(early.next_found() == at.address());
    discovery_probe late(group.options);
    guest from(late.next_found(), k.options);
    CHECK(from.link->send(frame(3)) == send_status::accepted);
    at.seen.wait_frames(1);
    announced->reset();
    CHECK(early.next_lost() == at.address());
    CHECK(late.next_lost() == at.address());
  }
}

TEST_CASE("who comes while the process has no file left is let in once it has one") {
  host at("tcp://127.0.0.1:0");
  const int guest = socket(AF_INET, SOCK_STREAM, 0);
  {
    const no_file_left full;
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(starling::transports::parse_endpoint(at.address()).value().port);
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(connect(guest, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0);
    for (int i = 0; i < 3; ++i) starling::transports::do_on_io_thread([] {});  // it has tried
  }
  REQUIRE(send(guest, "STARTCP1", 8, MSG_NOSIGNAL) == 8);
  at.accepted();
  close(guest);
}

TEST_CASE("plain TCP to another host is refused with the reason") {
  using namespace starling::transports;
  const auto far = parse_endpoint("tcp://192.0.2.1:7600").value();
  const auto made = open_channel(far, {});
  REQUIRE_FALSE(made);
  CHECK(made.error().find("loopback only") != std::string::npos);
  const auto heard = listen(parse_endpoint("tcp://0.0.0.0:0").value(), {});
  REQUIRE_FALSE(heard);
  CHECK(heard.error().find("loopback only") != std::string::npos);
}

TEST_CASE("an address in use is an error, not a crash") {
  for (const auto& k : kinds()) {
    CAPTURE(k.name);
    host at(k.at, k.options);
    const auto again = starling::transports::listen(
        starling::transports::parse_endpoint(at.address()).value(), {}, at.options);
    REQUIRE_FALSE(again);
    CHECK(again.error().find("in use") != std::string::npos);
  }
}

TEST_CASE("a certificate of another authority is refused on both sides") {
  channel_options ours;
  ours.tls = make_certificates("ours-" + std::to_string(getpid()));
  channel_options theirs;
  theirs.tls = make_certificates("theirs-" + std::to_string(getpid()));
  host at("wss://127.0.0.1:0/swarm", ours);
  guest distrusts(at.address(), theirs);
  CHECK(distrusts.seen.wait_closed().find("certificate verify failed") != std::string::npos);
  auto believes = theirs;
  believes.tls.authority = ours.tls.authority;
  guest distrusted(at.address(), believes);
  CHECK(distrusted.seen.wait_closed() != "");
  auto nobody = ours;
  nobody.tls.certificate = nobody.tls.key = "";
  guest anonymous(at.address(), nobody);
  CHECK(anonymous.seen.wait_closed() != "");
  guest one_of_us(at.address(), ours);
  one_of_us.seen.wait_opened();
}

TEST_CASE("wss without its files is refused with the reason") {
  using namespace starling::transports;
  const auto to = parse_endpoint("wss://127.0.0.1:1/").value();
  CHECK(open_channel(to, {}).error().find("an authority is needed") != std::string::npos);
  channel_options options;
  options.tls.authority = "/nowhere.pem";
  CHECK(open_channel(to, {}, options).error().find("/nowhere.pem") != std::string::npos);
  options.tls.mutual = false;
  CHECK(listen(to, {}, options).error().find("needs a certificate") != std::string::npos);
}

TEST_CASE("a path that is not served is refused") {
  host at("ws://127.0.0.1:0/swarm");
  auto elsewhere = at.address();
  elsewhere += "/else";
  guest from(elsewhere);
  CHECK(from.seen.wait_closed() != "");
  CHECK(at.listening->refused() == 1);
}
