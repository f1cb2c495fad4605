
#include "actors/metrics/metric_text_driver.hpp"
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/fleet/metrics_flag.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/plan/views.hpp"
#include "deploy/server/federation/site/site_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "deploy/server/live/live_site_driver.hpp"

namespace starling::deploy::federation {

namespace {

struct site_arguments {
  std::string folder, metrics, reason, code, researcher, dataset, study;
  std::string page = "127.0.0.1:0";
  names runs;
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
  for (const auto& run : view.at("runs")) {
    if (const auto state = runs.find(run.at("state")); state != runs.end()) ++state->second;
  }
  return metric_text("starling_site_connected", "1 while the site is connected to the hub.", "site",
                     {{view.value("name", ""), view.at("connected") == true ? 1 : 0}}) +
         metric_text("starling_site_runs", "Runs at this site, by state.", "state", runs) +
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
  const auto decision = [&self](const http_request& request, const std::string& rest) {
    const bool approves = rest.ends_with("/approve");
    try {
      require(approves || rest.ends_with("/deny"), "accepted: ID/approve, ID/deny");
      decide(self, rest.substr(0, rest.rfind('/')), approves,
             request.body.empty() ? "" : parse_object(request.body).value("reason", ""));
    } catch (const std::invalid_argument& error) {
      throw http_error(400, "invalid", error.what());
    }
    return json_answer({{"message", approves ? "approved" : "denied"}});
  };
  live_site::standing page;
  page.routes = {
      {"POST", "/api/v1/site/runs/*", decision},
      {"GET", "/api/v1/site", [&served](const auto&...) { return json_answer(served.view()); }}};
  page.metrics = [&served] { return site_metrics(served.view()); };
  page.check_ready = [&served] {
    if (!is_ready(served.view()))
      throw http_error(503, "not_ready",
                       "the hub is not connected, or site.yaml or a ledger needs the steward");
  };
  page.add_parts = [&self, &served](auto& parts) {
    const auto view = served.view();
    parts["title"] = "<h1>Site " + escaped(self.name) + "</h1>";
    if (!view.value("problem", "").empty())
      parts["title"] += "<p class=\"detail\">" + escaped(view.value("problem", "")) + "</p>";
    parts["approvals"] = approvals_html(view.at("runs"));
    parts["sites"] = table_html("Data sets", sites_table(json::array({view})));
    parts["runs"] = table_html("Runs", runs_table(view.at("runs")));
  };
  return page;
}

void serve_site(const site_arguments& a) {
  require(transports::names_loopback(a.page), "--page: a site's page listens on loopback only");
  const auto self = member::open(a.folder, {"site"});
  const auto lock = lock_file(self.folder / "serve.lock", false);
  if (!fs::exists(self.folder / "token"))
    write_file(self.folder / "token", fresh_id() + fresh_id() + '\n');
  const auto token = read_passphrase(self.folder / "token");
  if (!token) throw std::invalid_argument(token.error());
  prepare_to_serve(self);
  site served(self, log_line_of_run);
  live_site page({a.page, *token});
  page.open(site_page(self, served));
  const auto metrics = open_metrics_page(a.metrics);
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

void add_steward_commands(CLI::App& group) {
  using arguments = site_arguments;
  subcommand<arguments> approvals(
      group, "approvals", "List the approved code, with its researcher and data set",
      [](const arguments& a) {
        table_rows rows{{"code", "researcher", "data set", "approved with run"}};
        for (const auto& one : code_approvals(member::open(a.folder, {"site"})))
          rows.push_back({short_id(one.hash), one.researcher, one.dataset, short_id(one.run)});
        print(rows.size() > 1 ? text_table(rows) : "No code is approved.\n");
      });
  subcommand<arguments> revoke(
      group, "revoke", "Withdraw the approval of code, and stop it at this site",
      [](const arguments& a) {
        const auto count =
            revoke_code(member::open(a.folder, {"site"}), a.code, a.researcher, a.dataset);
        require(count > 0, "no approval matches; see `starling site approvals`");
        print("approvals revoked: " + std::to_string(count) + '\n');
      });
  subcommand<arguments> reconcile(
      group, "reconcile", "After a restore, add to the ledgers what the site has signed",
      [](const arguments& a) {
        const auto lines = reconcile_ledgers(member::open(a.folder, {"site"}));
        if (lines.empty()) print("No ledger is behind what the site has heard from the hub.\n");
        for (const auto& line : lines) print(line + '\n');
      });
  for (auto* one : {&approvals, &revoke, &reconcile})
    one->option("DIR", &arguments::folder, "The site's folder");
  revoke.option("CODE", &arguments::code, "The code's hash, or its first digits");
  revoke.option("--researcher", &arguments::researcher, "Only for this researcher", "NAME");
  revoke.option("--data", &arguments::dataset, "Only for this data set", "NAME");
}

}  // namespace

void add_site_commands(CLI::App& group) {
  using arguments = site_arguments;
  const auto decides = [](bool approves) {
    return [approves](const arguments& a) {
      for (const auto& run : a.runs) {
        decide(member::open(a.folder, {"site"}), run, approves, a.reason);
        print(short_id(run) + (approves ? " is approved\n" : " is denied\n"));
      }
    };
  };
  subcommand<arguments> serve(
      group, "serve", "Connect to the hub, and take part in the runs that the policy allows",
      serve_site);
  subcommand<arguments> check(
      group, "check", "Test the connection, clock, certificate, data and disk", print_checks);
  subcommand<arguments> pending(
      group, "pending", "Show the runs that await approval, and what would leave",
      [](const arguments& a) {
        const auto runs = pending_runs(member::open(a.folder, {"site"}));
        if (runs.empty())
          print(
              "No run awaits approval.\nIf a run waits for this site all the same, `starling site "
              "check` says why.\n");
        for (const auto& run : runs)
          print("run " + short_id(run.at("id")) + "  " + run.value("name", "") + '\n' +
                run.value("disclosure", "") + '\n');
      });
  subcommand<arguments> approve(group, "approve",
                                "Approve runs, with the code and members that `pending` shows",
                                decides(true));
  subcommand<arguments> deny(group, "deny", "Deny runs, or stop them at this site", decides(false));
  for (auto* one : {&serve, &check, &pending, &approve, &deny})
    one->option("DIR", &arguments::folder, "The site's folder");
  for (auto* one : {&approve, &deny})
    one->option("RUN", &arguments::runs, "A run's id, or its first digits");
  check.option("--study", &arguments::study,
               "Compare the tables with this study's variables. Default: with those of the latest "
               "`program check`",
               "FILE");
  deny.option("--reason", &arguments::reason, "What the researcher is told", "TEXT");
  serve.option("--page", &arguments::page,
               "Loopback address of the site's page. Default: a free port, which is printed",
               "HOST:PORT");
  add_metrics_flag(serve.app, serve.arguments->metrics);
  add_log_flag(serve.app);
  add_steward_commands(group);
  add_unit_command(group, "site");
}

}  // namespace starling::deploy::federation
