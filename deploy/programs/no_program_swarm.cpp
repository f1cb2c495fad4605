// Replaces program_swarm.cpp in a build with STARLING_ONNX=OFF.

#include "deploy/programs/program_swarm.hpp"

namespace starling::deploy {

actors::plan plan_program(const swarm_options& /*options*/, const actors::plug_ins& /*own*/) {
  throw invalid_swarm("program.file",
                      "this build has no federated programs; configure it with -DSTARLING_ONNX=ON");
}

std::shared_ptr<prometheus::Collectable> install_program(
    actors::plan& /*run*/, const actors::plug_ins& /*own*/,
    programs::process_context /*context*/) {  // NOLINT(performance-unnecessary-value-param)
  return nullptr;
}

std::vector<std::string> present_program(report_input& /*report*/) {
  return {};
}

}  // namespace starling::deploy
