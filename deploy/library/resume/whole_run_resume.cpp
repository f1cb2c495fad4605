#include <system_error>
#include <utility>

#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "deploy/library/state/first_data.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/whole_run.hpp"
#include "optimizers/registry.hpp"

namespace starling::deploy {

data_names whole_run::resume(actors::plug_ins& own) {
  data_names recorded;
  if (!wishes_.resume) return recorded;
  if (std::error_code missing; is_directory(*wishes_.resume, missing)) {
    throw invalid_swarm("--resume",
                        wishes_.resume->string() +
                            " is a directory (accepted: the file of checkpoint.path); to train on "
                            "from the model of a run directory, use --start-from");
  }
  auto read = checkpoints_.read(*wishes_.resume, &recorded);
  if (!read) {
    // A run that began with another reading of its data goes on with that, or its numbers would
    // change.
    for (auto& earlier : earlier_readings(options_)) {
      auto store = checkpoint_store::of(earlier.options);
      auto as_begun = store ? store->read(*wishes_.resume, &recorded) : read;
      if (!as_begun) continue;
      options_ = std::move(earlier.options);
      checkpoints_ = *std::move(store);
      read = std::move(as_begun);
      tell(run_news::kind::remark, earlier.remark);
      break;
    }
  }
  if (!read) {
    auto lenient = checkpoints_;
    lenient.accept_other_sites();
    read = lenient.read(*wishes_.resume, &recorded);
    if (read) {
      const auto now = trajectory_settings(options_);
      const auto then = actors::settings_in(read->note("settings"));
      read->notes[actors::changed_sites_note] =
          "the sites differ in " + actors::describe_differences(actors::differing_keys(now, then),
                                                                now, then, "in the checkpoint");
    }
  }
  const bool changed = read ? read->notes.contains(actors::changed_sites_note) &&
                                  read->round.value >= options_.rounds.max
                            : checkpoints_.is_of_any_swarm(*wishes_.resume);
  if (changed && wishes_.restart_if_changed) {
    const auto why = read ? read->note(actors::changed_sites_note) : read.error();
    tell(run_news::kind::warning, "a new run begins: " + why.substr(0, why.find("; resume")),
         {run_cause::began_again});
    wishes_.resume.reset();
    recording_.resumed_from.clear();
    return {};
  }
  if (!read)
    throw invalid_swarm("--resume", read.error(),
                        {changed ? run_cause::other_checkpoint : run_cause::unspecified});
  own.resumed = std::make_shared<const actors::checkpoint>(*std::move(read));
  return recorded;
}

void whole_run::keep_newer_checkpoint() const {
  if (!checkpoints_.writes()) return;
  std::error_code missing;
  const auto& from = wishes_.resume;
  if (from && std::filesystem::equivalent(*from, options_.checkpoint.path, missing)) return;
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
