#pragma once

#include <memory>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_settings.hpp"

namespace starling::actors {

/// Connects as the host of `shared.home`, without data or a run, for up to `hosts.start_within`.
/// Returns the hosts with which no connection lasted; the reasons go to `settings.on_news`.
/// Throws: runtime_error if it cannot listen.
std::vector<std::size_t> unreachable_hosts(const std::shared_ptr<const plan>& shared,
                                           const std::shared_ptr<const host_settings>& settings);

}  // namespace starling::actors
