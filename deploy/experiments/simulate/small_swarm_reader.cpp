#include "deploy/experiments/simulate/small_swarm_reader.hpp"

#include <stdexcept>
#include <utility>
#include <vector>

#include "actors/simulator/swarm_features.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/swarm_file.hpp"

namespace starling::deploy {

namespace {

std::optional<swarm_options> read_small_swarm(const actors::feature_settings& settings) {
  std::vector<override_value> overrides;
  for (const auto& [key, value] : settings) overrides.push_back({key, value, "--set " + key});
  auto read = read_swarm_text(actors::small_swarm_file, "small swarm", ".", overrides);
  if (read) return std::move(read->options);
  if (read.error().what == config_error::kind::key_of_other_kind) return std::nullopt;
  throw std::logic_error(to_string(read.error()));
}

}  // namespace

actors::settings_reader small_swarm_reader() {
  return {read_small_swarm, keys_set, [](swarm_options& options) { apply_defaults(options); }};
}

std::string swarm_file_of(const actors::scenario& drawn) {
  std::string text =
      "# starling simulate --seed " + std::to_string(drawn.seed) +
      (drawn.options.split.enabled()         ? " --pipelines\n# Not in this file: the text.\n"
       : drawn.options.needs_shared_search() ? " --searches\n# Not in this file: the objective.\n"
                                             : "\n");
  if (drawn.on_hosts())
    text += "# The simulator runs the hosts apart; `starling run` runs all in one process.\n";
  for (const auto& fault : actors::faults_outside_file(drawn)) {
    text.append("# Not in this file: ").append(fault).append("\n");
  }
  return text + to_yaml(drawn.options);
}

}  // namespace starling::deploy
