#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>

#include "actors/core/swarm/prepare.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "deploy/experiments/bench/link/bench_certificate.hpp"
#include "deploy/experiments/bench/link/exchange.hpp"
#include "deploy/experiments/bench/link/host_pair.hpp"
#include "deploy/experiments/bench/link/raw_socket.hpp"
#include "transports/catalogue/catalogue_driver.hpp"

namespace starling::deploy {

namespace {

using transports::channel;
using transports::channel_events;
using transports::send_status;
using bytes = std::vector<std::byte>;

constexpr std::size_t frame_size = 400'000;  ///< 100,000 parameters.

std::string endpoint_of(const std::string& kind) {
  std::string memory = "shm:///bench-" + std::to_string(getpid());
  if (kind == "tcp" || kind == "udp") return kind + "://127.0.0.1:0";
  if (kind == "ws" || kind == "wss") return kind + "://127.0.0.1:0/bench";
  if (kind == "shm") return memory;
  if (kind == "multi") return memory + ",tcp://127.0.0.1:0";
  throw invalid_swarm("--kind",
                      "\"" + kind + "\" (accepted: caf, caf_tls, tcp, udp, ws, wss, shm, multi)");
}

/// The other process: echoes short frames, answers long ones with an empty one.
[[noreturn]] void echo(int address_pipe, const transports::channel_options& options) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  char address[256] = {};
  if (read(address_pipe, address, sizeof address - 1) <= 0) _exit(1);
  const auto to = transports::parse_endpoint(address);
  if (!to) _exit(1);
  static std::unique_ptr<channel> link;
  static std::mutex while_opening;
  channel_events events;
  events.received = [](bytes frame) {
    const std::scoped_lock lock(while_opening);
    if (frame.size() > ping_size) frame.clear();
    static_cast<void>(link->send(std::move(frame)));
  };
  events.closed = [](const std::string&) { _exit(0); };
  {
    const std::scoped_lock lock(while_opening);
    auto made = transports::open_channel(*to, std::move(events), options);
    if (!made) _exit(1);
    link = std::move(*made);
  }
  while (true) pause();
}

/// This process' side of a channel.
channel_events events_of(exchange& here) {
  channel_events events;
  events.received = [&here](const bytes& frame) {
    frame.empty() ? here.heard_long() : here.heard_short();
  };
  events.closed = [&here](const std::string& why) { here.fail(why); };
  return events;
}

void send_on(channel& link, std::size_t size) {
  if (link.send(bytes(size)) != send_status::accepted) throw std::runtime_error("not accepted");
}

/// One figure for each repetition.
struct figures {
  std::vector<double> round_trip_us;
  std::vector<double> bytes_per_second;
};

void measure_once(exchange& here, const link_case& c, figures& into) {
  here.round_trip(c.round_trips / 10 + 1);  // warm
  into.round_trip_us.push_back(here.round_trip(c.round_trips));
  into.bytes_per_second.push_back(here.bytes_per_second(c.frames));
}

figures measure_channel(const link_case& c) {
  const auto at = transports::parse_endpoint(endpoint_of(c.kind)).value();
  std::optional<bench_certificate> tls;
  transports::channel_options options;
  if (c.kind == "wss") {
    tls.emplace();
    options.tls = {tls->certificate(), tls->certificate(), tls->key()};
  }
  int address_pipe[2];
  if (pipe(address_pipe) != 0) throw std::runtime_error("no pipe");
  const int id = fork();  // before there are threads
  if (id == 0) echo(address_pipe[0], options);
  if (id < 0) throw std::runtime_error("cannot fork");
  const forked_process other(id);
  exchange here(frame_size);
  std::unique_ptr<channel> link;
  const auto accept = [&](std::unique_ptr<channel> guest) {
    link = std::move(guest);
    here.ready();
    return events_of(here);
  };
  const auto door = transports::listen(at, accept, options);
  if (!door) throw std::runtime_error(door.error());
  const auto address = (*door)->address();
  if (write(address_pipe[1], address.data(), address.size()) < 0) throw std::runtime_error("pipe");
  here.wait_ready();
  here.send_short = [&link] { send_on(*link, ping_size); };
  here.send_long = [&link] { send_on(*link, frame_size); };
  figures out;
  for (std::size_t i = 0; i < c.repetitions; ++i) measure_once(here, c, out);
  link.reset();
  return out;
}

}  // namespace

std::vector<measurement> bench_link(const link_case& c) {
  const bool hosts = c.kind == "caf" || c.kind == "caf_tls";
  if (!hosts) endpoint_of(c.kind);  // throws where it is none
  const auto raw = measure_raw_socket(c.round_trips, c.frames, frame_size, c.repetitions);
  const std::vector<std::pair<std::string, std::string>> parameters = {
      {"kind", '"' + c.kind + '"'}};
  measurement trip{"link",
                   parameters,
                   "us round trip of 64 B",
                   {},
                   "blocking TCP on loopback",
                   median(raw.round_trip_us)};
  measurement rate{"link",
                   parameters,
                   "MB/s in frames of 400 KB",
                   {},
                   "blocking TCP on loopback",
                   median(raw.bytes_per_second) / 1e6};
  std::vector<measurement> out;
  figures here;
  if (hosts) {
    const host_pair_case pair{c.kind == "caf_tls", frame_size};
    figures bare;
    // In turn: what else the machine does then falls on both.
    for (std::size_t i = 0; i < c.repetitions; ++i) {
      with_bare_pair(pair, [&](exchange& e) { measure_once(e, c, bare); });
      with_host_pair(pair, [&](exchange& e) { measure_once(e, c, here); });
    }
    trip.unit = "us round trip of a heartbeat";
    trip.limit_what = "a parcel between bare CAF actors";
    trip.limit_value = median(bare.round_trip_us);
    rate.unit = "MB/s in signed updates of 400 KB";
    measurement plain = rate;
    plain.unit = "MB/s in parcels of 400 KB, bare CAF actors";
    for (const double x : bare.bytes_per_second) plain.values.push_back(x / 1e6);
    out.push_back(std::move(plain));
  } else {
    here = measure_channel(c);
  }
  trip.values = here.round_trip_us;
  for (const double x : here.bytes_per_second) rate.values.push_back(x / 1e6);
  out.insert(out.begin(), {std::move(trip), std::move(rate)});
  return out;
}

}  // namespace starling::deploy
