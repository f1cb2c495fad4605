#include "actors/knowledge/sync/measurements_driver.hpp"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <deque>
#include <stdexcept>

#include "actors/knowledge/log/shared_verifier_driver.hpp"
#include "actors/knowledge/sync/synchronizer.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"

namespace starling::knowledge {

namespace {

constexpr std::chrono::sys_seconds measured_start{std::chrono::seconds(1'800'000'000)};
constexpr std::size_t measured_intervals_max = 60;

void require_measured(const status& wrong) {
  if (wrong) throw std::runtime_error(wrong->message);
}

template <class T>
T require_measured(messages::result<T, error> made) {
  if (!made) throw std::runtime_error(made.error().message);
  return *std::move(made);
}

/// Agent 0 is the coordinator, and the others have its tickets.
replica open_measured_replica(std::size_t index, std::shared_ptr<batch_verifier> verifier) {
  static const auto coordinator = actors::identity_from(actors::entropy_from_seed(0));
  replica_options options{.identity = coordinator,
                          .incarnation = integer_max,
                          .coordinators = {coordinator->id()},
                          .verifier = std::move(verifier)};
  if (index > 0) {
    const auto ticket = actors::issue_ticket(
        *coordinator, {.role = "worker", .expires = measured_start + std::chrono::hours(1)},
        actors::entropy_from_seed(index));
    options.identity = actors::identity_from(ticket->secret);
    options.invitation = ticket->invitation;
  }
  return require_measured(replica::open(std::move(options), measured_start));
}

/// Replicas that are linked to the first. The link to agent i has the id i + 1.
struct measured_star {
  std::deque<replica> replicas;
  std::deque<synchronizer> links;
  std::size_t bytes = 0;

  /// Delivers an agent's messages, and all that they cause.
  void deliver(std::size_t sender, messages::wall_time now) {
    std::deque<std::pair<std::size_t, outgoing_message>> queue;
    const auto collect = [&](std::size_t from) {
      for (auto& message : links[from].take_messages())
        queue.emplace_back(from, std::move(message));
    };
    for (collect(sender); !queue.empty(); queue.pop_front()) {
      const auto& [from, message] = queue.front();
      bytes += message.bytes.size();
      require_measured(links[message.to - 1].receive(from + 1, message.bytes, now));
      collect(message.to - 1);
    }
  }
};

}  // namespace

merge_measurement measure_merge(const merge_case& c) {
  replica author = open_measured_replica(1, nullptr);
  for (std::size_t i = 0; i < c.entries; ++i) {
    require_measured(
        author.put("map", "key" + std::to_string(i), static_cast<double>(i) + 0.1, measured_start));
    if ((i + 1) % std::max<std::size_t>(c.batch_entries, 1) == 0) {
      require_measured(author.seal(measured_start));
    }
  }
  const auto exported = require_measured(author.export_state(measured_start));
  std::vector<double> seconds;
  while (seconds.size() < std::max<std::size_t>(c.repeats, 1)) {
    replica receiver = open_measured_replica(2, nullptr);
    const std::clock_t start = std::clock();
    const merge_counts counts = require_measured(receiver.merge(exported, measured_start));
    seconds.push_back(static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC);
    if (counts.added != c.entries) throw std::runtime_error("a merge lost entries");
  }
  std::sort(seconds.begin(), seconds.end());
  const auto entries = static_cast<double>(c.entries);
  return {entries / seconds[seconds.size() / 2], static_cast<double>(exported.size()) / entries};
}

convergence_measurement measure_convergence(const convergence_case& c) {
  measured_star star;
  for (std::size_t i = 0; i < c.agents; ++i) {
    star.links.emplace_back(
        star.replicas.emplace_back(open_measured_replica(i, shared_verifier())));
  }
  const auto start = std::chrono::steady_clock::now();
  messages::wall_time now = measured_start;
  for (std::size_t i = 0; i < c.agents; ++i) {
    require_measured(star.replicas[i].learn("state " + std::to_string(i % 100), "action",
                                            static_cast<double>(i), "", now));
    if (i == 0) continue;
    star.links[0].connect(i + 1);
    star.links[i].connect(1);
    star.deliver(i, now);
  }
  convergence_measurement out;
  while (!out.converged && out.intervals < measured_intervals_max) {
    ++out.intervals;
    now += std::chrono::seconds(1);
    for (std::size_t i = 0; i < c.agents; ++i) {
      require_measured(star.links[i].tick(now));
      star.deliver(i, now);
    }
    out.converged = true;
    for (std::size_t i = 0; i < c.agents && out.converged; ++i) {
      out.converged = star.replicas[i].statistics().visits == c.agents &&
                      star.links[i].digest() == star.links[0].digest();
    }
  }
  out.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  out.bytes = star.bytes;
  return out;
}

}  // namespace starling::knowledge
