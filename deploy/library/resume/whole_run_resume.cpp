#include <system_error>
#include <utility>

#include "deploy/library/state/first_data.hpp"
#include "deploy/library/whole_run.hpp"

namespace starling::deploy {

data_names whole_run::resume(actors::plug_ins& own) {
  data_names recorded;
  if (!wishes_.resume) return recorded;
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
    if (!read) throw invalid_swarm("--resume", read.error());
  }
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

}  // namespace starling::deploy
