#include "deploy/server/federation/client/researcher_driver.hpp"

#include <algorithm>

#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/workloads/script/script_plug_ins.hpp"
#include "deploy/experiments/sweep/variations.hpp"
#include "deploy/library/extension/start_model.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/views.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/inputs/site_factors.hpp"

namespace starling::deploy::federation {

namespace {

template <class T>
T configured(messages::result<T, config_error> read) {
  if (!read) throw std::invalid_argument(to_string(read.error()));
  return *std::move(read);
}

/// A name is looked for in the code's folder first.
std::string script_among_code(const submission& what) {
  if (what.code.empty()) return fs::path(what.script).filename();
  const auto inside = fs::path(what.code) / what.script;
  const auto file = fs::is_regular_file(inside) ? inside : fs::path(what.script);
  std::string name = fs::relative(file, what.code);
  require(fs::is_regular_file(file) && !name.starts_with(".."),
          "--script: " + what.script + " is not a file in " + what.code);
  return name;
}

fs::path start_model_in(const fs::path& given) {
  auto file = given;
  if (fs::is_directory(given))
    file /= fs::exists(given / actors::federation::model_files.front())
                ? actors::federation::model_files.front()
                : actors::federation::model_files.back();
  require(fs::is_regular_file(file), "--start-from: " + file.string() + ": no such file");
  return file;
}

void require_native_model(const fs::path& file) {
  const auto notes = notes_of_model(file);
  require(!notes.contains("members") || notes.at("members") != "python",
          file.string() +
              ": only its own code can evaluate a model from Python\nhint: submit the swarm file "
              "with --script, --start-from, --set script.train=false and --set rounds.max=1");
}

/// Sets the kind and the settings. Returns the file or folder that goes with the plan, if any.
fs::path read_submission(const submission& what, run_plan& plan) {
  const fs::path file = what.file;
  fs::path attached = file;
  plan.label = file.empty() ? "check" : fs::weakly_canonical(file).stem();
  if (!what.variables.empty()) {
    plan.kind = "check";
    plan.settings["data.variables"] = json::parse(what.variables);
  } else if (fs::exists(file / "pyproject.toml")) {
    plan.kind = "flower";
  } else if (fs::is_directory(file) || file.extension() == ".safetensors") {
    plan.kind = "evaluation";
    if (fs::is_directory(file)) attached /= "model.safetensors";
  } else if (file.extension() == ".onnx") {
    plan.kind = "statistics";
  } else {
    add_settings(plan, configured(parse_document_file(file, "a swarm file")), what.file);
    attached = what.code.empty() ? what.script : what.code;
    if (!attached.empty()) plan.kind = "client";
  }
  require(what.code.empty() || (plan.kind == "client" && fs::is_directory(attached)),
          "--code names a folder, and goes with a swarm file");
  require(what.script.empty() || plan.kind == "client", "--script goes with a swarm file");
  require(what.start_from.empty() || !what.script.empty(),
          "--start-from needs --script; other code loads its starting model from its own folder");
  require(attached.empty() || fs::exists(attached), attached.string() + ": no such file");
  for (const auto& set : what.sets) add_setting(plan, configured(parse_set(set)));
  for (const auto& set : what.config) add_config(plan, set);
  require(!plan.dataset.empty(),
          what.file + ": name the sites' data set, with data.name or --data");
  return attached;
}

void choose_sites(const submission& what, const json& known, const roster& members,
                  run_plan& plan) {
  plan.sites = what.sites;
  for (const auto& site : known) {
    if (what.sites.empty() && site.at("datasets").contains(plan.dataset))
      plan.sites.push_back(site.at("name"));
  }
  require(!plan.sites.empty(),
          "no site offers the data set " + plan.dataset + "; see `starling federation sites`");
  for (const auto& site : plan.sites) {
    require(members.members.contains(site), "no site is named " + site);
    plan.peers[site] = members.members.at(site).peer;
  }
  plan.minimum = what.minimum > 0 ? what.minimum : plan.sites.size();
  plan.roster_version = members.version;
}

/// Finds what the sites would find, since they can say little about a failure.
void check_plan(const run_plan& plan) try {
  auto options = options_of(plan);
  options.checkpoint.path = "checkpoint";
  if (options.checkpoint.every > 0) options.checkpoint.key = "key";
  if (plan.kind == "training")
    actors::plan_swarm(options, {}, {.known = actors::run_context::stage::task, .site_data = true});
  if (plan.has_script()) actors::plan_swarm(options, actors::plug_ins_of_scripts(), {});
} catch (const invalid_swarm& error) {
  const std::string text = error.what();
  throw std::invalid_argument(text.starts_with(error.key()) ? text : error.key() + ": " + text);
}

file_list fetched_files(const fs::path& folder) {
  auto files = files_in(folder);
  files.erase(fetched_index);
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

json researcher::sign(const submission& what) {
  run_plan base;
  base.federation = self_.authority;
  base.researcher = self_.name;
  const auto attached = read_submission(what, base);
  file_list local;
  const bool has_folder = base.has_code() && fs::is_directory(attached);
  if (!what.script.empty()) base.settings["script.file"] = script_among_code(what);
  if (base.kind == "evaluation") require_native_model(attached);
  if (has_folder) {
    base.files = local = files_in(attached);
  } else if (!attached.empty()) {
    const std::string name = base.has_code()             ? attached.filename()
                             : base.kind == "statistics" ? "program.onnx"
                                                         : "model.safetensors";
    base.files[name] = local[attached.filename()] = hashes_of(attached);
  }
  if (!what.start_from.empty()) {
    const auto start = fs::absolute(start_model_in(what.start_from));
    base.files[actors::federation::start_model_file] = local[start] = hashes_of(start);
  }
  std::vector<varied_key> varied;
  for (const auto& one : what.over) varied.push_back(configured(parse_over(one)));
  const auto known = hub_.ask("GET", "sites");
  const auto members = hub_.merge_rosters(known);
  auto plans = json::array();
  for (const auto& values : configured(combinations(varied))) {
    auto plan = base;
    plan.nonce = fresh_id();
    for (const auto& value : overrides_of(varied, values)) add_setting(plan, value);
    if (!varied.empty()) plan.label += ' ' + in_words(varied, values);
    choose_sites(what, known.at("sites"), members, plan);
    plans.push_back(signed_json("plan 1", plan, *self_.key));
    check_plan(run_plan::read(plans.back()));
  }
  hub_.upload(has_folder ? attached : attached.parent_path(), local);
  return {{"plans", plans}};
}

names researcher::submit(const submission& what) {
  const auto body = sign(what);
  hub_.ask("POST", "runs", body);
  names ids;
  for (const auto& plan : body.at("plans")) ids.push_back(run_plan::read(plan).id);
  return ids;
}

json researcher::run(const std::string& id, const std::string& action) {
  require(id.size() >= 6 && messages::is_lowercase_hex(id, id.size()),
          "'" + id + "' is not a run (accepted: at least 6 digits of its id)");
  return action.empty() ? hub_.ask("GET", "runs/" + id)
                        : hub_.ask("POST", "runs/" + id + '/' + action);
}

checked_results researcher::fetch(const std::string& id, const fs::path& folder) {
  const auto known = run(id);
  if (known.at("results").empty())
    throw std::runtime_error("run " + short_id(id) + " has no result; its state is " +
                             known.value("state", ""));
  const auto marker = folder / (".run-" + short_id(known.at("id")));
  require(!fs::exists(folder) || fs::is_empty(folder) || fs::exists(marker),
          folder.string() + " holds other files; name a new folder");
  try {
    const auto plan = run_plan::read(known.at("plan"));
    require(
        plan.id.starts_with(id) && known.at("id") == plan.id && plan.signer == id_of(*self_.key),
        "it is the result of another plan");
    auto results = check_results(plan, known.at("results"), cosigners_of);
    if (folder.empty()) return results;
    require(!results.files.contains(fetched_index),
            "a site has sent a file with the name of the index");
    write_file(marker, "");
    hub_.download(results.files, folder);
    if (!results.files.contains("report.html"))
      write_file(folder / "report.html", result_html(plan, results));
    check_cosigned_model(plan, results, folder);
    auto files = results.files;
    if (const auto text = site_factors_text(results);
        !text.empty() && !files.contains(optimizers::site_factors_file_name)) {
      write_file(folder / optimizers::site_factors_file_name, text);
      files[optimizers::site_factors_file_name] =
          hashes_of(folder / optimizers::site_factors_file_name);
    }
    files["report.html"] = hashes_of(folder / "report.html");
    write_file(folder / fetched_index,
               as_text(signed_json(
                   "fetched run 1",
                   {{"plan", known.at("plan")}, {"results", known.at("results")}, {"files", files}},
                   *self_.key)));
    return results;
  } catch (const std::invalid_argument& error) {
    throw std::runtime_error("the result of run " + short_id(id) + " is rejected: " + error.what());
  }
}

json verify_fetched(const fs::path& folder, const std::string& signer) {
  const auto index = verified_json("fetched run 1", read_json(folder / fetched_index));
  const auto plan = run_plan::read(index.at("plan"));
  require(index.at("signer") == plan.signer, "the researcher has not signed the list of files");
  const auto results = check_results(plan, index.at("results"), cosigners_of);
  auto expected = results.files;
  expected.emplace("report.html", index.at("files").at("report.html").get<names>());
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
  bool trusted = signer == plan.signer;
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
