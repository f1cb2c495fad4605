#include "actors/network/membership/host_lists.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "messages/assertion.hpp"
#include "messages/codec/decode.hpp"
#include "messages/text/base64.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view host_lists_heading = "starling-hosts ";
constexpr std::uint64_t host_lists_version = 1;
constexpr std::string_view host_lists_tag = "starling/host lists/1";
constexpr std::string_view host_list_hash_tag = "starling/host list/1";
constexpr std::size_t host_lists_line_bytes = 76;
constexpr std::size_t listed_name_bytes_max = 64;
constexpr std::size_t listed_seat_bytes_max = 1000;

struct stored_host {
  listed_host host;

  static constexpr auto name = "stored_host";
  static constexpr auto fields(auto& self) {
    auto& host = self.host;
    return std::tie(host.name, host.peer, host.nodes, host.role, host.gateway);
  }
};

struct stored_host_list {
  std::uint64_t number = 0;
  std::vector<stored_host> hosts{};
  bool forced = false;

  static constexpr auto name = "stored_host_list";
  static constexpr auto fields(auto& self) {
    return std::tie(self.number, self.hosts, self.forced);
  }
};

struct stored_host_lists {
  std::string swarm;
  messages::verification_key organiser;
  std::vector<stored_host_list> all{};

  static constexpr auto name = "stored_host_lists";
  static constexpr auto fields(auto& self) {
    return std::tie(self.swarm, self.organiser, self.all);
  }
};

stored_host_list stored_form(const host_list& list) {
  stored_host_list stored{.number = list.number, .forced = list.forced};
  for (const auto& host : list.hosts) stored.hosts.push_back({host});
  return stored;
}

template <class T>
std::string tagged_encoding(std::string_view tag, const T& message) {
  const auto bytes = messages::encode(message).value();
  return std::string(tag).append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
}

messages::failure<std::string> host_lists_failure(std::string why) {
  return {std::move(why)};
}

/// Returns the bytes after the heading. Editors and mail may change line ends and add white space.
messages::result<std::string, std::string> host_lists_payload(std::string_view content) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  constexpr std::string_view space = " \t\r\n";
  if (content.size() > host_lists_bytes_max) {
    return host_lists_failure("it is larger than " + std::to_string(host_lists_bytes_max >> 20U) +
                              " MiB");
  }
  if (content.starts_with("\xff\xfe") || content.starts_with("\xfe\xff")) {
    return host_lists_failure("it was saved as UTF-16; copy the file unchanged");
  }
  if (content.starts_with(byte_order_mark)) content.remove_prefix(byte_order_mark.size());
  content.remove_prefix(std::min(content.find_first_not_of(space), content.size()));
  if (content.empty()) return host_lists_failure("it is empty");
  if (!content.starts_with(host_lists_heading)) {
    return host_lists_failure("it is not a list of hosts: it does not begin with `starling-hosts`");
  }
  content.remove_prefix(host_lists_heading.size());
  std::uint64_t version = 0;
  const auto [end, error] =
      std::from_chars(content.data(), content.data() + content.size(), version);
  if (error != std::errc()) return host_lists_failure("its first line has no format version");
  if (version != host_lists_version) {
    return host_lists_failure("it has format version " + std::to_string(version) +
                              ", and this release reads version 1");
  }
  std::string digits(end, content.data() + content.size());
  std::erase_if(digits, [space](char c) { return space.find(c) != space.npos; });
  auto payload = messages::decode_base64(digits);
  if (!payload || payload->size() <= messages::signature::size) {
    return host_lists_failure("it is incomplete or damaged; copy it again");
  }
  return *std::move(payload);
}

messages::result<stored_host_lists, std::string> verified_host_lists(std::string_view content) {
  const auto payload = host_lists_payload(content);
  if (!payload) return host_lists_failure(payload.error());
  const auto body = std::string_view(*payload).substr(messages::signature::size);
  auto stored = messages::decode<stored_host_lists>(messages::text_bytes(body),
                                                    {.elements_max = host_lists_max});
  if (!stored) {
    return host_lists_failure("it is incomplete or damaged, or has more than " +
                              std::to_string(host_lists_max) + " lists; copy it again");
  }
  const auto signature =
      messages::signature::from(messages::text_bytes(*payload).first(messages::signature::size));
  const auto statement = std::string(host_lists_tag).append(body);
  if (!messages::verify(stored->organiser, messages::text_bytes(statement), *signature)) {
    return host_lists_failure("it was altered: its signature does not match its contents");
  }
  return *std::move(stored);
}

std::string why_invalid_listed_host(const listed_host& host) {
  if (host.name.empty() ||
      std::max(host.name.size(), host.gateway.size()) > listed_name_bytes_max) {
    return "a name must have 1 to " + std::to_string(listed_name_bytes_max) + " bytes";
  }
  if (host.is_seat()) {
    if (host.peer.size() > listed_seat_bytes_max) return "it names too many inviters";
  } else if (const auto id = messages::octets_from_hex<messages::peer_id>(host.peer);
             !id || messages::to_hex(id->bytes()) != host.peer) {
    return "its peer id is not 64 lowercase hexadecimal digits";
  }
  if (host.role > static_cast<std::uint8_t>(host_role::observer)) return "its role is unknown";
  return {};
}

