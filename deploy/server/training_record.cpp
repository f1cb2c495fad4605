#include "deploy/server/training_record.hpp"

#include <algorithm>
#include <exception>
#include <system_error>
#include <utility>

#include "deploy/config/defaults.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/model_files/safetensors.hpp"

namespace starling::deploy {

training_record training_record::read(const std::filesystem::path& folder,
                                      const swarm_options& options) {
  training_record record{configuration_hash(options)};
  const auto text = read_whole(folder / "training.json");
  if (!text) return record;
  try {
    const auto saved = parse_object(*text);
    const auto configuration = saved.at("configuration").get<std::string>();
    // The same file had other defaults in an earlier release.
    if (configuration != record.configuration &&
        !std::ranges::contains(earlier_defaults(options), configuration, configuration_hash))
      return record;
    return {configuration, saved.at("set").get<web_json::object_t>(),
            saved.at("rule").get<web_json::object_t>(), saved.at("finished").get<bool>()};
  } catch (const std::exception&) {
    return record;
  }
}

std::string training_record::write(const std::filesystem::path& folder) const {
  const web_json saved = {
      {"configuration", configuration}, {"set", set}, {"rule", rule}, {"finished", finished}};
  const auto written = write_whole(folder / "training.json", as_text(saved) + '\n');
  return written ? std::string() : written.error();
}

std::string configuration_hash(const swarm_options& options) {
  auto text = to_stable_yaml(options);
  if (const auto* data = optimizers::path_of(options.data)) {
    std::error_code unknown;
    const auto modified = std::filesystem::last_write_time(*data, unknown);
    text += std::to_string(modified.time_since_epoch().count());
  }
  return sha256(text);
}

std::optional<report_input> read_finished_training(const std::filesystem::path& folder) {
  auto report = read_run_directory(folder);
  if (!report) return std::nullopt;
  if (const auto bytes = read_whole(folder / "model.safetensors")) {
    if (auto model = optimizers::from_safetensors(*bytes)) {
      report->inputs = std::move(model->metadata);
    }
  }
  return *std::move(report);
}

}  // namespace starling::deploy
