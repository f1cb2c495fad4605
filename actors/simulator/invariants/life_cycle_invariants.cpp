#include "actors/simulator/invariants/life_cycle_invariants.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <format>
#include <map>
#include <utility>
#include <variant>
#include <vector>

#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {
namespace {

struct host_process {
  std::size_t first_event = 0;
  std::uint64_t resumed = 0;
  std::vector<const run_history::closed_round*> rounds{};
};

/// By host, in the order of their starts.
std::map<std::size_t, std::vector<host_process>> processes_of_hosts(const run_history& history) {
  std::map<std::size_t, std::vector<host_process>> all;
  for (std::size_t i = 0; i < history.events.size(); ++i) {
    const auto& event = history.events[i];
    if (const auto* start = std::get_if<run_history::started>(&event.what))
      all[event.host].push_back({i, start->resumed.value});
  }
  for (const auto& closed : history.rounds) {
    auto& own = all.at(closed.host);
    const auto later =
        std::ranges::lower_bound(own, closed.events_before, {}, &host_process::first_event);
    (later - 1)->rounds.push_back(&closed);
  }
  return all;
}

bool is_host_among(const run_history& history, std::size_t host,
                   const std::set<std::string>& names) {
  const auto& list = history.options.hosts.list;
  return host < list.size() && names.contains(list[host].name);
}

/// An asynchronous root numbers the rounds by itself, and uses each update once.
std::uint64_t rounds_worked_at(const run_history& history, std::size_t host, std::uint64_t last) {
  const bool counts_updates =
      history.graph->aggregators() > 0 && history.options.rounds.mode == round_mode::asynchronous;
  std::set<std::uint64_t> rounds;
  std::uint64_t updates = 0;
  for (const auto& work : history.work) {
    if (work.host != host) continue;
    ++updates;
    if (work.round.value <= last) rounds.insert(work.round.value);
  }
  return counts_updates ? updates : rounds.size();
}

}  // namespace

void check_trained_rounds(const run_history& history, invariant_checks& checks) {
  const auto& list = history.options.hosts.list;
  std::uint32_t node = 0;
  for (std::size_t site = 0; site < list.size(); ++site) {
    bool is_honest = true;
    for (std::size_t i = 0; i < list[site].nodes; ++i)
      is_honest = history.is_honest({node++}) && is_honest;
    for (const auto& result : history.results) {
      if (!is_honest || !result.agreed || result.agreed->signatures.empty()) continue;
      const auto& record = result.agreed->record;
      if (site >= record.sites.size()) continue;
      const auto worked = rounds_worked_at(history, site, record.rounds);
      checks.check(invariant::trained_rounds, record.sites[site].rounds <= worked, [&] {
        return std::format("host {} signs {} rounds of {}, which has trained in {}", result.host,
                           record.sites[site].rounds, list[site].name, worked);
      });
    }
  }
}

void check_kept_state(const run_history& history, const std::set<std::string>& undisturbed,
                      invariant_checks& checks) {
  const auto& o = history.options;
  const auto all = processes_of_hosts(history);
  // A root repeats so many rounds from its checkpoint, which keeps the run exact.
  const auto repeated_max = std::max<std::uint64_t>(o.checkpoint.every, 1) + 1;
  const auto vouchers = 2 * aggregation::byzantine_max(o.aggregation, history.graph->nodes()) + 1;
  const auto holders_before = [&](std::size_t event) {
    std::size_t nodes = 0;
    for (const auto& [host, processes] : all) {
      const auto is_later_state = [&](const run_history::closed_round* closed) {
        return closed->events_before <= event && closed->report.round > repeated_max;
      };
      if (is_host_among(history, host, undisturbed) && processes.size() == 1 &&
          std::ranges::any_of(processes.front().rounds, is_later_state))
        nodes += o.hosts.list[host].nodes;
    }
    return nodes;
  };
  const auto trains_first_round = [](const run_history::closed_round* closed) {
    return closed->report.round == 1 && closed->report.accepted > 0;
  };
  for (const auto& [host, processes] : all) {
    for (std::size_t i = 1; i < processes.size(); ++i) {
      const auto holders = holders_before(processes[i].first_event);
      if (holders < vouchers) continue;
      const bool goes_back = std::ranges::any_of(processes[i].rounds, trains_first_round);
      checks.check(invariant::state_is_kept, !goes_back, [&] {
        return std::format("host {} trains round 1 again, and {} nodes hold a later state", host,
                           holders);
      });
    }
  }
}

void check_saved_work(const run_history& history, const std::set<std::string>& saving,
                      invariant_checks& checks) {
  const auto interval = history.options.checkpoint.interval;
  for (const auto& [host, processes] : processes_of_hosts(history)) {
    for (std::size_t i = 1; i < processes.size() && is_host_among(history, host, saving); ++i) {
      const auto& before = processes[i - 1].rounds;
      if (before.empty()) continue;
      std::uint64_t due = 0;
      for (const auto* closed : before) {
        // A restarted root may have taken the host back.
        const bool is_old = closed->at + interval <= before.back()->at;
        due = is_old ? closed->report.round : std::min(due, closed->report.round);
      }
      checks.check(invariant::work_is_saved, processes[i].resumed >= due, [&] {
        return std::format(
            "host {} resumes after round {}, and had closed round {} an interval "
            "before round {}",
            host, processes[i].resumed, due, before.back()->report.round);
      });
    }
  }
}

}  // namespace starling::actors
