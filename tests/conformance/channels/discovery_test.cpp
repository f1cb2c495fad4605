#include <utility>

#include "tests/conformance/channels/discovery_probe.hpp"
#include "transports/ip/io_thread_driver.hpp"

using namespace starling::conformance;
using namespace starling::transports;
using namespace std::chrono_literals;

namespace {

/// A user's listener, with only the members that it must have.
struct custom_listener final : listener {
  [[nodiscard]] std::string address() const override { return "udp://0.0.0.0:7600"; }
  [[nodiscard]] std::uint64_t refused() const override { return 0; }
};

/// Delivers one datagram and loses the rest, like a device that leaves radio range.
struct fading_link final : starling::transports::link {
  void carry(const passage& /*datagram*/, starling::messages::duration /*since_start*/,
             std::vector<starling::messages::duration>& arrivals) override {
    arrivals.clear();
    if (std::exchange(in_range, false)) arrivals.emplace_back();
  }
  bool in_range = true;
};

}  // namespace

TEST_CASE("a custom listener reports that it cannot broadcast") {
  CHECK_FALSE(custom_listener().broadcast({}));
}

TEST_CASE("a custom listener is discovered at its sender's address, by broadcast and multicast") {
  for (const char* address : {"127.255.255.255", "239.255.76.99"}) {
    loopback_group group;
    group.options.group = address;
    discovery_probe search(group.options);
    const auto announced = announce(custom_listener(), group.options);
    CHECK(search.next_found() == "udp://127.0.0.1:7600");
  }
}

TEST_CASE("a listener whose announcements stop arriving is lost") {
  loopback_group group;
  group.options.lifetime = 50ms;
  group.options.emulate = [] { return std::make_shared<fading_link>(); };
  discovery_probe search(group.options);
  const auto announced = announce(custom_listener(), group.options);
  const auto address = search.next_found();
  CHECK(search.next_lost() == address);
}

TEST_CASE("discovery counts a malformed datagram and continues") {
  const loopback_group group;
  discovery_probe search(group.options);
  const endpoint everyone{channel_kind::udp, group.options.group, group.options.port};
  const auto sender =
      datagram_port::open(parse_endpoint("udp://127.0.0.1:0").value(), {}, everyone);
  sender.value()->send(group.options.group + ':' + std::to_string(group.options.port), frame(1400));
  const auto announced = announce(custom_listener(), group.options);
  search.next_found();
  CHECK(search.rejected() == 1);
}

TEST_CASE("discovery can be stopped from inside its own event") {
  const loopback_group group;
  discovery_probe observer(group.options);
  auto announced = announce(custom_listener(), group.options);
  std::unique_ptr<discoverer> search;
  discovery_events events;
  events.found = [&](const endpoint&) {
    search.reset();
    announced.value().reset();
  };
  events.lost = [](const endpoint&) { FAIL_CHECK("an event after the destructor"); };
  do_on_io_thread([&] { search = discover(events, group.options).value(); });
  CHECK(observer.next_lost() == "udp://127.0.0.1:7600");
}

TEST_CASE("an invalid option of discovery is rejected by name") {
  const auto check_rejected = [](const std::string& name, const discovery_options& options) {
    CAPTURE(name);
    CHECK(discover({}, options).error().starts_with("discovery: " + name));
    CHECK(announce(custom_listener(), options).error().starts_with("discovery: " + name));
  };
  const loopback_group group;
  check_rejected("service", {.service = ""});
  check_rejected("service", {.service = std::string(65, 's')});
  check_rejected("group", {.group = "::1"});
  check_rejected("group", {.group = "127.0.0.1", .port = group.options.port});
  check_rejected("port", {.port = 0});
  check_rejected("local_address", {.local_address = "lo"});
  check_rejected("local_address", {.local_address = "0.0.0.0"});
  check_rejected("interval", {.interval = 0s});
  check_rejected("lifetime", {.interval = 1min});
  check_rejected("lifetime", {.lifetime = 25h});
  check_rejected("listeners_max", {.listeners_max = 0});
}
