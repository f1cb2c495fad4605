
#include "actors/metrics/metric_text_driver.hpp"
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/fleet/metrics_flag.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/server/federation/pages/controls.hpp"
#include "deploy/server/federation/site/site_page_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "deploy/server/live/live_site_driver.hpp"

namespace starling::deploy::federation {

namespace {

struct site_arguments {
  std::string folder, metrics, study;
  std::string page = "127.0.0.1:0";
};

std::string site_metrics(const json& view) {
  using actors::metric_text;
  std::map<std::string, double> spent, budgets;
  const auto offer = view.get<site_offer>();
  for (const auto& [name, privacy] : offer.datasets) {
    spent[name] = privacy.spent;
    if (privacy.budget > 0) budgets[name] = privacy.budget;
  }
  std::map<std::string, double> runs{{"pending", 0}, {"ready", 0}, {"running", 0}};
  double awaiting = 0;
  for (const auto& run : view.at("runs")) {
    if (!run.value("is_active", false)) continue;
    if (run.contains("disclosure")) ++awaiting;
    if (const auto state = runs.find(run.at("state")); state != runs.end()) ++state->second;
  }
  return metric_text("starling_site_connected", "1 while the site is connected to the hub.", "site",
                     {{view.value("name", ""), view.at("connected") == true ? 1 : 0}}) +
         metric_text("starling_site_runs", "Runs at this site, by state.", "state", runs) +
         metric_text("starling_site_awaiting_approval", "Runs that wait for a site's data steward.",
                     "site", {{view.value("name", ""), awaiting}}) +
         metric_text("starling_federation_rejected_total", "Denied plans and rejected messages.",
                     view.value("rejected", 0.0)) +
         metric_text("starling_dataset_epsilon", "Privacy spent on a data set.", "dataset", spent) +
         metric_text("starling_dataset_epsilon_budget", "Privacy budget of a data set.", "dataset",
                     budgets);
}

bool is_ready(const json& view) {
  return view.at("connected") == true && view.value("problem", "").empty();
}

live_site::standing site_page(const member& self, site& served) {
  live_site::standing page;
  page.routes = steward_routes(self, served);
  page.script = workspace_script("api/v1/site/page");
  page.metrics_token = token_in(self, "metrics.token");
  page.metrics = [&served] { return site_metrics(served.view()); };
  page.check_ready = [&served] {
    if (!is_ready(served.view()))
      throw http_error(503, "not_ready",
                       "the hub is not connected, or site.yaml or a ledger needs the steward");
  };
  page.add_parts = [](auto& parts) { parts["title"] = ""; };  // the workspace has it
  return page;
}

void serve_site(const site_arguments& a) {
  require(transports::names_loopback(a.page), "--page: a site's page listens on loopback only");
  const auto self = member::open(a.folder, {"site"});
  const auto lock = lock_file(self.folder / "serve.lock", false);
  const auto token = token_in(self, "token");
  prepare_to_serve(self);
  site served(self, log_line_of_run);
  live_site page({a.page, token});
  page.open(site_page(self, served));
  const auto metrics = open_metrics_page(
      a.metrics, transports::names_loopback(a.metrics) ? "" : token_in(self, "metrics.token"));
  if (metrics) metrics->show_text([&served] { return site_metrics(served.view()); });
  log_line("page at " + page.url() + ", with the token in " + (self.folder / "token").string());
  work_has_begun();
  served.serve([&] {
    if (metrics) metrics->set_ready(is_ready(served.view()));
    return asked_to_end().load();
  });
}

void print_checks(const site_arguments& a) {
  table_rows rows{{"check", "result", "finding"}};
  bool passed = true;
  const auto self = member::open(a.folder, {"site"});
  use_folder_environment(self);
  const auto findings = check_site(self, a.study);
  std::string proposals;
  for (const auto& one : findings) {
    if (!one.proposal.empty()) proposals += '\n' + one.proposal;
    rows.push_back({one.subject, one.remedy.empty() ? "ok" : "FAILED", one.text});
    if (!one.remedy.empty()) rows.push_back({"", "remedy", one.remedy});
    passed = passed && one.remedy.empty();
  }
  print(text_table(rows) + proposals);
  if (!passed) throw std::runtime_error("the site is not ready");
}

}  // namespace

void add_site_commands(CLI::App& group) {
  using arguments = site_arguments;
  subcommand<arguments> serve(
      group, "serve", "Connect to the hub, and take part in the runs that the policy allows",
      serve_site);
  subcommand<arguments> check(
      group, "check", "Test the connection, clock, certificate, data and disk", print_checks);
  for (auto* one : {&serve, &check}) one->option("DIR", &arguments::folder, "The site's folder");
  check.option("--study", &arguments::study,
               "Compare the tables with this study's variables. Default: with those of the latest "
               "`program check`",
               "FILE");
  serve.option("--page", &arguments::page,
               "Loopback address of the site's page. Default: a free port, which is printed",
               "HOST:PORT");
  add_metrics_flag(serve.app, serve.arguments->metrics);
  add_log_flag(serve.app);
  add_steward_commands(group);
  add_unit_command(group, "site");
  add_score_command(group);
}

}  // namespace starling::deploy::federation
