#include "deploy/server/federation/plan/roster.hpp"

#include <algorithm>

#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

void require_name(const std::string& name) {
  require(!name.empty() && name.size() <= 32 && name.front() != '-' &&
              name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos,
          "'" + messages::printable(name.substr(0, 64)) +
              "' is not a name (accepted: 1 to 32 of a-z, 0-9, - and _)");
}

roster roster::read(const json& document, const std::string& authority) {
  const auto statement = actors::verified_json("roster 1", document);
  require(statement.at("signer") == authority,
          "the federation's authority has not signed this roster");
  roster found{statement.at("version"), statement.at("members"), document};
  for (const auto& member : found.members) require_name(member.first);
  return found;
}

bool roster::has(const std::string& name, const std::string& peer, std::string_view role) const {
  const auto found = members.find(name);
  return found != members.end() && found->second.peer == peer && found->second.role == role;
}

std::string roster::name_of(const std::string& peer, std::string_view role) const {
  for (const auto& [name, entry] : members) {
    if (entry.peer == peer && entry.role == role) return name;
  }
  return {};
}

void roster::admit(const std::string& name, const roster_entry& entry, std::int64_t invited) {
  require_name(name);
  require(entry.role == "site" || entry.role == "researcher", "a member is a site or a researcher");
  require(messages::is_lowercase_hex(entry.peer, 64),
          "a peer id has 64 lowercase hexadecimal digits");
  if (has(name, entry.peer, entry.role)) return;
  const auto known = members.find(name);
  require(known == members.end() ||
              (known->second.role == "removed" && known->second.changed < invited),
          "the invitation for " + name +
              " has been used; to join again, have the member removed and ask for a new one");
  require(
      std::ranges::none_of(members, [&](const auto& one) { return one.second.peer == entry.peer; }),
      "this key has been a member's; join with a new folder");
  require(members.size() < members_max, "a federation has at most 2,000 members");
  members[name] = entry;
}

void roster::remove(const std::string& name, std::int64_t now) {
  require(members.contains(name), "no member is named '" + messages::printable(name) + "'");
  members[name].role = "removed";
  members[name].changed = now;
}

void roster::sign(const messages::identity& authority) {
  document =
      actors::signed_json("roster 1", {{"version", ++version}, {"members", members}}, authority);
}

}  // namespace starling::deploy::federation
