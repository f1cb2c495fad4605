#include "actors/federation/site/site_decisions.hpp"

#include <algorithm>

namespace starling::actors::federation {

namespace {

/// `now` has taken the entry in already.
void update_latest_decisions(site_decisions& now, const json& entry, wall_time time) {
  const auto type = entry.value("type", "");
  const auto index = entry.value("index", std::uint64_t{0});
  if (type == "approval" || type == "denial") {
    now.latest[entry.value("run", "")] = {.entry = index,
                                          .approves = type == "approval",
                                          .by = entry.value("by", ""),
                                          .time = time,
                                          .reason = entry.value("reason", ""),
                                          .scope = entry.value("scope", "")};
  } else if (type == "deletion") {
    now.latest.erase(entry.value("run", ""));
  } else if (type == "gap") {
    std::erase_if(now.latest, [](const auto& one) { return one.second.approves; });
  } else if (type == "migration") {
    for (const auto& [need, given] : now.approved) {
      if (need.starts_with("run-"))
        now.latest[need.substr(4)] = {
            .entry = index, .approves = true, .by = given.by, .time = given.time};
    }
    for (const auto& [run, reason] : now.denied)
      now.latest[run] = {.entry = index, .time = time, .reason = reason};
  }
}

}  // namespace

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
  update_latest_decisions(*this, entry, time);
}

decision_effect site_decisions::effect_of(const std::string& run, bool approves,
                                          const std::set<std::string>& needs) const {
  const auto earlier = latest.find(run);
  if (earlier == latest.end()) return decision_effect::fresh;
  if (earlier->second.approves != approves) return decision_effect::contradicts;
  const auto is_approved = [this](const std::string& need) { return approved.contains(need); };
  return !approves || std::ranges::all_of(needs, is_approved) ? decision_effect::repeats
                                                              : decision_effect::fresh;
}

bool is_decision(const json& entry) {
  constexpr auto mere_reports = std::to_array<std::string_view>(
      {"request", "state", "progress", "exchange", "catalogue", "project", "unsigned"});
  return std::ranges::count(mere_reports, entry.value("type", "")) == 0;
}

}  // namespace starling::actors::federation
