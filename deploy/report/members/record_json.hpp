#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// Returns the member "result_record" of run.json, without its name.
std::string record_json(const signed_result& agreed);

/// Reads that member and the warnings, if they are there. Returns what is wrong with them.
std::optional<std::string> read_record(const nlohmann::json& run, run_result& out);

/// "rounds of ant 60, bee 3; signed by 1 of 2 hosts".
std::string sites_text(const signed_result& agreed);
/// "agreed, accuracy 91.0 %, loss 0.25 over 3 hosts".
std::string swarm_model_text(const agreed_model& agreed);

}  // namespace starling::deploy
