#pragma once

#include "actors/core/swarm/memory_forecast.hpp"
#include "actors/split/split_inputs.hpp"

namespace starling::actors {

struct cut_choice {
  host_offer common;  ///< What most hosts with a stage 0 have offered.
  std::vector<std::size_t> cut;
  std::vector<stage_forecast> stages;
  /// By host: why its stages do not fit, with the amounts.
  std::map<std::size_t, std::string> shortages;
};

/// The same offers give the same cut on every host. Under a defence, a minority's offers decide
/// nothing. Unless `on_hosts`, there is one offer for all nodes.
///
/// Throws: invalid_swarm.
cut_choice choose_cut(const plan& run, const std::map<std::size_t, host_offer>& offers,
                      bool on_hosts);

/// "2, 6, 6".
std::string cut_text(std::span<const std::size_t> cut);

}  // namespace starling::actors
