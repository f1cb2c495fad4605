#pragma once

#include <filesystem>

#include "actors/workloads/script/script_process_driver.hpp"
#include "optimizers/split/stage_model.hpp"

namespace starling::actors {

struct script_stage_options {
  std::filesystem::path start{};  ///< Saved parts; empty: the script's own parameters.
  bool spills = false;            ///< See `spilled_parameters`.
};

/// `built`: the script's answer to "build". Throws: std::runtime_error if `start` does not fit.
std::unique_ptr<optimizers::stage_model> make_script_stage(std::shared_ptr<script_process> process,
                                                           const nlohmann::json& built,
                                                           const script_stage_options& how);

}  // namespace starling::actors
