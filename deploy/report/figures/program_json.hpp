#pragma once

#include <nlohmann/json.hpp>
#include <utility>

#include "actors/core/reports/program_outcome.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/json_values.hpp"

namespace starling::deploy {

inline nlohmann::ordered_json tensor_object(const optimizers::onnx_tensor& value) {
  using ordered = nlohmann::ordered_json;
  ordered numbers = value.wholes;
  for (const double x : value.doubles) numbers.push_back(json_number<ordered>(x));
  for (const double x : value.numbers) numbers.push_back(json_number<ordered>(x));
  return {{"shape", value.shape}, {"numbers", std::move(numbers)}};
}

/// The member `program` of run.json.
inline nlohmann::ordered_json program_object(const program_outcome& program) {
  using ordered = nlohmann::ordered_json;
  ordered out = {{"hash", program.hash},
                 {"sites", ordered::array()},
                 {"masked", program.masked},
                 {"noise", program.noise},
                 {"sites_here", ordered::array()}};
  for (const auto& site : program.sites) out["sites"].push_back(printable(site));
  for (const auto& site : program.sites_here) {
    auto outputs = ordered::object();
    for (const auto& one : site.outputs) outputs[printable(one.first)] = tensor_object(one.second);
    out["sites_here"].push_back({{"name", printable(site.name)},
                                 {"numbers_sent", site.numbers_sent},
                                 {"outputs", std::move(outputs)}});
  }
  if (!program.results_json.empty()) out["results"] = ordered::parse(program.results_json);
  return out;
}

}  // namespace starling::deploy
