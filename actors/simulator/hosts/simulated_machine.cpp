#include "actors/simulator/hosts/simulated_machine.hpp"

#include <utility>

#include "actors/network/host/bulk/protocol_version.hpp"
#include "actors/network/host/guests/invitation.hpp"

namespace starling::actors {

std::string simulated_disk::read_log(const piece_reader& take) const {
  take(log_);
  return {};
}

std::string simulated_disk::open(std::uint64_t kept_bytes, const std::string& /*backup_id*/) {
  if (!full) log_.resize(kept_bytes);
  return problem();
}

std::string simulated_disk::append(std::string_view lines) {
  if (lines.empty()) return {};
  if (!full) log_ += lines;
  return problem();
}

std::string simulated_disk::sync(std::string_view heads) {
  if (!full) heads_ = heads;
  return problem();
}

/// Envelope keys change every hour, so a run begins one second before that.
messages::wall_time simulated_machine::wall_clock(messages::time_point now) const {
  constexpr auto start = std::chrono::hours(500'000) - std::chrono::seconds(1);
  return messages::wall_time(
      start + site.clock_offset +
      std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch()));
}

messages::identity simulated_identity(std::uint64_t seed, std::size_t host) {
  messages::random_source random(messages::substream(seed, "host identity", host));
  const auto signing = drawn_key_seed<messages::signing_seed>(random);
  return {signing, drawn_key_seed<messages::agreement_seed>(random)};
}

messages::identity simulated_identity(std::uint64_t seed, std::size_t host,
                                      std::size_t generation) {
  return simulated_identity(seed, host + generation * listed_hosts_max);
}

messages::identity listed_identity(const swarm_options& options, std::size_t host) {
  constexpr std::size_t generations_max = 16;
  const auto& listed = options.hosts.list[host];
  for (std::size_t generation = 0; generation < generations_max && !listed.is_seat();
       ++generation) {
    auto keys = simulated_identity(options.seed, host, generation);
    if (messages::to_hex(keys.id().bytes()) == listed.peer) return keys;
  }
  return simulated_identity(options.seed, host);
}

std::shared_ptr<const own_identity> simulated_self(const plan& run, messages::wall_time now) {
  const auto& listed = run.options.hosts.list[run.home->here()];
  auto keys = listed_identity(run.options, run.home->here());
  messages::registration_terms terms;
  terms.roles = roles_of(listed);
  if (listed.is_seat())
    terms.capabilities =
        capabilities_of(invite(simulated_identity(run.options.seed, 0),
                               {run.options.name, listed.name, keys.id()}, INT64_MAX));
  terms.capabilities.emplace_back("xchacha20-poly1305");
  terms.capabilities.emplace_back(protocol_v2_capability);
  terms.joined = now;
  terms.swarm = run.options.name;
  auto registration = messages::make_registration(keys, std::move(terms));
  return std::make_shared<const own_identity>(
      own_identity{std::move(keys), std::move(registration)});
}

}  // namespace starling::actors
