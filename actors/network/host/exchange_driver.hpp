#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

/// Tells the other hosts what this one has to say, and waits until all have spoken. Blocks; nothing
/// of it is left when it returns. `plan`: with a home; its strategies are not asked for.
///
/// `content`: at most `notice_max` bytes; empty where this host observes.
///
/// Errors: who did not come within `hosts.start_within`; "interrupted"; why nobody can listen.
/// Returns: the notices in the order of the hosts, settled: `host_settings::notices` of the run.
messages::result<std::shared_ptr<const messages::notices>, std::string> exchange_notices(
    std::shared_ptr<const plan> shared, const host_settings& settings,
    std::vector<std::uint8_t> content, const std::atomic<bool>& interrupt);

}  // namespace starling::actors
