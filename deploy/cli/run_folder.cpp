#include "deploy/cli/run_folder.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/system/user_state_driver.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"

namespace starling::deploy {

namespace {

/// How well a folder suits a start, the best first.
enum class folder_fit : std::uint8_t { same_settings, adjusted, no_checkpoint, other_settings };

folder_fit fit_of_folder(const std::filesystem::path& folder, swarm_options options) {
  const auto file = unfinished_folder::checkpoint_in(folder);
  if (std::error_code missing; !exists(file, missing)) return folder_fit::no_checkpoint;
  options.checkpoint.path = file;
  auto store = checkpoint_store::of(options);
  if (!store) return folder_fit::other_settings;
  store->stream_states(options);
  if (store->read(file)) return folder_fit::same_settings;
  store->accept_adjustments();
  return store->read(file) ? folder_fit::adjusted : folder_fit::other_settings;
}

unfinished_folder::claimed claim_below(const std::filesystem::path& runs, const std::string& name,
                                       const std::string& source, const swarm_options& options) {
  const auto begun = unfinished_folder::of_source(runs, name, source);
  std::vector<std::pair<folder_fit, std::filesystem::path>> ranked;
  ranked.reserve(begun.size());
  for (const auto& folder : begun)
    ranked.emplace_back(begun.size() > 1 ? fit_of_folder(folder, options) : folder_fit{}, folder);
  std::ranges::stable_sort(ranked, {}, [](const auto& one) { return one.first; });
  for (const auto& one : ranked) {
    if (auto claimed = unfinished_folder::claim(one.second, source)) return claimed;
  }
  return unfinished_folder::claim_new(runs, name, source);
}

/// For a working folder that cannot be written. Empty without a home.
std::filesystem::path runs_in_home() {
  const auto state = actors::user_state_folder();
  return state.empty() ? state : state / "runs";
}

}  // namespace

unfinished_folder::claimed claim_folder_of_run(const run_arguments& a,
                                               const swarm_options& options) {
  const bool is_piped = a.file == "-";
  std::error_code unknown;
  const auto source =
      is_piped
          ? "- " + options.name
          : std::filesystem::weakly_canonical(std::filesystem::absolute(a.file), unknown).string();
  const auto& saving = options.checkpoint;
  if (a.report && (!saving.automatic || saving.every > 0 || !saving.path.empty()))
    return std::shared_ptr<unfinished_folder>();
  if (a.report) return unfinished_folder::claim(*a.report, source);
  if (a.host || a.no_report) return std::shared_ptr<unfinished_folder>();
  const auto name = is_piped ? "stdin" : std::filesystem::path(a.file).stem().string();
  auto here = claim_below("runs", name, source, options);
  if (here) return here;
  if (auto in_home = claim_below(runs_in_home(), name, source, options)) return in_home;
  log_line("warning: this run keeps no model: " + here.error() + "; name a folder with --report");
  return std::shared_ptr<unfinished_folder>();
}

}  // namespace starling::deploy
