#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "actors/network/membership/host_lists.hpp"
#include "deploy/library/own_host_driver.hpp"

// The signed lists of hosts in a host's folder, which is that of its key file.

namespace starling::deploy {

/// Null where the folder has none, or the swarm does not continue with a majority.
/// Errors: a sentence where the file is unusable, or its latest list is not that of `options`.
messages::result<std::shared_ptr<const actors::host_lists>, std::string> own_host_lists(
    const host_flags& flags, const swarm_options& options);

/// The number of the latest of this organiser's lists that the host has run; 0: none.
[[nodiscard]] std::uint64_t list_run_before(const host_flags& flags,
                                            const actors::host_lists& lists);

/// Records that it runs the latest. Returns what is wrong, or nothing.
std::string record_running_list(const host_flags& flags, const actors::host_lists& lists);

/// For `host_settings::read_lists`. It returns lists only once the swarm file has the latest, and
/// tells why a run cannot change to them.
std::function<std::shared_ptr<const actors::host_lists>()> list_watcher(const host_flags& flags,
                                                                        swarm_options running,
                                                                        news_listener on_news);

/// Why a run with `running` cannot continue with `next`; empty: it can.
[[nodiscard]] std::string refuse_list_change(const swarm_options& running,
                                             const swarm_options& next);

}  // namespace starling::deploy
