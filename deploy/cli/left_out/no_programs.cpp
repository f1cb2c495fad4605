// Replaces deploy/cli/programs in a build with STARLING_ONNX=OFF.

#include "deploy/cli/left_out/left_out_command.hpp"
#include "deploy/cli/programs/predict_results.hpp"

namespace starling::deploy {

void add_program(CLI::App& program, int& /*status*/) {
  add_left_out_command(program, "program", "STARLING_ONNX");
}

std::filesystem::path results_file_of(const std::filesystem::path& /*model*/) {
  return {};
}

messages::result<std::string, std::string> predict_from_results(
    const std::filesystem::path& /*results*/, const starling::dataset::csv& /*table*/,
    bool /*as_json*/) {
  return messages::failure{std::string("this build has no federated programs")};
}

}  // namespace starling::deploy
