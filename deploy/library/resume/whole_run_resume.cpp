#include <algorithm>
#include <format>
#include <span>
#include <sstream>
#include <system_error>
#include <utility>
#include <variant>

#include "actors/core/checkpoint/last_result.hpp"
#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/core/checkpoint/other_hosts.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/saved_reader.hpp"
#include "actors/core/checkpoint/saved_rules.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/task/held_out_rule.hpp"
#include "deploy/config/table_defaults.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/starting_model.hpp"
#include "deploy/library/state/changed_settings.hpp"
#include "deploy/library/state/first_data.hpp"
#include "deploy/library/state/model_fingerprints.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/state/unfinished_folder_driver.hpp"
#include "deploy/library/state/unfinished_run.hpp"
#include "deploy/library/stored_reader.hpp"
#include "deploy/library/stored_schema.hpp"
#include "deploy/library/whole_run.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/run_json.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/registry.hpp"

namespace starling::deploy {

namespace {

/// False where the states no longer fit, as when shared data is dealt anew among other nodes.
bool move_to_other_hosts(actors::checkpoint& saved, const swarm_options& options,
                         const run_wishes& wishes) {
  const bool keeps_data = options.script.enabled() || saved.notes.contains("notices");
  auto moved = options.checkpoint.automatic && keeps_data ? actors::with_other_hosts(saved, options)
                                                          : std::nullopt;
  if (!moved) return false;
  saved = *std::move(moved);
  const auto text =
      "the run continues with other hosts after round " + std::to_string(saved.round.value);
  if (options.aggregation.keeps_reputations()) {
    wishes.tell(run_news::kind::warning,
                text + "; reputations and the server's moments start afresh",
                {run_cause::sites_changed});
  } else {
    wishes.tell(run_news::kind::remark, text);
  }
  return true;
}

/// A run that began with another reading of its data goes on with that, or its numbers would
/// change.
std::optional<earlier_reading> reading_of_checkpoint(const swarm_options& options, swarm_use use,
                                                     const std::filesystem::path& file) {
  auto readings = earlier_readings(options);
  if (optimizers::reader_of(options.data) == reader_version::v3)
    readings.push_back({with_earlier_reader(options, use), ""});
  for (auto& earlier : readings) {
    auto store = checkpoint_store::of(earlier.options);
    if (store) store->accept_adjustments();
    if (store && store->read(file)) return std::move(earlier);
  }
  return std::nullopt;
}

std::vector<std::byte> notices_in(const actors::checkpoint& saved) {
  const auto digits = saved.note("notices");
  std::vector<std::byte> bytes(digits.size() / 2);
  if (!messages::from_hex(digits, bytes)) bytes.clear();
  return bytes;
}

/// `with_adjustable`: whether to name the keys that a stopped run may change, too.
std::string differences_from(const swarm_options& options, const actors::checkpoint& other,
                             bool with_adjustable = false) {
  const auto now = trajectory_settings(options);
  const auto then = actors::settings_in(other.note("settings"));
  auto keys = actors::differing_keys(now, then);
  if (!with_adjustable) std::erase_if(keys, is_adjustable);
  return keys.empty() || then.empty()
             ? "its model or data"
             : actors::describe_differences(keys, now, then, "in the checkpoint");
}

/// A host that saves in its run folder has no list of finished runs but that folder's report.
std::string run_finished_in(const std::filesystem::path& folder, const swarm_options& options) {
  const auto text = read_whole(folder / "run.json");
  if (!text) return {};
  const auto result = from_json(*text);
  return result && result->succeeded() ? actors::run_label(result->run_id, options.last_round())
                                       : std::string();
}

}  // namespace

void whole_run::reject_other_unfinished_run() const {
  const auto& path = options_.checkpoint.path;
  std::error_code missing;
  if (wishes_.restart_if_changed || !is_regular_file(path, missing)) return;
  auto lenient = checkpoints_;
  lenient.accept_any_swarm();
  const auto other = lenient.read(path);
  // Earlier releases did not record whether a run in one process had finished.
  if (!other || !other->notes.contains(rounds_max_note) || has_finished(options_, *other) ||
      other->host != (wishes_.host ? wishes_.host->name : ""))
    return;
  lenient = checkpoints_;
  lenient.accept_other_sites();
  lenient.accept_adjustments();
  const auto why = lenient.read(path) ? std::format("and rounds.max is {}", options_.rounds.max)
                                      : "which differs in " + differences_from(options_, *other);
  throw invalid_swarm("checkpoint.path",
                      std::format("{} holds an unfinished run after round {}, {}; continue it with "
                                  "its own settings, or begin anew with --restart or by deleting "
                                  "that file",
                                  path.string(), other->round.value, why),
                      {run_cause::other_checkpoint});
}

messages::result<actors::checkpoint, std::string> whole_run::read_resumed(data_names& recorded,
                                                                          swarm_use use) {
  const auto file = wishes_.resume.value_or("");
  const auto read_now = [&] {
    auto store = checkpoints_;
    store.accept_adjustments();
    return store.read(file, &recorded);
  };
  auto read = read_now();
  auto earlier = read ? std::nullopt : reading_of_checkpoint(options_, use, file);
  if (!earlier) return read;
  options_ = std::move(earlier->options);
  checkpoints_ = checkpoint_store::of(options_).value();
  tell(run_news::kind::remark, earlier->remark);
  return read_now();
}

bool whole_run::starts_over_from_model() const {
  const auto& path = options_.checkpoint.path;
  const auto& named = input_.starting_model;
  std::error_code missing;
  if (named.empty() || !is_regular_file(path, missing)) return false;
  auto lenient = checkpoints_;
  lenient.accept_any_swarm();
  const auto saved = lenient.read(path);
  // Earlier releases did not record a run's first model.
  if (!saved || !saved->notes.contains(rounds_max_note) || has_finished(options_, *saved))
    return false;
  const auto first = saved->note(starting_model_note);
  if (first.empty()) return true;
  // A stop replaces the model of the run's own folder.
  if (first == named || (wishes_.report && hash_of_saved_model(*wishes_.report) == named))
    return false;
  if (wishes_.restart_if_changed) return true;
  throw invalid_swarm("--start-from",
                      std::format("{} holds an unfinished run after round {}, which began with "
                                  "another model; leave out --start-from to continue it, or begin "
                                  "again with --restart",
                                  path.string(), saved->round.value),
                      {run_cause::other_checkpoint});
}

void whole_run::find_own_checkpoint() {
  const auto& path = options_.checkpoint.path;
  if (!options_.checkpoint.automatic || path.empty()) return;
  for (const auto& one : finished_runs(options_)) {
    if (wishes_.host) wishes_.host->finished_runs.push_back(one.label);
  }
  if (wishes_.host)
    wishes_.host->on_stale_checkpoint = [is_stale = is_stale_] { *is_stale = true; };
  if (wishes_.host && wishes_.unfinished) {
    if (auto label = run_finished_in(wishes_.unfinished->run_folder(), options_); !label.empty())
      wishes_.host->finished_runs.push_back(std::move(label));
  }
  if (wishes_.resume || wishes_.restart || starts_over_from_model()) return;
  const auto found =
      unfinished_checkpoint(options_, checkpoints_, wishes_.host ? wishes_.host->name : "");
  if (!found) return reject_other_unfinished_run();
  // The values of another program are of no use, and `keep_newer_checkpoint` keeps them.
  if (const auto change = options_.has_shared_search() ? compare_inputs(*found) : "";
      !change.empty())
    return tell(run_news::kind::warning, "a new run begins: " + change, {run_cause::began_again});
  wishes_.resume = path;
  recording_.resumed_from = path.string();
  if (wishes_.before_list_change) return;
  // The files of a program are compared, but nothing tells whether a function is still the same.
  const bool has_function =
      options_.has_shared_search() && std::holds_alternative<objective::none>(options_.objective);
  tell(has_function ? run_news::kind::warning : run_news::kind::remark,
       "the unfinished run in " + path.string() + " continues" +
           (options_.has_shared_search() ? ""
                                         : " after round " + std::to_string(found->round.value)) +
           "; delete that file to begin anew" +
           (has_function ? " if the objective has changed" : ""));
}

void whole_run::set_stale_checkpoint_aside() const {
  const auto& path = options_.checkpoint.path;
  const auto kept = std::format("{}.round-{}-finished-elsewhere", path.string(),
                                own_.resumed ? own_.resumed->round.value : 0);
  std::error_code error;
  std::filesystem::rename(path, kept, error);
  if (error) {
    *is_stale_ = false;  // the next start would continue it again
    return tell(run_news::kind::problem, path.string() + " cannot be set aside: " + error.message(),
                {run_cause::write_failed});
  }
  tell(run_news::kind::warning,
       "the other hosts have finished this run; its checkpoint is kept as " + kept +
           ", and this host joins their next run",
       {run_cause::began_again});
}

void whole_run::mark_finished(const run_result& result) const {
  constexpr std::size_t runs_max = 1000;
  const auto& path = options_.checkpoint.path;
  if (!options_.checkpoint.automatic || path.empty() || !is_run_over(result)) return;
  finished_run ended{"-", actors::run_label(result.run_id, options_.last_round())};
  if (std::error_code missing; is_regular_file(path, missing)) {
    auto lenient = checkpoints_;
    lenient.accept_other_sites();
    const auto last = lenient.read(path);
    if (last && (last->round.value < options_.rounds.max || options_.has_shared_search()) &&
        !last->note("nonce").empty())
      ended.nonce = last->note("nonce");
  }
  if (ended.nonce == "-" && !wishes_.host) return;
  auto all = finished_runs(options_);
  all.push_back(std::move(ended));
  std::string text;
  for (const auto& one : std::span(all).last(std::min(all.size(), runs_max)))
    text += one.nonce + ' ' + one.label + '\n';
  const auto written = write_whole(finished_runs_file(options_), text);
  if (!written) tell(run_news::kind::problem, written.error(), {run_cause::write_failed});
}

data_names whole_run::resume(actors::plug_ins& own) {
  data_names recorded;
  if (!options_.program.enabled() && !own.program) find_own_checkpoint();
  if (wishes_.start_from && !std::holds_alternative<dataset::csv>(options_.data) &&
      !std::holds_alternative<dataset::digits>(options_.data))
    options_.held_out = actors::held_out_of_model(modules().notes_of_model(*wishes_.start_from));
  if (!wishes_.resume) return recorded;
  if (std::error_code missing; is_directory(*wishes_.resume, missing)) {
    throw invalid_swarm("--resume",
                        wishes_.resume->string() +
                            " is a folder (accepted: the file of checkpoint.path); to train on "
                            "from the model of a run folder, use --start-from");
  }
  auto read = read_resumed(recorded, use_of_swarm(own));
  auto lenient = checkpoints_;
  if (!read) {
    lenient.accept_other_sites();
    lenient.accept_adjustments();
    read = lenient.read(*wishes_.resume, &recorded);
    if (read && !move_to_other_hosts(*read, options_, wishes_))
      read->notes[actors::changed_sites_note] =
          "the sites differ in " + differences_from(options_, *read);
  }
  std::string change;  // why the checkpoint is intact, and still cannot be continued
  if (!read) {
    lenient.accept_any_swarm();
    if (const auto other = lenient.read(*wishes_.resume))
      change = wishes_.resume->string() + " belongs to another swarm, which differs in " +
               differences_from(options_, *other);
  } else if (has_adjustments(options_, *read) &&
             (read->round.value >= options_.rounds.max ||
              (wishes_.restart_if_changed && has_finished(options_, *read)))) {
    change = wishes_.resume->string() + " belongs to a finished run, which differs in " +
             differences_from(options_, *read, true);
    if (!wishes_.restart_if_changed)
      throw invalid_swarm("--resume", change, {run_cause::other_checkpoint});
  } else if (read->round.value >= options_.rounds.max) {
    change = read->note(actors::changed_sites_note);
  }
  if (read && change.empty()) {
    change = refuse_other_model(own.fingerprints, *read);
    if (change.empty()) change = compare_inputs(*read);
    if (!change.empty() && !wishes_.restart_if_changed)
      throw invalid_swarm("--resume", change, {run_cause::other_checkpoint});
  }
  const bool changed = !change.empty();
  if (changed && wishes_.restart_if_changed) {
    tell(run_news::kind::warning, "a new run begins: " + change, {run_cause::began_again});
    wishes_.resume.reset();
    recording_.resumed_from.clear();
    if (is_new_with_current_defaults_) {
      options_ = with_defaults(std::move(options_), default_set::current, use_of_swarm(own));
      checkpoints_ = checkpoint_store::of(options_).value();
      checkpoints_.stream_states(options_);
    }
    return {};
  }
  if (!read)
    throw invalid_swarm("--resume", read.error(),
                        {changed ? run_cause::other_checkpoint : run_cause::unspecified});
  continue_from(*std::move(read), recorded, own);
  return recorded;
}

void whole_run::continue_from(actors::checkpoint saved, const data_names& recorded,
                              actors::plug_ins& own) {
  if (keep_scaled_decay(options_, saved)) {
    checkpoints_ = checkpoint_store::of(options_).value();
    checkpoints_.stream_states(options_);
  }
  auto changes = changes_since(options_, saved);
  std::istringstream lines(changes);
  for (std::string line; std::getline(lines, line);)
    tell(run_news::kind::remark, "changed " + line);
  if (const auto inputs =
          fingerprints_.change_since(input_fingerprints::read(saved.note(fingerprints_note))))
    changes += std::format("after round {}: {}\n", saved.round.value, *inputs);
  recording_.changes = changes;
  changes_ = saved.note(changes_note) + changes;
  tell(run_news::kind::warning, actors::restore_radius(options_.aggregation, &saved),
       {run_cause::ignored_setting, "aggregation.radius"});
  if (wishes_.host && !actors::has_revised_rules(saved)) {
    wishes_.host->shared_inputs = recorded.inputs;
    wishes_.host->shared_classes = recorded.classes;
  }
  if (wishes_.host && options_.checkpoint.automatic) wishes_.host->notices = notices_in(saved);
  if (wishes_.completes_report && saved.round.value == options_.rounds.max)
    saved.notes[actors::result_wanted_note] = "true";
  options_.held_out = actors::held_out_of_checkpoint(saved.notes);
  own.resumed = std::make_shared<const actors::checkpoint>(std::move(saved));
  adopt_reader(actors::saved_reader(*own.resumed, options_.program.enabled() || own.program));
  adopt_schema(own.resumed->notes, "--resume", options_, wishes_);
}

std::string whole_run::compare_inputs(const actors::checkpoint& saved) const {
  const auto change =
      fingerprints_.change_since(input_fingerprints::read(saved.note(fingerprints_note)));
  if (!change) return {};
  const auto text = *change + " since round " + std::to_string(saved.round.value);
  if (options_.has_shared_search()) {
    return *change + " since the checkpoint, whose values no longer hold" +
           (wishes_.restart_if_changed || !wishes_.resume
                ? ""
                : "\nhint: leave out --resume to begin anew, or undo the change to continue");
  }
  if (saved.round.value >= options_.rounds.max) return text + ", which was the last";
  if (!options_.script.enabled()) return {};  // the run compares the rows that it reads itself
  tell(run_news::kind::warning, text + "; the run goes on from the model of that round",
       {run_cause::code_warning});
  return {};
}

void whole_run::choose_reader(const actors::plug_ins& own) {
  if (own.resumed) return;
  reject_earlier_reader(options_, wishes_);
  const auto start = wishes_.start_from;
  if (!start || !continues_table_model(options_, own, wishes_)) return;
  adopt_reader(reader_of_start_model(options_, wishes_));
  adopt_schema(modules().notes_of_model(*start), "--start-from", options_, wishes_);
}

void whole_run::adopt_reader(reader_version stored) {
  if (stored == reader_version::unspecified) return;
  tell(run_news::kind::warning, optimizers::ignored_reader_warning(stored, stated_reader(options_)),
       {run_cause::model_warning});
  optimizers::set_reader(options_.data, stored);
}

void whole_run::keep_newer_checkpoint() const {
  if (!checkpoints_.writes()) return;
  std::error_code missing;
  const auto& from = wishes_.resume;
  if (from && std::filesystem::equivalent(*from, options_.checkpoint.path, missing)) return;
  // What a finished run has saved on its way is worth less than its result.
  if (options_.checkpoint.every == 0 && !options_.has_shared_search() &&
      is_regular_file(options_.checkpoint.path, missing)) {
    auto lenient = checkpoints_;
    lenient.accept_any_swarm();
    const auto old = lenient.read(options_.checkpoint.path);
    if (old &&
        std::ranges::contains(finished_runs(options_), old->note("nonce"), &finished_run::nonce))
      return;
  }
  const auto kept = checkpoints_.keep_newer({ready_.run.rounds_before()});
  if (!kept.empty()) tell(run_news::kind::warning, kept);
}

void whole_run::check_and_record_names(const data_names& recorded) {
  data_names now;
  std::string why;
  if (ready_.run.reinforcement) {
    now.inputs = {ready_.run.environment_description, ready_.run.episodes_hash};
    why = difference_in_experience(recorded, now);
  } else if (const auto& train = ready_.data.train) {
    now = {train->feature_names, train->class_names};
    if (train->tokenizer)
      now.inputs = {"tokens of tokenizer " +
                    optimizers::modules().fingerprint_of(*train->tokenizer)};
    why = difference_in_names(recorded, now);
  }
  if (!why.empty()) throw invalid_swarm("--resume", why, {run_cause::data_changed});
  checkpoints_.record(std::move(now));
}

swarm_options whole_run::options(const actors::plug_ins& own) const {
  return own.resumed ? actors::with_live_changes(options_, *own.resumed) : options_;
}

}  // namespace starling::deploy
