#include "deploy/library/earlier/earlier_run_driver.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <format>
#include <set>
#include <string>
#include <string_view>
#include <system_error>

#include "actors/audit/log/log_reader.hpp"
#include "actors/audit/log/log_records.hpp"
#include "actors/audit/log/tree_heads.hpp"
#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/system/output_place_driver.hpp"

namespace starling::deploy {

namespace {

/// Empty where none can be made.
std::filesystem::path make_numbered_folder(const std::string& prefix) {
  for (std::size_t number = 1;; ++number) {
    std::filesystem::path path = prefix + std::to_string(number);
    std::error_code error;
    if (std::filesystem::create_directory(path, error)) return path;
    if (error && error != std::errc::file_exists) return {};
  }
}

std::filesystem::path make_folder_for_earlier(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  const auto here = fs::canonical(folder);
  auto copy = here == fs::current_path() ? fs::path() : make_numbered_folder(here.string() + '.');
  if (copy.empty()) copy = make_numbered_folder((here / "earlier.").string());
  if (copy.empty())
    throw fs::filesystem_error("the earlier run cannot be kept", here,
                               std::make_error_code(std::errc::io_error));
  fs::permissions(copy, fs::status(here).permissions());
  return copy;
}

messages::result<actors::manifest, std::string> manifest_in(const std::filesystem::path& folder) {
  const auto text =
      actors::read_bounded(folder / actors::manifest_file, actors::manifest_bytes_max);
  return actors::parse_manifest(text ? *text : "");
}

/// What the run has made of its result, by the names of a manifest. Other files are the user's.
std::set<std::string> result_files_in(const std::filesystem::path& folder) {
  auto names = run_file_names();
  names.merge(round_models_in(folder));
  // Each continuation has kept the rounds before it.
  for (int i = 1; std::filesystem::exists(folder / std::format("rounds.csv.{}", i)); ++i)
    names.insert(std::format("rounds.csv.{}", i));
  actors::log_reader log([](const auto&) {});
  static_cast<void>(actors::read_pieces(folder / actors::audit_log_file,
                                        [&](std::string_view piece) { log.read(piece); }));
  if (const auto result = actors::parse_result_line(log.last_record())) {
    for (const auto& entry : result->files) names.insert(entry.first);
  }
  names.erase("swarm.yaml");  // the new run may have been started with it
  return names;
}

}  // namespace

const std::set<std::string>& run_file_names() {
  static const std::set<std::string> names{"run.json",
                                           "model.safetensors",
                                           "held_out.json",
                                           "rounds.csv",
                                           "audit.jsonl",
                                           "topology.json",
                                           "objective.json",
                                           "results.json",
                                           "report.html",
                                           "swarm.yaml",
                                           "swarm_model.safetensors",
                                           "prefer_swarm_model.txt",
                                           "inputs.txt",
                                           "evaluations.csv",
                                           "mappings.json",
                                           "input_range.json",
                                           "host_model.safetensors",
                                           "no_agreed_model.txt"};
  return names;
}

std::string round_model_name(std::uint64_t round) {
  return std::format("round-{}.safetensors", round);
}

std::set<std::string> round_models_in(const std::filesystem::path& folder) {
  constexpr std::string_view prefix = "round-";
  std::set<std::string> names;
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing)) {
    const auto name = entry.path().filename().string();
    if (!name.starts_with(prefix)) continue;
    std::uint64_t round = 0;
    std::from_chars(name.data() + prefix.size(), name.data() + name.size(), round);
    if (name == round_model_name(round)) names.insert(name);
  }
  return names;
}

std::filesystem::path move_run_aside(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  const auto listed = manifest_in(folder);
  const auto results = result_files_in(folder);
  auto kept = results;
  kept.insert({"swarm.yaml", "compared.json", actors::manifest_file, actors::pending_manifest_file,
               actors::audit_log_file, actors::tree_heads_file});
  if (listed) {
    for (const auto& entry : listed->files)
      kept.insert(entry.first.substr(0, entry.first.find('/')));
  }
  const auto here = fs::canonical(folder);
  const std::set<fs::path> present(fs::directory_iterator{here}, fs::directory_iterator{});
  auto copy = make_folder_for_earlier(here);
  const auto listed_name = [](const fs::path& path) {
    return actors::manifest_name(path.filename().native());
  };
  for (const auto& path : present) {
    if (kept.contains(listed_name(path)))
      fs::copy(path, copy / path.filename(), fs::copy_options::recursive);
  }
  for (const auto& path : present) {
    if (results.contains(listed_name(path))) fs::remove(path);
  }
  return copy;
}

std::filesystem::path move_aside(const std::filesystem::path& folder,
                                 const std::set<std::string>& names) {
  namespace fs = std::filesystem;
  const auto is_there = [&](const std::string& name) { return fs::exists(folder / name); };
  if (std::ranges::none_of(names, is_there)) return {};
  auto place = make_folder_for_earlier(folder);
  auto moved = names;
  moved.insert(actors::manifest_file);
  for (const auto& name : moved) {
    if (!is_there(name)) continue;
    std::error_code other_device;
    fs::rename(folder / name, place / name, other_device);
    if (!other_device) continue;
    fs::copy(folder / name, place / name, fs::copy_options::recursive);
    fs::remove_all(folder / name);
  }
  return place;
}

std::filesystem::path keep_earlier_file(const std::filesystem::path& file,
                                        std::string_view replacement) {
  namespace fs = std::filesystem;
  const auto place = actors::place_of(file);
  if (place.as_it_is || !fs::exists(place.path) || fs::is_empty(place.path)) return {};
  const auto same = actors::read_bounded(place.path, replacement.size());
  if (same && *same == replacement) return {};
  for (std::size_t number = 1;; ++number) {
    fs::path copy = file.string() + '.' + std::to_string(number);
    if (fs::exists(fs::symlink_status(copy))) continue;
    fs::copy_file(place.path, copy);
    return copy;
  }
}

bool is_unchanged_output(const std::filesystem::path& file) {
  const auto listed = manifest_in(file.parent_path());
  if (!listed) return false;
  const auto entry = listed->files.find(actors::manifest_name(file.filename().native()));
  const auto digest = actors::digest_of_file(file);
  return entry != listed->files.end() && digest && *digest == entry->second;
}

}  // namespace starling::deploy
