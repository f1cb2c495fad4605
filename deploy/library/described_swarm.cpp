#include "deploy/library/described_swarm.hpp"

#include <iostream>
#include <stdexcept>
#include <utility>

#include "actors/core/swarm/prepare.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/overrides.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling {

swarm_options read_swarm(const std::filesystem::path& file, const std::vector<std::string>& sets) {
  const auto refuse = [](const deploy::config_error& error) -> invalid_swarm {
    return {error.key, to_string(error)};
  };
  std::vector<deploy::override_value> overrides;
  for (const auto& text : sets) {
    auto one = deploy::parse_set(text);
    if (!one) throw refuse(one.error());
    overrides.push_back(*std::move(one));
  }
  auto read = deploy::read_swarm_file(file, overrides);
  if (!read) throw refuse(read.error());
  deploy::mark_all_stated(read->options);
  return std::move(read->options);
}

void write_swarm(const std::filesystem::path& file, const swarm_options& options) {
  const auto text = deploy::to_yaml(options);
  if (const auto kept = deploy::keep_earlier_file(file, text); !kept.empty())
    std::cerr << "the earlier " + file.string() + " is now " + kept.string() + '\n';
  const auto problem = actors::pending_file(file).replace_with(text);
  if (!problem.empty()) throw std::runtime_error(problem);
}

}  // namespace starling
