#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/membership/host_lists.hpp"
#include "deploy/fleet/fleet_file.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

struct provision_wishes {
  std::filesystem::path output;      ///< A folder: in it one for each host, and the authority.
  bool tls = false;                  ///< Certificates also where hosts do not need them.
  bool renew = false;                ///< New certificates in place of those that still hold.
  bool replace_keys = false;         ///< New keys in place of those that are there.
  bool archive = false;              ///< Each folder as a .tar.gz, too.
  std::chrono::days valid_for{365};  ///< Of certificates.
  std::chrono::sys_seconds now{};    ///< By the clock on the wall.
  bool fleet = false;                ///< Also a fleet file that names what was made.
  /// Certificate requests. No key is created for their hosts, in this call or a later one.
  std::vector<std::filesystem::path> requests{};
  std::function<void(const std::string&)> on_remark{};  ///< Warnings, and where files were kept.
  bool danger_force_removal = false;  ///< Marks the new list of hosts as `forced`.
  std::function<void(const actors::host_list&)> on_new_list{};  ///< Once all is written.
};

/// What a host has been given.
struct provisioned_host {
  std::string name;
  std::filesystem::path folder;
  std::optional<std::chrono::sys_seconds> until{};  ///< Its certificate's end.
  bool first = false;                               ///< Its folder was not there before.
  bool lacks_key = false;              ///< Its peer id was given, and its key is elsewhere.
  std::vector<std::string> changed{};  ///< Files that it needs anew.
  std::string peer{};
  std::string fingerprint{};  ///< Of its request; empty if it has sent none.
};

/// Why nothing, or not all, was written.
struct provision_fault {
  bool in_file = false;  ///< The swarm file or a request is wrong: nothing was written.
  std::string why;
};

/// Writes for each host of the swarm what it lacks: its key, a certificate that holds, the swarm
/// file with all peer ids, the signed host lists, its start script. What is there and will do stays
/// as it is, so that a second call changes nothing. The keys of the authority and of the organiser
/// go into no host's folder.
///
/// `f.hosts` are those of hosts.list, in any order.
messages::result<std::vector<provisioned_host>, provision_fault> provision(
    fleet f, const provision_wishes& wishes);

}  // namespace starling::deploy
