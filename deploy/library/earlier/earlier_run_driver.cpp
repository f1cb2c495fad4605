#include "deploy/library/earlier/earlier_run_driver.hpp"

#include <set>
#include <string>

#include "actors/audit/log/log_reader.hpp"
#include "actors/audit/log/log_records.hpp"
#include "actors/audit/log/tree_heads.hpp"
#include "actors/audit/manifest/directory_driver.hpp"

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

/// What the run has made of its result, by the names of a manifest. Other files are the user's.
std::set<std::string> result_files_in(const std::filesystem::path& folder) {
  std::set<std::string> names{"run.json",       "model.safetensors", "held_out.json",
                              "rounds.csv",     "audit.jsonl",       "topology.json",
                              "objective.json", "results.json",      "report.html"};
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

std::filesystem::path move_run_aside(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  const auto text =
      actors::read_bounded(folder / actors::manifest_file, actors::manifest_bytes_max);
  const auto listed = actors::parse_manifest(text ? *text : "");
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
  auto copy = here == fs::current_path() ? fs::path() : make_numbered_folder(here.string() + '.');
  if (copy.empty()) copy = make_numbered_folder((here / "earlier.").string());
  if (copy.empty())
    throw fs::filesystem_error("the earlier run cannot be kept", here,
                               std::make_error_code(std::errc::io_error));
  fs::permissions(copy, fs::status(here).permissions());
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

}  // namespace starling::deploy
