#include "actors/simulator/hosts/simulated_envelopes.hpp"

#include <chrono>
#include <stdexcept>
#include <string>

#include "actors/network/host/settings/host_settings.hpp"

namespace starling::actors {

namespace {

template <class Seed>
Seed drawn_key_seed(messages::random_source& random) {
  Seed seed;
  for (auto& byte : seed.mutate()) byte = static_cast<std::byte>(random());
  return seed;
}

/// Envelope keys change every hour, so a run begins one second before that.
messages::wall_time simulated_wall_time(messages::time_point now) {
  constexpr auto start = std::chrono::hours(500'000) - std::chrono::seconds(1);
  return messages::wall_time(
      start + std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch()));
}

}  // namespace

messages::identity simulated_identity(std::uint64_t seed, std::size_t host) {
  messages::random_source random(messages::substream(seed, "host identity", host));
  const auto signing = drawn_key_seed<messages::signing_seed>(random);
  return {signing, drawn_key_seed<messages::agreement_seed>(random)};
}

simulated_envelopes::simulated_envelopes(const swarm_options& options)
    : swarm_(options.name),
      seed_(options.seed),
      hosts_(options.hosts.list),
      random_(messages::substream(options.seed, "connection keys")) {}

void simulated_envelopes::start(std::size_t host, messages::time_point now) {
  auto keys = simulated_identity(seed_, host);
  messages::registration_terms terms;
  terms.roles = roles_of(hosts_[host]);
  terms.capabilities = {"xchacha20-poly1305"};
  terms.joined = simulated_wall_time(now);
  terms.swarm = swarm_;
  auto registration = messages::make_registration(keys, std::move(terms));
  const auto self =
      std::make_shared<const own_identity>(own_identity{std::move(keys), std::move(registration)});
  for (std::size_t other = 0; other < hosts_.size(); ++other) {
    if (other == host) continue;
    lines_[{host, other}] = std::make_unique<sealed_line>(
        self, line_terms{hosts_[other].peer, roles_of(hosts_[other])});
  }
}

void simulated_envelopes::connect(std::size_t a, std::size_t b, messages::time_point now) {
  const messages::agreement_pair of_a(drawn_key_seed<messages::agreement_seed>(random_));
  const messages::agreement_pair of_b(drawn_key_seed<messages::agreement_seed>(random_));
  const auto time = simulated_wall_time(now);
  const auto from_a = line(a, b).greeting(hosts_[a].name, of_a, time);
  const auto from_b = line(b, a).greeting(hosts_[b].name, of_b, time);
  if (!line(a, b).meet(from_b, of_a, time) || !line(b, a).meet(from_a, of_b, time)) {
    throw std::logic_error("hosts " + hosts_[a].name + " and " + hosts_[b].name +
                           " reject each other's greeting");
  }
}

messages::shared_bytes simulated_envelopes::seal(std::size_t from, std::size_t to,
                                                 const messages::dispatch& what,
                                                 messages::time_point now) {
  auto frame = line(from, to).seal(what, simulated_wall_time(now));
  if (frame) return *std::move(frame);
  throw std::logic_error("host " + hosts_[from].name +
                         " cannot make an envelope: " + std::string(to_string(frame.error())));
}

std::optional<messages::dispatch> simulated_envelopes::open(std::size_t from, std::size_t to,
                                                            messages::shared_bytes frame,
                                                            messages::time_point now) {
  auto opened = line(to, from).open(std::move(frame), simulated_wall_time(now));
  if (!opened) return std::nullopt;
  return *std::move(opened);
}

}  // namespace starling::actors
