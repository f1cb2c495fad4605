#include "actors/federation/site/site_decisions.hpp"

#include <algorithm>

namespace starling::actors::federation {

void site_decisions::add(const json& entry, wall_time time) {
  const auto type = entry.value("type", "");
  const auto run = entry.value("run", "");
  version = std::max(version, entry.value("version", 0));
  if (type == "approval") {
    for (const auto& need : entry.at("needs").get<names>())
      approved.try_emplace(need, approval{run, entry.value("by", ""), time});
    denied.erase(run);
  } else if (type == "denial") {
    const auto reason = entry.value("reason", "");
    denied[run] = reason.empty() ? "no reason was given" : reason;
    approved.erase("run-" + run);
  } else if (type == "revocation") {
    for (const auto& need : entry.at("needs").get<names>()) approved.erase(need);
  } else if (type == "deletion") {
    approved.erase("run-" + run);
    denied.erase(run);
  } else if (type == "steward") {
    stewards.erase(entry.at("name").get<std::string>());
    if (entry.contains("token_hash")) stewards[entry.at("name")] = entry.at("token_hash");
  } else if (type == "migration") {
    approved = entry.at("approved").get<decltype(approved)>();
    denied = entry.at("denied").get<decltype(denied)>();
    stewards = entry.at("stewards").get<decltype(stewards)>();
  } else if (type == "gap") {
    // The lost entries may have withdrawn any of these. A member's approval is never withdrawn.
    std::erase_if(approved, [](const auto& one) { return !one.first.starts_with("member-"); });
    for (auto& steward : stewards) steward.second.clear();
    has_gap = true;
  } else if (type == "reconciliation") {
    has_gap = false;
  }
}

bool is_decision(const json& entry) {
  constexpr auto mere_reports = std::to_array<std::string_view>(
      {"request", "state", "progress", "exchange", "catalogue", "project", "unsigned"});
  return std::ranges::count(mere_reports, entry.value("type", "")) == 0;
}

}  // namespace starling::actors::federation
