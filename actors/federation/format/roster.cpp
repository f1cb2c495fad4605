#include "actors/federation/format/roster.hpp"

#include <algorithm>
#include <utility>

#include "actors/jobs/format/job_error.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

namespace {

constexpr std::size_t unmerged_rosters_max = 32;

bool supersedes(const roster_entry& one, const roster_entry& other) {
  if (one.peer == other.peer) return one.role == "removed" || other.role != "removed";
  return std::tie(one.changed, one.peer) > std::tie(other.changed, other.peer);
}

/// Its signature has been checked before.
roster roster_in(const json& document) {
  const auto statement = json::parse(document.at("statement").get<std::string>());
  return {statement.at("version"),
          statement.at("members"),
          document,
          {},
          statement.value("projects", json::object())};
}

}  // namespace

std::string rejection_by(const std::function<void()>& work) {
  const auto text = [](const std::exception& error) {
    return messages::printable(error.what()).substr(0, 1000);
  };
  try {
    work();
    return {};
  } catch (const std::invalid_argument& error) {
    return text(error);
  } catch (const job_error& error) {
    return text(error);
  } catch (const json::exception& error) {
    return text(error);
  }
}

void require_name(const std::string& name) {
  require(!name.empty() && name.size() <= 32 && name.front() != '-' &&
              name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos,
          "'" + messages::printable(name.substr(0, 64)) +
              "' is not a name (accepted: 1 to 32 of a-z, 0-9, - and _)");
}

roster roster::read(const json& document, const std::string& authority) {
  const auto statement = verified_json("roster 1", document);
  require(statement.at("signer") == authority,
          "the federation's authority has not signed this roster");
  auto found = roster_in(document);
  require(found.projects.size() <= projects_max, "a federation has at most 256 projects");
  for (const auto& [name, one] : found.projects) {
    require_name(name);
    one.require_valid();
  }
  for (const auto& member : found.members) require_name(member.first);
  return found;
}

bool roster::covers(const roster& other) const {
  for (const auto& [name, one] : other.projects) {
    if (!projects.contains(name) || projects.at(name).merged_with(one) != projects.at(name))
      return false;
  }
  return std::ranges::all_of(other.members, [this](const auto& one) {
    return members.contains(one.first) && supersedes(members.at(one.first), one.second);
  });
}

bool roster::absorb(const roster& other, const messages::identity* authority) {
  // Two documents of one version give way to a third, so that all members end with the same.
  const bool must_outbid =
      authority != nullptr && other.version == version && other.document != document;
  if (covers(other) && other.version <= version && !must_outbid) return false;
  auto all = documents();
  all.push_back(other.document);
  const auto newest = other.version > version ? other : roster_in(document);
  std::erase_if(all, [&](const json& one) { return newest.covers(roster_in(one)); });
  require(all.size() <= unmerged_rosters_max,
          "more than 32 rosters contradict each other; the authority must sign a new one");
  for (const auto& [name, entry] : other.members) {
    if (!members.contains(name) || !supersedes(members.at(name), entry)) members[name] = entry;
  }
  for (const auto& [name, one] : other.projects) projects[name] = projects[name].merged_with(one);
  version = newest.version;
  document = newest.document;
  unmerged = std::move(all);
  if (authority != nullptr && (must_outbid || !unmerged.empty())) sign(*authority);
  return true;
}

std::vector<json> roster::documents() const {
  auto all = unmerged;
  if (!document.is_null()) all.push_back(document);
  return all;
}

bool roster::has(const std::string& name, const std::string& peer, std::string_view role) const {
  const auto found = members.find(name);
  return found != members.end() && found->second.peer == peer && found->second.role == role;
}

bool roster::has_had(const std::string& name, const std::string& peer) const {
  const auto found = members.find(name);
  return found != members.end() &&
         (found->second.peer == peer || std::ranges::count(found->second.former, peer) > 0);
}

bool roster::shares_run(const std::string& researcher, const std::string& project_name,
                        const std::string& owner) const {
  if (project_name.empty()) return researcher == owner;
  return projects.contains(project_name) && projects.at(project_name).has(researcher);
}

const project& roster::require_project(const std::string& name,
                                       const std::string& researcher) const {
  require(projects.contains(name),
          "no project is named " + name + "; see `starling federation project list`");
  require(projects.at(name).has(researcher),
          researcher + " is not a member of the project " + name);
  return projects.at(name);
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
  auto before = std::exchange(members[name], entry);
  if (!before.peer.empty()) before.former.push_back(before.peer);
  members[name].former = std::move(before.former);
}

void roster::remove(const std::string& name, std::int64_t now) {
  require(members.contains(name), "no member is named '" + messages::printable(name) + "'");
  members[name].role = "removed";
  members[name].changed = std::max(now, members[name].changed + 1);
}

void roster::sign(const messages::identity& authority) {
  unmerged.clear();
  document = signed_json("roster 1",
                         {{"version", ++version}, {"members", members}, {"projects", projects}},
                         authority);
}

}  // namespace starling::actors::federation
