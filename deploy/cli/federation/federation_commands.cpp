#include "deploy/cli/federation/federation_commands.hpp"

#include "actors/core/reports/run_event.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/programs/table_findings.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/server/federation/site/site_record_driver.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

void print(const std::string& text) {
  if (print_text(text) != exit_success) throw std::runtime_error("stdout cannot be written");
}

namespace {

std::string findings_on(const std::string& folder, const std::string& signer, bool as_json) try {
  if (!fs::exists(fs::path(folder) / fetched_index)) return "";
  const auto found = verify_fetched(folder, signer);
  if (as_json) return found.dump(2) + '\n';
  auto text = "intact: " + found.at("files").dump() + " files\nplan signed by " +
              found.value("signer", "") + "\nresult of run " + found.value("run_id", "") +
              " signed by " + messages::listed(found.at("result_signers").get<names>()) + '\n';
  for (const auto& note : found.at("notes")) text += note.get<std::string>() + '\n';
  return text + (signer.empty() ? "Checked integrity only: name the researcher or site that you "
                                  "trust with --signer.\n"
                                : "");
} catch (const std::exception& error) {
  throw std::runtime_error(folder + " does not verify: " + error.what());
}

std::string findings_on_record(const std::string& folder, const std::string& signer,
                               const names& results, bool as_json) try {
  const auto found = verify_record(folder, signer, results);
  if (found.is_null()) return "";
  if (as_json) return found.dump(2) + '\n';
  return "intact: a site's record of " + found.at("records").dump() + " entries\nsigned by " +
         found.value("signer", "") + '\n' +
         (results.empty()
              ? "An earlier copy would verify too: name a recent fetched result with "
                "--witness-dir.\n"
              : "It has all entries up to the release of " + messages::listed(results) + ".\n");
} catch (const std::exception& error) {
  throw std::runtime_error(folder + " does not verify: " + error.what());
}

submission submission_for(const federation_request& request) {
  submission what;
  what.sites = request.sites;
  what.project = request.project;
  what.tags = request.tags;
  return what;
}

fs::path submit_program(const federation_request& request, const std::string& bytes,
                        const names& sets, const std::string& report) {
  const auto& folder = request.researcher;
  researcher self(folder);
  require(!fs::exists(report) || fs::is_empty(report),
          report + " holds other files; name a new folder");
  auto what = submission_for(request);
  what.file = fs::path(folder) / "programs" / (short_id(sha256(bytes)) + ".onnx");
  what.sets = sets;
  write_file(what.file, bytes);
  const auto id = self.submit(what).front();
  auto results = report.empty() ? fs::path(folder) / "results" / short_id(id) : fs::path(report);
  await_result(self, id, results);
  return results;
}

/// The hub's last word on a site that has no result. It is not signed.
std::string why_unchecked(const json& run, const std::string& site) {
  const auto reasons = run.value("site_reasons", json::object());
  return messages::printable(reasons.value(site, "it has not answered"));
}

int check_sites(const federation_request& request, const std::string& dataset,
                const std::string& variables) {
  researcher self(request.researcher);
  auto what = submission_for(request);
  what.variables = variables;
  what.sets = {"data.name=" + dataset};
  what.minimum = 1;
  const auto id = self.submit(what).front();
  const auto run = follow(self, id);
  const auto plan = run_plan::read(run.at("plan"));
  const auto results = run.at("results").empty() ? checked_results() : self.fetch(id).results;
  std::vector<names> rows{{"site", "variable", "finding"}};
  bool passes = true;
  for (const auto& site : plan.sites) {
    const auto own = results.by_site.find(site);
    if (own == results.by_site.end()) {
      rows.push_back({site, "", "NOT CHECKED: " + why_unchecked(run, site)});
      passes = false;
      continue;
    }
    if (own->second.warnings.empty()) rows.push_back({site, "", "fits"});
    for (const auto& one : own->second.warnings) {
      const auto cause = run_cause_named(one.cause);
      rows.push_back({site, messages::printable(one.subject),
                      (is_mere_note(cause) ? "note: " : "") + std::string(public_sentence(cause))});
      passes = passes && is_mere_note(cause);
    }
  }
  print(text_table(rows) +
        (passes ? ""
                : "At a site, `starling site check` shows the values and proposes a mapping.\n"));
  return passes ? exit_success : exit_failed;
}

}  // namespace

}  // namespace starling::deploy::federation

namespace starling::deploy {

void register_federation(command_registry& into) {
  into.commands.add([](CLI::App& program, const auto&, int&) {
    auto& group = *program
                       .add_subcommand("federation",
                                       "Set sites up once, then submit runs to them through a hub")
                       ->require_subcommand(1);
    federation::add_hub_commands(group);
    federation::add_project_commands(group);
    federation::add_researcher_commands(group);
    federation::add_run_list_commands(group);
    federation::add_demo_command(group);
    federation::add_site_commands(
        *program.add_subcommand("site", "Serve a site of a federation, and decide on its runs")
             ->require_subcommand(1));
  });
  into.verify_fetched_run = federation::findings_on;
  into.simulate_federations = federation::simulate_federations;
  into.verify_site_record = federation::findings_on_record;
  into.expire_site = federation::expire_site;
  into.check_sites = federation::check_sites;
  into.submit_program = federation::submit_program;
}

}  // namespace starling::deploy
