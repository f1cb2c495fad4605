#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "messages/types/reader_version.hpp"
#include "optimizers/core/model_files/onnx_tensor.hpp"

namespace starling {

/// What one site of this process has sent, and what its part has returned.
struct program_site_outcome {
  std::string name;
  std::uint64_t numbers_sent = 0;
  std::map<std::string, optimizers::onnx_tensor> outputs{};
};

/// What a run of a federated program leaves in one process.
struct program_outcome {
  std::string hash;  ///< Of the program's file, in hexadecimal.
  /// Null at a site that has not received it.
  std::shared_ptr<const optimizers::onnx_file> file{};
  std::vector<std::string> sites{};  ///< All of them, in the order of the sites axis.
  std::vector<program_site_outcome> sites_here{};
  bool has_centre = false;  ///< The centre runs in this process.
  bool masked = false;      ///< The sums went through secure aggregation.
  double noise = 0;         ///< See `program_options::noise`.
  /// Of the centre; empty unless the program has finished.
  std::map<std::string, optimizers::onnx_tensor> outputs{};
  /// The outputs as an analyst reads them: for a terminal, and in the format of results.json.
  /// Empty without a centre, and unless the program has finished.
  std::string results_text{};
  std::string results_json{};
  /// By site: the unit factors that the swarm file gives it.
  std::map<std::string, std::map<std::string, float>> factors{};
  reader_version reader = latest_reader;  ///< Of the sites' tables; unspecified: they may differ.
};

}  // namespace starling
