#include "deploy/fleet/provision/organiser_driver.hpp"

#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/audit/manifest/directory_driver.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/provision/host_files.hpp"
#include "deploy/library/state/key_file_driver.hpp"

namespace starling::deploy {

namespace {

using earlier_host_lists = messages::result<std::vector<actors::host_list>, std::string>;

constexpr const char* begin_anew_hint = ", or --force begins anew with new keys for all hosts";

bool organiser_file_exists(const std::filesystem::path& file) {
  std::error_code unknown;
  return std::filesystem::exists(file, unknown);
}

/// The files with this name in the folders of the hosts.
std::vector<std::filesystem::path> copies_of_hosts(const fleet& f,
                                                   const std::filesystem::path& output,
                                                   const char* name) {
  std::vector<std::filesystem::path> copies;
  for (const auto& host : f.swarm.hosts.list) {
    auto copy = output / host.name / name;
    if (organiser_file_exists(copy)) copies.push_back(std::move(copy));
  }
  return copies;
}

/// Releases before 0.5 signed no list, so the hosts that they provisioned become list 1. The
/// output's swarm file does not tell which those were if it is the input, which may be edited.
std::vector<actors::host_list> unsigned_host_lists(const fleet& f,
                                                   const std::filesystem::path& output,
                                                   const messages::signing_pair& organiser) {
  auto files = copies_of_hosts(f, output, "swarm.yaml");
  std::error_code missing;
  if (!std::filesystem::equivalent(output / "swarm.yaml", f.swarm_path, missing)) {
    files.insert(files.begin(), output / "swarm.yaml");
  }
  for (const auto& file : files) {
    const auto text = actors::read_bounded(file, document_bytes_max);
    if (!text) continue;
    const auto earlier =
        read_swarm_text(*text, file.string(), absolute(f.swarm_path).parent_path());
    if (!earlier) continue;
    const actors::host_list first{1, actors::listed_hosts(earlier->options.hosts.list), false};
    const auto content = actors::sign_host_lists({first}, f.swarm.name, organiser);
    if (actors::read_host_lists(content, f.swarm.name)) return {first};
  }
  return {};
}

/// A swarm that is renamed keeps its lists, so that no number is ever used twice.
earlier_host_lists read_earlier_host_lists(const fleet& f, const std::filesystem::path& output,
                                           const messages::signing_pair& organiser) {
  const auto file = output / actors::host_lists_file;
  const auto key = output / organiser_key_name;
  if (!organiser_file_exists(file)) {
    const auto copies = copies_of_hosts(f, output, actors::host_lists_file);
    if (copies.empty()) return unsigned_host_lists(f, output, organiser);
    return messages::failure{file.string() + " is missing; put back its latest copy, such as " +
                             copies.front().string() + begin_anew_hint};
  }
  if (!organiser_file_exists(key)) {
    return messages::failure{key.string() + " is missing: it signs " + file.string() +
                             "; put it back" + begin_anew_hint};
  }
  const auto content = actors::read_bounded(file, actors::host_lists_bytes_max);
  if (!content) return messages::failure{file.string() + ": cannot be read: " + content.error()};
  auto lists = actors::read_host_lists_of_any_swarm(*content);
  if (!lists) return messages::failure{file.string() + ": " + lists.error()};
  if (lists->organiser != messages::to_hex(organiser.public_key().bytes())) {
    return messages::failure{key.string() + " is not the key that signed " + file.string() +
                             "; put that key back" + begin_anew_hint};
  }
  return std::move(lists->all);
}

}  // namespace

messages::result<organiser_files, provision_fault> prepare_organiser_files(
    const fleet& f, const provision_wishes& wishes) {
  const auto key_file = wishes.output / organiser_key_name;
  const bool keeps_key = !wishes.replace_keys && organiser_file_exists(key_file);
  auto seeds = keeps_key ? read_key_file(key_file) : fresh_seeds();
  if (!seeds) return messages::failure{provision_fault{false, seeds.error()}};
  const messages::signing_pair organiser(seeds->signing);

  std::vector<actors::host_list> all;
  if (!wishes.replace_keys) {
    auto earlier = read_earlier_host_lists(f, wishes.output, organiser);
    if (!earlier) return messages::failure{provision_fault{false, earlier.error()}};
    all = *std::move(earlier);
  }
  const auto hosts = actors::listed_hosts(f.swarm.hosts.list);
  // The removal may be in a list that waits in vain for its majority.
  bool is_removal = false;
  for (const auto& list : all)
    is_removal = (is_removal && !list.forced) || actors::removes_host(hosts, list.hosts);
  if (wishes.danger_force_removal && !is_removal) {
    return messages::failure{provision_fault{
        true,
        "--danger-force-removal: this call removes no host, gives none a new key, and follows no "
        "list that does"}};
  }
  const bool changed = all.empty() || all.back().hosts != hosts || wishes.danger_force_removal;
  if (changed) all.push_back({all.size() + 1, hosts, wishes.danger_force_removal});

  organiser_files made{.content = actors::sign_host_lists(all, f.swarm.name, organiser)};
  if (const auto readable = actors::read_host_lists(made.content, f.swarm.name); !readable) {
    return messages::failure{
        provision_fault{true, f.swarm_path.string() + ": hosts.list: hosts would reject " +
                                  actors::host_lists_file + ": " + readable.error()}};
  }
  if (changed || !organiser_file_exists(wishes.output / actors::host_lists_file)) {
    made.new_list = all.back();
  }
  if (!keeps_key) made.new_key = *std::move(seeds);
  return made;
}

}  // namespace starling::deploy
