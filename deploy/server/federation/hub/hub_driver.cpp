#include "deploy/server/federation/hub/hub_driver.hpp"

#include "actors/federation/hub/run_store_driver.hpp"
#include "actors/metrics/metric_text_driver.hpp"
#include "actors/system/network_storage_driver.hpp"
#include "deploy/report/tiles.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/client/researcher_driver.hpp"

namespace starling::deploy::federation {

namespace {

hub_services services_of(const member& self, const log_function& log,
                         std::function<void(const std::string&)> on_removed) {
  hub_services services{{}, {}, std::move(on_removed), {}, cosigners_of};
  services.changed_roster = [self, known = std::string()](const json& document) mutable {
    if (!document.is_null()) self.accept_roster(document);
    const auto others = self.folder / "rosters.json";
    auto text =
        read_file(self.folder / "roster.json") + (fs::exists(others) ? read_file(others) : "");
    auto changed = text == known ? std::nullopt : std::optional(self.stored_roster());
    known = std::move(text);
    return changed;
  };
  services.begin_reading = [folder = self.folder] {
    return [requests = confirmation_requests(folder)] { confirm(requests); };
  };
  services.store_spending = [folder = self.folder](const std::vector<json>& claims) {
    write_file(folder / "spending.json", as_text({{"claims", claims}}));
  };
  services.log = [log](const hub_effects::log& line) {
    log(line.run, 0, log_prefix(line.severity) + line.text);
  };
  services.retention =
      std::llround(read_json(self.folder / "hub.json").value("retention_days", 0.0) * 86'400'000);
  return services;
}

}  // namespace

hub::hub(member self, log_function log, std::function<void(const std::string&)> on_removed)
    : self_(std::move(self)),
      log_(std::move(log)),
      sessions_(self_.for_links()),
      service_(self_.folder, {self_.key, self_.authority, {}, {}, self_.spending()}, sessions_,
               services_of(self_, log_, std::move(on_removed))),
      acceptor_([this](const json& request, const auto& channel) {
        const auto [bridge, side] = service_.link(request);
        return bridge->attach(side, channel);
      }) {
  service_.members();  // throws if the roster is damaged
  if (const auto warning = actors::network_storage_warning(self_.folder); !warning.empty())
    log_("", 0, "warning: " + warning);
}

void hub::stop() {
  service_.ignore_sessions();
  sessions_.stop();
}

bool hub::is_idle() {
  return service_.view().counts.at("running") == 0;
}

void hub::check_ready() {
  if (const auto problem = service_.view().problem; !problem.empty())
    throw http_error(503, "failed", problem);
}

void hub::add_parts(std::map<std::string, std::string>& parts) {
  const auto view = service_.view();
  const auto count = [&](const char* state) {
    return std::to_string(static_cast<std::uint64_t>(view.counts.at(state)));
  };
  const auto connected = std::count_if(view.sites.begin(), view.sites.end(), [](const json& site) {
    return site.at("connected") == true;
  });
  parts["title"] = "";  // the workspace has it
  parts["tiles"] =
      tile("Sites", std::to_string(view.sites.size()), std::to_string(connected) + " connected") +
      tile("Running", count("running"), count("waiting") + " waiting") +
      tile("Finished", count("finished"),
           count("failed") + " failed, " + count("denied") + " denied");
}

std::string hub::metrics() {
  using actors::labelled_metric_text;
  using actors::metric_text;
  const auto view = service_.view();
  actors::labelled_series connected, spent, budgets, rounds, phases, slowest;
  for (const auto& site : view.sites) {
    const std::string name = site.at("name");
    connected[{name}] = site.at("connected") == true ? 1 : 0;
    const auto offer = site.get<site_offer>();
    for (const auto& [dataset, privacy] : offer.datasets) {
      spent[{name, dataset}] = privacy.spent;
      if (privacy.budget > 0) budgets[{name, dataset}] = privacy.budget;
    }
  }
  for (const auto& [run, statuses] : view.working) {
    const auto id = short_id(run);
    for (const auto& [site, status] : statuses) {
      rounds[{id, site}] = static_cast<double>(status.round);
      for (const auto& [phase, seconds] : status.phases) phases[{id, site, phase}] = seconds;
      if (!status.slowest.empty()) slowest[{id, status.slowest}] = 1;
    }
  }
  return metric_text("starling_federation_runs", "Runs by state.", "state", view.counts) +
         metric_text("starling_site_awaiting_approval", "Runs that wait for a site's data steward.",
                     "site", view.awaiting_approval) +
         metric_text("starling_federation_rejected_total", "Rejected requests and messages.",
                     static_cast<double>(rejected_ + view.rejected)) +
         metric_text("starling_federation_links_total",
                     "Links between sites that the hub has relayed.",
                     static_cast<double>(view.relayed)) +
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

void back_up(const member& hub, const fs::path& to) {
  require(!fs::exists(to), to.string() + " exists; name a new folder");
  fs::create_directories(to);
  fs::permissions(to, fs::perms::owner_all);
  // The databases come first, since content is stored before a run refers to it.
  for (const auto* name : {"federation.sqlite", "jobs.sqlite"}) {
    if (fs::exists(hub.folder / name)) copy_database(hub.folder / name, to / name);
  }
  fs::create_directories(hub.folder / "content");
  for (const auto& piece : fs::directory_iterator(hub.folder / "content")) {
    const auto name = piece.path().filename().string();
    if (name.size() != 64) continue;
    write_file(to / "content" / name, read_file(piece));
    fs::last_write_time(to / "content" / name, piece.last_write_time());  // deletion goes by it
  }
  // Without the last of these, an unfinished copy cannot be served.
  for (const auto* name :
       {"gateway.key", "authority.key", "issuer.key", "issuer.pem", "tls.key", "tls.pem", "ca.pem",
        "token", "bans", "metrics.token", "hub.json", "listen", "environment", "spending.json",
        "rosters.json", "roster.json", "member.json"}) {
    if (fs::exists(hub.folder / name)) write_file(to / name, read_file(hub.folder / name));
  }
}

}  // namespace starling::deploy::federation
