#include "deploy/experiments/bench/peers/peer_libraries.hpp"

#include <array>
#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include <poll.h>

#include "actors/core/swarm/prepare.hpp"

namespace starling::deploy {

peer_libraries::peer_libraries(const std::string& command) {
  if (command.empty()) return;
  std::istringstream words(command);
  auto started = actors::child::start({std::istream_iterator<std::string>(words), {}});
  if (!started) throw invalid_swarm("--beside", started.error());
  program_ = *std::move(started);
}

void peer_libraries::compare(measurement& row, const std::vector<std::string>& request) {
  if (!program_) return;
  program_->send(nlohmann::json(request).dump() + '\n');
  program_->flush();
  std::string line;
  std::string errors;
  while (line.find('\n') == std::string::npos) {
    if (program_->out() < 0) throw invalid_swarm("--beside", "it has ended: " + errors);
    std::array<pollfd, 2> ready{{{program_->out(), POLLIN, 0}, {program_->err(), POLLIN, 0}}};
    ::poll(ready.data(), ready.size(), -1);
    line += program_->read_out();
    errors += program_->read_err();
  }
  const auto answer = nlohmann::json::parse(line, nullptr, false);
  if (!answer.contains("value") || !answer["value"].is_number() || !answer.contains("library") ||
      !answer["library"].is_string()) {
    throw invalid_swarm(
        "--beside", "it printed '" + line + R"(' (accepted: {"value": 1.5, "library": "..."}))");
  }
  auto& values = answers_[request];
  values.push_back(answer["value"].get<double>());
  row.limit_what = answer["library"].get<std::string>();
  row.limit_value = median(values);
}

}  // namespace starling::deploy
