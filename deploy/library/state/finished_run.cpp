#include "deploy/library/state/finished_run.hpp"

#include <algorithm>
#include <system_error>
#include <tuple>
#include <utility>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/audit/manifest/manifest.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/state/unfinished_run.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/run_json.hpp"

namespace starling::deploy {

namespace {

bool same_run(const swarm_options& a, const swarm_options& b) {
  const auto ends = [](const round_options& r) {
    return std::tie(r.max, r.until_loss_below, r.until_accuracy, r.until_return, r.patience,
                    r.min_delta);
  };
  return swarm_identity(a) == swarm_identity(b) && ends(a.rounds) == ends(b.rounds) &&
         a.search.evaluations == b.search.evaluations && a.search.target == b.search.target;
}

/// `text` is the swarm.yaml of a run folder.
bool describes_same_run(const std::string& text, const std::filesystem::path& folder,
                        const swarm_options& options) {
  auto then = read_swarm_text(text, "swarm.yaml", folder, {}, default_set::stored);
  if (!then) return false;
  const auto edition = then->options.defaults.named_edition;
  // Releases before 0.5.0 had neither key.
  if (edition == 0 && then->positions.contains("checkpoint.automatic"))
    return same_run(with_defaults(then->options, default_set::current), options);
  if (edition == 2) then->options = with_defaults(then->options, default_set::edition_2);
  const auto is_same = [&](const swarm_options& one) { return same_run(then->options, one); };
  return is_same(options) || std::ranges::any_of(earlier_defaults(options), is_same);
}

/// None where it cannot be read, or is not encrypted as this run would encrypt it.
std::optional<std::string> read_report_file(const std::filesystem::path& file, const run_key& key) {
  auto bytes = read_whole(file);
  if (!bytes) return std::nullopt;
  if (!key) return *std::move(bytes);
  auto opened = key->open(*bytes);
  return opened ? std::optional(*std::move(opened)) : std::nullopt;
}

std::optional<std::string> finished_by_report(const swarm_options& options,
                                              const std::filesystem::path& folder) {
  std::error_code unknown;
  if (std::filesystem::exists(folder / actors::pending_manifest_file, unknown)) return std::nullopt;
  run_key key;
  try {
    key = key_of_run(options.compliance);
  } catch (const invalid_swarm&) {
    return std::nullopt;  // the run reports it
  }
  const auto json = read_report_file(folder / "run.json", key);
  if (!json) return std::nullopt;
  std::string diagnosis;
  const auto result = from_json(*json, &diagnosis);
  if (!result) return std::nullopt;
  const bool others_finished =
      result->stopped_by == stop_reason::hosts_gone && result->finished_elsewhere;
  if (!result->succeeded() && !others_finished) return std::nullopt;
  const auto configuration = read_report_file(folder / "swarm.yaml", key);
  if (!configuration) return std::nullopt;
  if (!describes_same_run(*configuration, folder, options)) return std::nullopt;
  return "the run is over: " + std::string(to_string(result->stopped_by)) + " after round " +
         std::to_string(result->rounds) + "; its report is in " + folder.string();
}

std::optional<actors::checkpoint> checkpoint_of_last_round(const swarm_options& given,
                                                           const std::filesystem::path& file) {
  const auto options = as_begun(given, {}, {.resume = file});
  if (options.program.enabled() || options.has_shared_search()) return std::nullopt;
  auto store = checkpoint_store::of(options);
  if (!store) return std::nullopt;
  store->stream_states(options);
  auto last = store->read(file);
  if (!last || last->round.value < options.rounds.max) return std::nullopt;
  return *std::move(last);
}

std::string over_by_checkpoint(const std::string& file, const actors::checkpoint& last) {
  return "the run is over: " + file + " is from round " + std::to_string(last.round.value);
}

/// Whether the files that the folder's manifest lists are there. Release 0.1.0 wrote none.
bool has_listed_files(const std::filesystem::path& folder) {
  const auto text = read_whole(folder / actors::manifest_file);
  if (!text) return true;
  const auto listed = actors::parse_manifest(*text);
  std::error_code unknown;
  return !listed || std::ranges::all_of(run_file_names(), [&](const std::string& name) {
    return !listed->files.contains(name) || exists(folder / name, unknown);
  });
}

}  // namespace

std::optional<std::string> finished_before(const swarm_options& options,
                                           const std::optional<std::string>& report,
                                           const std::optional<std::string>& checkpoint) {
  if (report)
    return has_listed_files(*report) ? finished_by_report(options, *report) : std::nullopt;
  const auto last = checkpoint ? checkpoint_of_last_round(options, *checkpoint) : std::nullopt;
  return last ? std::optional(over_by_checkpoint(*checkpoint, *last)) : std::nullopt;
}

earlier_result find_earlier_result(const swarm_options& options, const process_files& own) {
  std::optional<std::string> over;
  std::string fingerprints;
  if (!own.report.empty()) {
    over = finished_before(options, own.report, std::nullopt);
    const auto file = own.report / fingerprints_file;
    if (over) fingerprints = read_report_file(file, key_of_run(options.compliance)).value_or("");
  } else if (const auto last = checkpoint_of_last_round(options, own.resume)) {
    over = over_by_checkpoint(own.resume.string(), *last);
    fingerprints = last->note(fingerprints_note);
  }
  if (!over) return {};
  const auto then = input_fingerprints::read(fingerprints);
  const auto change =
      then.key.empty() ? std::nullopt : fingerprint_inputs(options, own).change_since(then);
  if (!change) return {earlier_result::kind::finished, *over};
  return {earlier_result::kind::outdated, *change + " since the last run has finished"};
}

}  // namespace starling::deploy
