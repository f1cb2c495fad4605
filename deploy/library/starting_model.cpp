#include "deploy/library/starting_model.hpp"

#include <filesystem>
#include <string>
#include <system_error>
#include <variant>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/run_wishes.hpp"
#include "messages/types/run_cause.hpp"
#include "optimizers/options.hpp"

namespace starling::deploy {

namespace {

void require_usable_start(const char* named_by, const std::filesystem::path& path,
                          const run_wishes& wishes) {
  const auto chosen = choose_model(path, model_use::train);
  if (!chosen) throw invalid_swarm(named_by, chosen.error());
  for (const auto& text : chosen->warnings)
    wishes.tell(run_news::kind::warning, text, {run_cause::model_warning});
  for (const auto& text : chosen->remarks) wishes.tell(run_news::kind::remark, text);
}

}  // namespace

std::string check_starting_model(const swarm_options& options, const actors::plug_ins& own,
                                 const run_wishes& wishes) {
  if (wishes.resume && !wishes.restart_if_changed) return {};
  const auto path = wishes.start_from.value_or(own.start_path);
  if (path.empty()) {
    if (const auto* base = std::get_if<model::pretrained>(&options.model))
      require_usable_start("model.folder", base->folder, wishes);
    return {};
  }
  require_usable_start("--start-from", path, wishes);
  auto hash = hash_of_saved_model(path);
  // A folder's swarm.yaml with that folder's own model trains on, and repeats nothing.
  std::error_code unknown;
  const bool trains_on = equivalent(path / "swarm.yaml", options.source_file, unknown);
  const auto& required = options.starting_model;
  if (!trains_on && !hash.empty() && !required.empty() && hash != required) {
    throw invalid_swarm("swarm.starting_model", path.string() +
                                                    " is another model, with the hash " + hash +
                                                    "; name the right one, or remove the key");
  }
  return hash;
}

std::string record_starting_model(std::string named, const actors::plug_ins& own,
                                  actors::plan& run) {
  if (own.resumed) {
    named = own.resumed->note(starting_model_note);
  } else if (named.empty() && !run.options.starting_model.empty()) {
    throw invalid_swarm("swarm.starting_model",
                        "this run begins with a saved model: name it with --start-from, or remove "
                        "the key to begin untrained");
  }
  if (!named.empty()) run.checkpoint_notes[starting_model_note] = named;
  return named;
}

}  // namespace starling::deploy
