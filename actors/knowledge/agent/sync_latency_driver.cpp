#include "actors/knowledge/agent/sync_latency_driver.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "actors/knowledge/agent/agent_driver.hpp"

namespace starling::knowledge {

namespace {

/// The median and the 99th percentile.
std::pair<double, double> time_writes(const agent& writer, const agent& reader,
                                      std::size_t writes) {
  using clock = std::chrono::steady_clock;
  std::mutex mutex;
  std::condition_variable reported;
  std::optional<clock::time_point> arrival;
  const auto node = "latency/" + messages::to_hex(reader.id().bytes().first(4));
  const auto watch = reader.graph(node).watch([&](const std::vector<field_entry>& /*changes*/) {
    const std::scoped_lock lock(mutex);
    arrival = clock::now();
    reported.notify_one();
  });
  std::vector<double> times;
  for (std::size_t i = 0; i < writes; ++i) {
    const auto start = clock::now();
    writer.graph(node).put(std::to_string(i), i);
    std::unique_lock lock(mutex);
    if (!reported.wait_for(lock, std::chrono::seconds(60), [&] { return arrival.has_value(); }))
      throw std::runtime_error("a write has not arrived within a minute");
    times.push_back(std::chrono::duration<double, std::milli>(arrival.value() - start).count());
    arrival.reset();
  }
  std::ranges::sort(times);
  return {times[writes / 2], times[writes * 99 / 100]};
}

}  // namespace

sync_latency measure_sync_latency(agent_transport transport, std::size_t writes,
                                  const std::filesystem::path& folder) {
  if (writes == 0) throw std::runtime_error("at least one write is needed");
  const auto options = [&](const char* name, std::string ticket) {
    const auto* kind = transport == agent_transport::websocket ? "websocket" : "shm";
    return agent_options{.ticket = std::move(ticket),
                         .folder = folder / kind / name,
                         .sync_interval = {},
                         .transport = transport};
  };
  auto coordinator = agent::coordinator(options("coordinator", ""));
  const auto url = coordinator.listen("127.0.0.1:0");
  auto writer = agent::join(url, options("writer", coordinator.invite()));
  if (!writer.sync()) throw std::runtime_error("an agent cannot join: " + writer.stats().problem);
  const auto one_link = time_writes(writer, coordinator, writes);
  auto reader = agent::join(url, options("reader", coordinator.invite()));
  if (!reader.sync()) throw std::runtime_error("an agent cannot join: " + reader.stats().problem);
  const auto two_links = time_writes(writer, reader, writes);
  return {one_link.first, one_link.second, two_links.first, two_links.second};
}

}  // namespace starling::knowledge
