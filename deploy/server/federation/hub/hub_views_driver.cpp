
#include "actors/metrics/metric_text_driver.hpp"
#include "deploy/report/tiles.hpp"
#include "deploy/server/federation/hub/hub_driver.hpp"
#include "deploy/server/federation/plan/views.hpp"

namespace starling::deploy::federation {

json hub::sites() {
  auto all = json::array();
  for (const auto& [name, entry] : roster_.members) {
    if (entry.role != "site") continue;
    all.emplace_back(store_.offer(entry.peer))
        .update({{"name", name}, {"peer", entry.peer}, {"connected", connected_.contains(name)}});
  }
  return all;
}

json hub::runs(std::size_t count) {
  auto all = json::array();
  for (const auto* state : {"running", "waiting"}) {
    for (const auto& run : queue_.runs) {
      if (run.order.state == state && all.size() < count) all.push_back(run.summary());
    }
  }
  for (auto& stored : store_.summaries(count)) {
    if (queue_.find(stored.at("id")) == nullptr) all.push_back(std::move(stored));
  }
  return all;
}

void hub::add_parts(std::map<std::string, std::string>& parts) {
  const std::scoped_lock lock(mutex_);
  const auto members = sites();
  const auto latest = runs(20);
  const auto counts = store_.counts();
  const auto count = [&](const char* state) {
    return std::to_string(static_cast<std::uint64_t>(counts.at(state)));
  };
  parts["title"] = "<h1>Federation</h1>";
  parts["tiles"] = tile("Sites", std::to_string(members.size()),
                        std::to_string(connected_.size()) + " connected") +
                   tile("Running", count("running"), count("waiting") + " waiting") +
                   tile("Finished", count("finished"),
                        count("failed") + " failed, " + count("denied") + " denied");
  parts["sites"] = table_html("Sites", sites_table(members));
  parts["runs"] = table_html("Runs", runs_table(latest));
  std::vector<std::pair<std::string, curve_points>> curves;
  for (const auto& run : latest) {
    if (!run.at("curve").empty() && curves.size() < 4)
      curves.emplace_back(short_id(run.at("id")) + ' ' + run.value("name", ""),
                          run.at("curve").get<curve_points>());
  }
  parts["curves"] = curves_html(curves, "On the held-out rows of the run's first site.");
}

std::string hub::metrics() {
  using actors::labelled_metric_text;
  using actors::metric_text;
  const std::scoped_lock lock(mutex_);
  actors::labelled_series connected, spent, budgets, rounds, phases, slowest;
  for (const auto& site : sites()) {
    const std::string name = site.at("name");
    connected[{name}] = connected_.contains(name) ? 1 : 0;
    const auto offer = site.get<site_offer>();
    for (const auto& [dataset, privacy] : offer.datasets) {
      spent[{name, dataset}] = privacy.spent;
      if (privacy.budget > 0) budgets[{name, dataset}] = privacy.budget;
    }
  }
  for (const auto& run : queue_.runs) {
    const auto id = short_id(run.order.id);
    for (const auto& site : run.in_state({"running"})) {
      const auto& status = run.statuses.at(site);
      rounds[{id, site}] = static_cast<double>(status.round);
      for (const auto& [phase, seconds] : status.phases) phases[{id, site, phase}] = seconds;
      if (site == run.sites().front() && !status.slowest.empty()) slowest[{id, status.slowest}] = 1;
    }
  }
  return metric_text("starling_federation_runs", "Runs by state.", "state", store_.counts()) +
         metric_text("starling_federation_rejected_total", "Rejected requests and messages.",
                     rejected_) +
         metric_text("starling_federation_links_total",
                     "Links between sites that the hub has relayed.", relayed_) +
         labelled_metric_text("starling_site_connected",
                              "1 while the site is connected to the hub.", {"site"}, connected) +
         labelled_metric_text("starling_dataset_epsilon", "Privacy spent on a data set.",
                              {"site", "dataset"}, spent) +
         labelled_metric_text("starling_dataset_epsilon_budget", "Privacy budget of a data set.",
                              {"site", "dataset"}, budgets) +
         labelled_metric_text("starling_federation_round", "The last round that a site has closed.",
                              {"run", "site"}, rounds) +
         labelled_metric_text("starling_federation_round_seconds",
                              "Time of a site's latest rounds, by phase.", {"run", "site", "phase"},
                              phases) +
         labelled_metric_text("starling_federation_slowest_site",
                              "1 for the site whose update came last.", {"run", "site"}, slowest);
}

void hub::check_ready() {
  const std::scoped_lock lock(mutex_);
  if (!problem_.empty()) throw http_error(503, "failed", problem_);
}

}  // namespace starling::deploy::federation
