#include "deploy/library/state/unfinished_run.hpp"

#include <algorithm>
#include <sstream>
#include <system_error>
#include <utility>

#include "actors/core/identity/run_identity.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/changed_settings.hpp"
#include "deploy/library/state/first_data.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

/// None where the key cannot be used, which the run reports.
std::optional<checkpoint_store> reading_store(const swarm_options& options) {
  auto store = checkpoint_store::of(options);
  if (!store) return std::nullopt;
  store->stream_states(options);
  store->accept_other_sites();
  store->accept_adjustments();
  return *std::move(store);
}

bool has_earlier_defaults(const swarm_options& options, const std::filesystem::path& file) {
  auto store = reading_store(options);
  if (!store) return false;
  store->accept_any_swarm();
  const auto saved = store->read(file);
  return saved && !saved->notes.contains(current_defaults_note);
}

bool would_continue(const swarm_options& options, const resume_request& request) {
  const auto fits = [&](const swarm_options& one) {
    const auto store = reading_store(one);
    if (!store) return false;
    return request.resume ? static_cast<bool>(store->read(*request.resume))
                          : unfinished_checkpoint(one, *store, request.host).has_value();
  };
  return fits(options) || (request.resume && std::ranges::any_of(earlier_readings(options), fits,
                                                                 &earlier_reading::options));
}

}  // namespace

std::filesystem::path finished_runs_file(const swarm_options& options) {
  return options.checkpoint.path.string() + ".finished";
}

std::vector<finished_run> finished_runs(const swarm_options& options) {
  std::vector<finished_run> all;
  const auto text = read_whole(finished_runs_file(options));
  std::istringstream lines(text ? *text : "");
  for (finished_run one; lines >> one.nonce >> std::ws && std::getline(lines, one.label);)
    all.push_back(one);
  return all;
}

bool is_run_over(const run_result& result) {
  const auto why = result.stopped_by;
  return result.succeeded() || result.finished_elsewhere || why == stop_reason::diverged ||
         why == stop_reason::nothing_trained || why == stop_reason::nothing_found;
}

bool has_finished(const swarm_options& options, const actors::checkpoint& saved) {
  return saved.note(rounds_max_note) == std::to_string(saved.round.value) ||
         std::ranges::contains(finished_runs(options), saved.note("nonce"), &finished_run::nonce);
}

std::optional<actors::checkpoint> unfinished_checkpoint(const swarm_options& options,
                                                        checkpoint_store store,
                                                        const std::string& host) {
  std::error_code missing;
  if (!is_regular_file(options.checkpoint.path, missing)) return std::nullopt;
  store.accept_other_sites();
  store.accept_adjustments();
  auto found = store.read(options.checkpoint.path);
  if (!found || (found->round.value >= options.rounds.max && !options.has_shared_search()) ||
      found->host != host)
    return std::nullopt;
  if (has_adjustments(options, *found) && has_finished(options, *found)) return std::nullopt;
  // A shared search goes on if its budget has been raised.
  const auto label_end = actors::run_label("", options.last_round());
  const auto is_this_run = [&](const finished_run& one) {
    return one.nonce == found->note("nonce") &&
           (!options.has_shared_search() || one.label.ends_with(label_end));
  };
  if (std::ranges::any_of(finished_runs(options), is_this_run)) return std::nullopt;
  return *std::move(found);
}

swarm_options as_begun(swarm_options options, swarm_use use, const resume_request& request) {
  apply_defaults(options, use);
  const bool is_automatic = options.checkpoint.automatic;
  const auto file =
      request.resume.value_or(is_automatic && !request.restart ? options.checkpoint.path : "");
  std::error_code missing;
  if (options.defaults.set != default_set::current || !is_regular_file(file, missing))
    return options;
  auto candidates = earlier_defaults(options, use);
  const auto is_current = [now = to_stable_yaml(options)](const swarm_options& one) {
    return to_stable_yaml(one) == now;
  };
  if (std::ranges::all_of(candidates, is_current) || !has_earlier_defaults(options, file))
    return options;
  auto found = std::ranges::find_if(
      candidates, [&](const swarm_options& one) { return would_continue(one, request); });
  if (found == candidates.end()) {
    if (!request.resume || request.restart_if_changed) return options;
    found = candidates.begin();  // the error then names only what the user has changed
  }
  if (is_current(*found)) return options;
  found->checkpoint.automatic.value() = is_automatic;  // saving changes no result
  return std::move(*found);
}

}  // namespace starling::deploy
