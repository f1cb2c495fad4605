#include "deploy/library/state/model_fingerprints.hpp"

namespace starling::deploy {

std::string refuse_other_model(const actors::setting_map& own, const actors::checkpoint& saved) {
  const auto now = actors::settings_in(actors::to_lines(own));
  const auto then = actors::settings_in(saved.note(model_fingerprints_note));
  auto keys = actors::differing_keys(now, then);
  std::erase_if(keys, [&](const auto& key) { return !now.contains(key) || !then.contains(key); });
  if (keys.empty()) return {};
  return "the checkpoint is of another model, which differs in " +
         actors::describe_differences(keys, now, then, "in the checkpoint");
}

}  // namespace starling::deploy
