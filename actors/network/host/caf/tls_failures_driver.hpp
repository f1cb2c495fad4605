#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_settings.hpp"

namespace starling::actors {

/// Returns what counts each rejected certificate, and tells the user of each different one. Its
/// arguments are the name in the other side's certificate, if known, and the reason. It may be
/// called on any thread, also after the run.
std::function<void(const std::string&, const std::string&)> tls_failure_log(
    const std::shared_ptr<const host_settings>& settings, const plan& shared);

}  // namespace starling::actors
