#include "deploy/fleet/provision/site_requests_driver.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "deploy/config/suggestions/nearest.hpp"
#include "deploy/library/state/key_file_driver.hpp"

namespace starling::deploy {

namespace {

bool provisioned_file_exists(const std::filesystem::path& file) {
  std::error_code unknown;
  return std::filesystem::exists(file, unknown);
}

messages::result<site_request, std::string> read_request_file(const std::filesystem::path& file) {
  const auto wrong = [&file](const std::string& why) {
    return messages::failure{file.string() + ": " + why};
  };
  std::error_code unknown;
  const auto size = std::filesystem::file_size(file, unknown);
  if (!unknown && size > messages::request_bytes_max) {
    return wrong(messages::request_too_large(size));
  }
  const auto text = actors::read_bounded(file, messages::request_bytes_max);
  if (!text) return wrong("cannot be read: " + text.error());
  auto request = messages::read_certificate_request(*text);
  if (!request) return wrong(request.error());
  return site_request{file, *std::move(request)};
}

std::string why_host_takes_no_request(const std::string& name,
                                      const std::vector<host_options>& hosts) {
  constexpr std::size_t listed_max = 20;
  const auto host = std::ranges::find(hosts, name, &host_options::name);
  if (host != hosts.end() && !host->is_seat()) return {};
  std::vector<std::string> names;
  std::string accepted;
  for (const auto& one : hosts) {
    if (one.is_seat()) continue;
    names.push_back(one.name);
    if (names.size() <= listed_max) accepted.append(accepted.empty() ? "" : ", ").append(one.name);
  }
  if (names.size() > listed_max) accepted += ", …";
  const std::string what = host == hosts.end()
                               ? "which is not in hosts.list" + did_you_mean(name, names)
                               : "which is a guest slot and needs a ticket from `starling invite`";
  return "is for the host '" + name + "', " + what + " (accepted: " + accepted + ')';
}

/// Adds the request that an earlier call has stored for `host`, unless it was given again.
std::string add_stored_request(const host_options& host, const std::filesystem::path& output,
                               site_requests& requests) {
  const auto file = output / host.name / stored_request_name;
  if (host.is_seat() || !provisioned_file_exists(file)) return {};
  const auto stored = read_request_file(file);
  if (!stored) return stored.error();
  if (stored->content.name != host.name) {
    return file.string() + ": is for the host '" + stored->content.name + "', not for '" +
           host.name + "'; delete it, and pass a request with the new name";
  }
  const auto& used = requests.emplace(host.name, *stored).first->second;
  if (used.content.fingerprint == stored->content.fingerprint) return {};
  return used.file.string() + ": has other keys than the request that was accepted for " +
         host.name + " before; if that site has replaced its keys, delete " + file.string();
}

std::string why_request_conflicts(const site_request& request, const host_options& host,
                                  const std::filesystem::path& output) {
  const auto listed = messages::octets_from_hex<messages::peer_id>(host.peer);
  if (listed && *listed != request.content.peer) {
    return request.file.string() + ": has the peer id " +
           messages::to_hex(request.content.peer.bytes()) + ", but hosts.list gives " + host.name +
           " the peer id " + host.peer + " (accepted: the same peer id, or none in the swarm file)";
  }
  for (const char* name : {"node.key", "node.key.pub", "tls.key.pem"}) {
    const auto file = output / host.name / name;
    if (!provisioned_file_exists(file)) continue;
    return request.file.string() + ": " + host.name + " already has keys on this machine (" +
           file.string() + "); move " + (output / host.name).string() +
           " away, and make sure that the site has created new keys in an empty folder";
  }
  return {};
}

/// The public keys of a host, as far as they are known here; empty otherwise.
struct known_host_keys {
  std::string peer;
  std::string tls;
};

known_host_keys keys_without_request(const host_options& host,
                                     const std::filesystem::path& output) {
  known_host_keys known;
  const auto directory = output / host.name;
  if (const auto listed = messages::octets_from_hex<messages::peer_id>(host.peer)) {
    known.peer = messages::to_hex(listed->bytes());
  } else if (const auto seeds = read_key_file(directory / "node.key")) {
    known.peer =
        messages::to_hex(messages::identity(seeds->signing, seeds->agreement).id().bytes());
  }
  if (const auto key =
          actors::read_bounded(directory / "tls.key.pem", messages::request_bytes_max)) {
    if (const auto shown = messages::tls_public_key_of(*key)) known.tls = *shown;
  }
  return known;
}

std::string why_key_is_shared(const site_requests& requests, const std::vector<host_options>& hosts,
                              const std::filesystem::path& output) {
  std::map<std::string, std::string> owners;  // by peer id, and by public TLS key
  for (const auto& host : hosts) {
    if (host.is_seat() || requests.contains(host.name)) continue;
    const auto known = keys_without_request(host, output);
    owners.emplace(known.peer, host.name);
    owners.emplace(known.tls, host.name);
  }
  for (const auto& [name, request] : requests) {
    for (const auto& [kind, key] :
         {std::pair{"host", messages::to_hex(request.content.peer.bytes())},
          std::pair{"TLS", request.content.tls_public_key}}) {
      const auto [owner, is_new] = owners.emplace(key, name);
      if (is_new) continue;
      return request.file.string() + ": " + name + " has the same " + kind + " key as " +
             owner->second + "; each host needs its own keys, created in its own folder";
    }
  }
  return {};
}

}  // namespace

messages::result<site_requests, std::string> read_site_requests(
    const std::vector<host_options>& hosts, const provision_wishes& options) {
  const auto& output = options.output;
  site_requests requests;
  for (const auto& file : options.requests) {
    const auto request = read_request_file(file);
    if (!request) return messages::failure{request.error()};
    const auto& name = request->content.name;
    if (const auto why = why_host_takes_no_request(name, hosts); !why.empty()) {
      return messages::failure{file.string() + ": " + why};
    }
    const auto [first, is_new] = requests.emplace(name, *request);
    if (is_new) continue;
    return messages::failure{file.string() + ": is a second request for " + name + ", after " +
                             first->second.file.string() + " (accepted: one request per host)"};
  }
  for (const auto& host : hosts) {
    auto why = add_stored_request(host, output, requests);
    const auto found = requests.find(host.name);
    if (why.empty() && found != requests.end()) {
      why = why_request_conflicts(found->second, host, output);
    }
    if (!why.empty()) return messages::failure{std::move(why)};
  }
  if (requests.empty()) return requests;
  if (options.fleet) {
    return messages::failure{requests.begin()->second.file.string() +
                             ": a request needs a swarm file, not a fleet file, because `starling "
                             "up` sends each host its private keys"};
  }
  if (auto why = why_key_is_shared(requests, hosts, output); !why.empty()) {
    return messages::failure{std::move(why)};
  }
  return requests;
}

}  // namespace starling::deploy
