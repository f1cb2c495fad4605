#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/core/identity/setting_lines.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling::actors {

/// The topic of the posting with which a host begins each connection: its binding settings.
inline constexpr std::string_view settings_topic = "starling/settings/1";
/// Among the settings of every host. Release 0.5.0 asks for it before it derives a clipping radius.
inline constexpr const char* protocol_v4_setting = "protocol 4";

/// Likewise, and a host without it runs a release before 0.5.0.
inline constexpr const char* healing_setting = "healing 1";

/// Likewise: the `run_label` of the host's run, and of the last one that it has finished.
inline constexpr const char* present_run_setting = "present run";
inline constexpr const char* finished_run_setting = "finished run";

/// Adds whether a clipping radius of 10 is fixed or derived, which no key shows.
void add_radius_setting(const aggregation_options& how, setting_map& own);
/// What a host says of its settings.
[[nodiscard]] std::string announced_settings(const setting_map& own);

/// Names the keys in which two hosts differ; empty where they may train together. A key with a
/// space, such as "starting model", is a fingerprint, and counts only if both have it.
std::string binding_differences(const setting_map& own, std::string_view their_lines);

/// The share of the nodes that may begin. With backup roots, the root itself may stay away.
[[nodiscard]] double start_quorum(const swarm_options& options);

}  // namespace starling::actors
