#include "actors/program/site/approval_review_driver.hpp"

#include <algorithm>
#include <system_error>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/program/part/install_checks.hpp"
#include "actors/program/site/site_folder_driver.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {

namespace {

const host_options& approving_host(const swarm_options& swarm, const messages::identity& self) {
  const auto& hosts = swarm.hosts.list;
  const auto own = std::ranges::find_if(hosts, [&self](const host_options& host) {
    return messages::octets_from_hex<messages::peer_id>(host.peer) == self.id();
  });
  if (own == hosts.end()) {
    throw invalid_swarm("hosts.list",
                        "no host has the peer id of this key; a run in one process "
                        "needs no approval");
  }
  if (own->nodes == 0) {
    throw invalid_swarm("hosts.list", own->name + " has no node, so it has nothing to approve");
  }
  return *own;
}

/// Applies the rules of the policy that need no table. Throws: install_error, program_error.
std::string permitted_disclosure(const std::string& site, std::string_view bytes,
                                 const site_policy& policy, const swarm_options& swarm) {
  const auto file = read_program(bytes);
  slot_bindings bindings;
  for (const auto& each : read_passport(file).bindings) bindings.emplace(each.slot, each);
  auto places = places_of(file);
  std::erase_if(places, [&](const auto& place) { return place != all_sites && place != site; });
  part_state state;
  state.policy = policy;
  state.directory.peers.sites.resize(swarm.nodes);
  state.parts = derive_parts(file, places);
  std::string text;
  for (const auto& part : state.parts) {
    check_permissions(state, bindings, part);
    text += to_text(part.leaves);
  }
  check_amounts(state);
  return text;
}

}  // namespace

std::string read_program_bytes(const std::filesystem::path& path, const char* key) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (error) throw invalid_swarm(key, path.string() + ": " + error.message());
  if (size == 0 || size > file_bytes_max) {
    throw invalid_swarm(key, path.string() + (size == 0 ? " is empty" : " exceeds 64 MiB"));
  }
  auto bytes = optimizers::read_whole(path);
  if (!bytes) throw invalid_swarm(key, bytes.error());
  return *std::move(bytes);
}

std::string approve_in_swarm(const approval_request& request, const site_policy& policy,
                             const swarm_options& swarm, const messages::identity& self) {
  const auto& host = approving_host(swarm, self);
  const auto bytes = read_program_bytes(request.file, "");
  const approval terms{.program = digest_of_program(bytes),
                       .swarm = digest_of_swarm(swarm),
                       .runs = request.runs,
                       .policy = request.policy_text};
  const auto hash = messages::to_hex(terms.program.bytes());
  if (request.runs > 0 && !swarm.program.hash.empty() && swarm.program.hash != hash) {
    throw invalid_swarm("program.hash", request.file.string() + " has the hash " + hash);
  }
  std::string text;
  try {
    if (request.runs > 0) text = permitted_disclosure(host.name, bytes, policy, swarm);
  } catch (const install_error& error) {
    throw invalid_swarm("", "not approved: " + error.message + ". --policy sets the site's policy");
  } catch (const program_error& error) {
    throw invalid_swarm("", request.file.string() + ": " + error.what());
  }
  const auto folder = approval_folder::of(swarm.program, request.key_file);
  if (const auto problem = folder.approve(terms, self); !problem.empty()) {
    throw invalid_swarm("", problem);
  }
  if (request.runs == 0) return host.name + " has withdrawn its approval of " + hash + '\n';
  std::string hosts;
  for (const auto& one : swarm.hosts.list) hosts.append(hosts.empty() ? "" : ", ") += one.name;
  return messages::printable_lines(
      host.name + " approves " + std::to_string(request.runs) +
      (request.runs == 1 ? " run of " : " runs of ") + hash + '\n' + text + "  swarm   " +
      swarm.name + ", with " + hosts + "\n  sums    " +
      (swarm.secure_aggregation.enabled ? "masked" : "not masked") +
      (swarm.program.noise > 0 ? ", with noise" : ", without noise") + "\n  policy  " +
      (request.policy_text.empty() ? "the default" : "as given") + ", smallest cell " +
      std::to_string(policy.smallest_cell) + "\n  stored  " + folder.path().string() + '\n');
}

}  // namespace starling::programs