std::string why_invalid_host_list(const host_list& list) {
  if (list.hosts.empty() || list.hosts.size() > listed_hosts_max) {
    return "it must have 1 to " + std::to_string(listed_hosts_max) + " hosts";
  }
  if (list.number == 1 && list.forced) return "the first list cannot be forced";
  std::set<std::string_view> names;
  std::set<std::string_view> peers;
  for (const auto& host : list.hosts) {
    auto why = why_invalid_listed_host(host);
    if (!names.insert(host.name).second) why = "its name comes twice";
    if (!host.is_seat() && !peers.insert(host.peer).second) why = "its peer id comes twice";
    if (!why.empty()) return "host '" + messages::printable(host.name) + "': " + why;
  }
  return {};
}

messages::result<host_lists, std::string> checked_host_lists(stored_host_lists stored) {
  if (stored.all.empty()) return host_lists_failure("it has no list");
  host_lists lists{.organiser = messages::to_hex(stored.organiser.bytes()), .all = {}};
  for (auto& one : stored.all) {
    auto place = "list " + std::to_string(lists.all.size() + 1);
    if (one.number != lists.all.size() + 1) {
      return host_lists_failure(place + " has the number " + std::to_string(one.number));
    }
    host_list list{.number = one.number, .hosts = {}, .forced = one.forced};
    for (auto& entry : one.hosts) list.hosts.push_back(std::move(entry.host));
    if (const auto why = why_invalid_host_list(list); !why.empty()) {
      return host_lists_failure(place.append(": ").append(why));
    }
    lists.all.push_back(std::move(list));
  }
  return lists;
}

}  // namespace

const host_list& host_lists::latest() const {
  STARLING_ASSERT(!all.empty(), "signed host lists are never empty");
  return all.back();
}

std::vector<listed_host> listed_hosts(const std::vector<host_options>& hosts) {
  std::vector<listed_host> listed;
  for (const auto& host : hosts) {
    const auto id = messages::octets_from_hex<messages::peer_id>(host.peer);
    listed.push_back({.name = host.name,
                      .peer = id ? messages::to_hex(id->bytes()) : host.peer,
                      .nodes = host.nodes,
                      .role = static_cast<std::uint8_t>(host.role),
                      .gateway = host.gateway});
  }
  return listed;
}

std::string hash_of(const host_list& list) {
  messages::content_hash hash;
  hash.add(messages::text_bytes(tagged_encoding(host_list_hash_tag, stored_form(list))));
  return hash.hex();
}

bool extends(const host_lists& newer, const host_lists& older) {
  return newer.organiser == older.organiser && older.all.size() <= newer.all.size() &&
         std::equal(older.all.begin(), older.all.end(), newer.all.begin());
}

bool removes_host(const std::vector<listed_host>& after, const std::vector<listed_host>& before) {
  return std::ranges::any_of(before, [&after](const listed_host& earlier) {
    const auto later = std::ranges::find(after, earlier.name, &listed_host::name);
    return !earlier.is_seat() && (later == after.end() || later->peer != earlier.peer);
  });
}

std::string sign_host_lists(const std::vector<host_list>& all, const std::string& swarm,
                            const messages::signing_pair& organiser) {
  stored_host_lists stored{.swarm = swarm, .organiser = organiser.public_key()};
  for (const auto& list : all) stored.all.push_back(stored_form(list));
  const auto statement = tagged_encoding(host_lists_tag, stored);
  const auto signature = organiser.sign(messages::text_bytes(statement));
  std::string payload(reinterpret_cast<const char*>(signature.value.data()), signature.size);
  payload.append(statement, host_lists_tag.size());
  const auto digits = messages::encode_base64(messages::text_bytes(payload));
  auto content = std::string(host_lists_heading) + std::to_string(host_lists_version) + '\n';
  for (std::size_t at = 0; at < digits.size(); at += host_lists_line_bytes) {
    content.append(digits, at, host_lists_line_bytes).push_back('\n');
  }
  return content;
}

messages::result<host_lists, std::string> read_host_lists(std::string_view content,
                                                          const std::string& swarm) {
  auto stored = verified_host_lists(content);
  if (!stored) return host_lists_failure(stored.error());
  if (stored->swarm != swarm) {
    return host_lists_failure("it was signed for the swarm '" + messages::printable(stored->swarm) +
                              "', not for '" + messages::printable(swarm) + "'");
  }
  return checked_host_lists(*std::move(stored));
}

messages::result<host_lists, std::string> read_host_lists_of_any_swarm(std::string_view content) {
  auto stored = verified_host_lists(content);
  if (!stored) return host_lists_failure(stored.error());
  return checked_host_lists(*std::move(stored));
}

}  // namespace starling::actors
