// Replaces the other sources of this folder in a build with STARLING_RADIO=OFF.

#include <stdexcept>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/gateway/agent_lines_driver.hpp"
#include "deploy/gateway/emulator_driver.hpp"

namespace starling::deploy {

namespace {

constexpr const char* radio_left_out =
    "this build cannot connect firmware agents; configure it with -DSTARLING_RADIO=ON";

}  // namespace

std::shared_ptr<actors::agent_metrics> attach_agents(
    const actors::plan& run,
    const std::function<void(const std::string&, bool problem)>& /*tell*/) {
  for (std::uint32_t i = 0; i < run.agents.size(); ++i) {
    if (run.lives_here({i})) throw invalid_swarm("radio.agents", radio_left_out);
  }
  return std::make_shared<actors::agent_metrics>();
}

std::filesystem::path find_image(
    std::filesystem::path /*folder*/,  // NOLINT(performance-unnecessary-value-param): as declared
    const std::string& /*board*/, std::string_view /*name*/, const char* /*key*/) {
  throw std::runtime_error(radio_left_out);
}

std::vector<std::string> emulator_command(const std::filesystem::path& /*image*/) {
  throw std::runtime_error(radio_left_out);
}

}  // namespace starling::deploy
