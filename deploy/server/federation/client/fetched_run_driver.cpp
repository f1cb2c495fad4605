#include "deploy/server/federation/client/fetched_run_driver.hpp"

#include <algorithm>

#include "actors/core/identity/agreement_message.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/server/federation/plan/views.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/inputs/site_factors.hpp"

namespace starling::deploy::federation {

namespace {

file_list fetched_files(const fs::path& folder) {
  auto files = files_in(folder);
  files.erase(fetched_index);
  files.erase("redrawn.html");
  return files;
}

/// Empty unless a site has unit factors.
std::string site_factors_text(const checked_results& results) {
  std::map<std::string, std::map<std::string, double>> factors;
  for (const auto& [site, result] : results.by_site) factors[site] = result.factors;
  return std::ranges::all_of(factors, [](const auto& one) { return one.second.empty(); })
             ? ""
             : as_text(factors);
}

void check_cosigned_model(const run_plan& plan, const checked_results& results,
                          const fs::path& folder) {
  if (results.cosigned_model.empty() || plan.has_code() ||
      !results.files.contains("model.safetensors"))
    return;
  const auto model = optimizers::from_safetensors(read_file(folder / "model.safetensors"));
  messages::content_hash hash;
  if (model) hash.add(model->parameters.bytes());
  require(model && hash.hex() == results.cosigned_model,
          "the model is not the one in the hosts' result record");
}

}  // namespace

names cosigners_of(const run_plan& plan, const json& record) {
  run_result read;
  names sites;
  if (!record.is_object() || read_record({{"result_record", record}}, read) || !read.agreed)
    return sites;
  for (const auto& site : plan.sites) {
    const auto one =
        std::ranges::find(read.agreed->signatures, site, &signed_result::signature::host);
    if (one != read.agreed->signatures.end() &&
        actors::signer_of_record(read.agreed->record, one->value) == plan.peers.at(site))
      sites.push_back(site);
  }
  return sites;
}

void complete_fetched(const member& self, const known_run& run, const fs::path& folder) {
  check_cosigned_model(run.plan, run.results, folder);
  auto derived = run.directory_files();
  derived["report.html"] = result_html(run);
  derived[optimizers::site_factors_file_name] = site_factors_text(run.results);
  auto files = run.results.files;
  for (const auto& [name, content] : derived) {
    if (!content.empty() && files.emplace(name, hashes_of_content(content)).second)
      write_file(folder / name, content);
  }
  json index{
      {"plan", run.state.at("plan")}, {"results", run.state.at("results")}, {"files", files}};
  if (id_of(*self.key) != run.plan.signer) index["rosters"] = self.stored_roster().documents();
  write_file(folder / fetched_index, as_text(signed_json("fetched run 1", index, *self.key)));
}

known_run read_fetched(const fs::path& folder) {
  require(fs::exists(folder / fetched_index),
          folder.string() + " is not a result from `starling federation fetch`");
  const auto index = verified_json("fetched run 1", read_json(folder / fetched_index));
  const auto plan = run_plan::read(index.at("plan"));
  roster members;
  for (const auto& document : index.value("rosters", json::array()))
    members.absorb(roster::read(document, plan.federation));
  require(index.at("signer") == plan.signer ||
              members.shares_run(members.name_of(index.at("signer"), "researcher"), plan.project,
                                 plan.researcher),
          "no researcher of the run has signed the list of files");
  return {index, plan, check_results(plan, index.at("results"), cosigners_of)};
}

json verify_fetched(const fs::path& folder, const std::string& signer) {
  auto [index, plan, results, estimates] = read_fetched(folder);
  auto expected = results.files;
  for (const auto* name : {"report.html", "run.json", "rounds.csv"}) {
    if (index.at("files").contains(name))
      expected.emplace(name, index.at("files").at(name).get<names>());
  }
  expected.erase("redrawn.html");
  if (fs::exists(folder / "redrawn.html"))
    results.warnings.emplace_back("redrawn.html is not signed");
  // A researcher of release 0.3.0 does not write that file.
  if (index.at("files").contains(optimizers::site_factors_file_name))
    expected.emplace(optimizers::site_factors_file_name, names{sha256(site_factors_text(results))});
  const auto present = fetched_files(folder);
  for (const auto& [path, hashes] : expected)
    require(present.contains(path) && present.at(path) == hashes, path + " was changed or removed");
  for (const auto& file : present)
    require(expected.contains(file.first), file.first + " was added");
  check_cosigned_model(plan, results, folder);
  names sites;
  bool trusted = signer == plan.signer || index.at("signer") == signer;
  for (const auto& [site, result] : results.by_site) {
    sites.push_back(site);
    trusted = trusted || (signer == plan.peers.at(site) && result.files == results.files);
  }
  require(trusted || signer.empty(), signer + " has signed neither the plan nor these files");
  return {{"status", "intact"},        {"run_id", plan.id},         {"signer", plan.signer},
          {"signer_trusted", trusted}, {"files", present.size()},   {"result_signers", sites},
          {"notes", results.warnings}, {"figures", results.figures}};
}

}  // namespace starling::deploy::federation
