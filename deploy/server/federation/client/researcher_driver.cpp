#include "deploy/server/federation/client/researcher_driver.hpp"

#include <algorithm>
#include <set>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/federation/site/grants.hpp"
#include "actors/workloads/script/script_plug_ins.hpp"
#include "deploy/config/key.hpp"
#include "deploy/experiments/sweep/variations.hpp"
#include "deploy/library/extension/start_model.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/state/script_code.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/api/url_query.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"

namespace starling::deploy::federation {

namespace {

template <class T>
T configured(messages::result<T, config_error> read) {
  if (!read) throw std::invalid_argument(to_string(read.error()));
  return *std::move(read);
}

/// A name is looked for in the code's folder first.
std::string script_among_code(const submission& what) {
  if (what.code.empty()) return source_of(what.script, what.module).name;
  const auto inside = fs::path(what.code) / what.script;
  const auto file = fs::is_regular_file(inside) ? inside : fs::path(what.script);
  std::string name = fs::relative(file, what.code);
  require(fs::is_regular_file(file) && !name.starts_with(".."),
          "--script: " + what.script + " is not a file in " + what.code);
  return name;
}

/// Sets `script` to the file of the module that the submission, or else its swarm file, names.
void find_module(submission& what, run_plan& plan) {
  if (what.module.empty()) what.module = plan.settings.value("script.module", "");
  if (what.module.empty()) return;
  const auto folder = !what.code.empty()                        ? fs::path(what.code)
                      : plan.settings.contains("script.module") ? fs::path(what.file).parent_path()
                                                                : fs::path();
  if (what.script.empty()) what.script = fs::absolute(file_of_module(folder, what.module));
  require(fs::exists(what.script) || fs::exists(fs::path(what.code) / what.script),
          what.script + ": no such file; stewards approve the module's code, so it must be sent");
  plan.settings["script.module"] = what.module;
}

bool is_run_id(const std::string& text) {
  return text.size() >= 6 && messages::is_lowercase_hex(text, text.size());
}

/// A file of that name comes first.
bool names_run(const std::string& text) {
  return is_run_id(text) && !fs::exists(text);
}

names model_of(const known_run& run) {
  require(run.plan.trains_in_swarm() && run.results.files.contains(model_files.front()),
          "run " + short_id(run.plan.id) +
              " has no joint model; if each site has its own, fetch the run and name one");
  return run.results.files.at(model_files.front());
}

/// A site gets only the model's file, and could not tell that its run has failed.
void require_usable_model(const fs::path& given) {
  const auto chosen = choose_model(given, model_use::train);
  if (!chosen) require(false, chosen.error());
  require(!optimizers::is_checkpoint(optimizers::containing_file(given)),
          given.string() +
              ": a checkpoint also holds the nodes' states, and is not sent to sites; "
              "take its model out with `starling export --format safetensors`");
}

fs::path start_model_in(const fs::path& given) {
  require_usable_model(given);
  auto file = given;
  if (fs::is_directory(given))
    file /= fs::exists(given / actors::federation::model_files.front())
                ? optimizers::main_model_file(given).filename()
                : fs::path(actors::federation::model_files.back());
  require(fs::is_regular_file(file), "--start-from: " + file.string() + ": no such file");
  return file;
}

void require_native_model(const std::string& name, bool is_native) {
  require(is_native,
          name +
              ": only its own code can evaluate a model from Python\nhint: submit the swarm file "
              "with --script, --start-from, --set script.train=false and --set rounds.max=1");
}

/// An evaluation with noise can have no cohort; its sites then say that the cohort differs.
void inherit_data(const submission& what, const run_plan& trained, run_plan& plan) {
  plan.dataset = trained.dataset;
  const auto sets_noise = [](const std::string& one) {
    return one.starts_with("privacy.epsilon=");
  };
  if (!cohort_of(trained).empty() && std::ranges::none_of(what.sets, sets_noise) &&
      std::ranges::none_of(what.over, sets_noise))
    plan.settings["data.where"] = cohort_of(trained);
}

/// A variable for a key on which the sites decide is meant for this machine's own runs.
void add_variable(run_plan& plan, const override_value& variable) try {
  const key& known = *find_key(variable.key);
  if (known.is_set_by(set_by::plan) || known.is_retired || known.path == "data.name" ||
      known.path == "swarm.name")
    add_setting(plan, variable);
} catch (const std::invalid_argument& why) {
  throw std::invalid_argument(variable.origin + ": " + why.what());
}

/// Sets the kind and the settings. Returns the file or folder that goes with the plan, if any.
fs::path read_submission(submission& what, run_plan& plan) {
  const fs::path file = what.file;
  fs::path attached = file;
  plan.label = file.empty() ? "check" : fs::weakly_canonical(file).stem();
  if (!what.variables.empty()) {
    plan.kind = run_kind::check;
    plan.settings["data.variables"] = json::parse(what.variables);
  } else if (fs::exists(file / "pyproject.toml")) {
    plan.kind = run_kind::flower;
  } else if (fs::is_directory(file) || file.extension() == ".safetensors") {
    plan.kind = run_kind::evaluation;
    require_usable_model(file);
    if (fs::is_directory(file)) attached = optimizers::main_model_file(file);
  } else if (file.extension() == ".onnx") {
    plan.kind = run_kind::statistics;
  } else {
    add_settings(plan, configured(parse_document_file(file, "a swarm file")), what.file);
    for (const auto& variable : what.environment) add_variable(plan, variable);
    find_module(what, plan);
    attached = what.code.empty() ? what.script : what.code;
    if (!attached.empty()) plan.kind = run_kind::client;
  }
  require(what.code.empty() || (plan.kind == run_kind::client && fs::is_directory(attached)),
          "--code names a folder, and goes with a swarm file");
  require((what.script.empty() && what.module.empty()) || plan.kind == run_kind::client,
          "--script goes with a swarm file");
  require(attached.empty() || fs::exists(attached), attached.string() + ": no such file");
  return attached;
}

bool offers_data(const site_offer& offer, const run_plan& plan) {
  if (plan.project.empty()) return offer.datasets.contains(plan.dataset);
  const auto granted = offer.projects.find(plan.project);
  return granted != offer.projects.end() &&
         std::ranges::count(granted->second.datasets, plan.dataset) > 0 &&
         allows(granted->second.allow, plan);
}

/// A repeated plan keeps its sites and its minimum, unless `what` names others.
void choose_sites(const submission& what, const json& known, const roster& members,
                  run_plan& plan) {
  if (!what.sites.empty() || plan.sites.empty()) {
    plan.sites = what.sites;
    for (const auto& site : known) {
      if (what.sites.empty() && offers_data(site, plan)) plan.sites.push_back(site.at("name"));
    }
    plan.minimum = plan.sites.size();
  }
  require(!plan.sites.empty(),
          "no site offers the data set " + plan.dataset +
              (plan.project.empty() ? ""
                                    : " to the project " + plan.project + " for this kind of run") +
              "; see `starling federation sites`");
  for (const auto& site : known) {
    const auto name = site.value("name", "");
    // A site without data sets may not have sent its offer yet.
    require(std::ranges::count(plan.sites, name) == 0 || site.at("connected") != true ||
                site.at("datasets").empty() || !site.get<site_offer>().is_outdated(),
            name + " or the hub " + outdated_peer_text);
  }
  plan.peers.clear();
  for (const auto& site : plan.sites) {
    require(members.members.contains(site), "no site is named " + site);
    plan.peers[site] = members.members.at(site).peer;
  }
  if (what.minimum > 0) plan.minimum = what.minimum;
  plan.roster_version = members.version;
}

bool has_reader_3(const fs::path& model) {
  auto notes = notes_of_model(model);
  return notes.contains(optimizers::schema_key) || notes[optimizers::reader_key] == "3";
}

bool is_private_plan(run_plan plan) {
  plan.id = "unsigned";  // it names the swarm
  return options_of(plan).privacy.enabled();
}

/// Release 0.5.0 denies a script's reader, and leaves it out of a private model. A script that may
/// have no table at all runs there without the key.
void fit_reader_to_sites(const json& known, run_plan& plan) {
  if (!plan.settings.contains("data.reader")) return;
  for (const auto& site : known) {
    const auto name = site.value("name", "");
    if (!std::ranges::contains(plan.sites, name) || !site.value("version", "").starts_with("0.5."))
      continue;
    if (plan.has_script() && !needs_table(plan)) return void(plan.settings.erase("data.reader"));
    require(!plan.has_script() && !is_private_plan(plan),
            name + " runs release 0.5.0, which has no table reader 3 for " +
                (plan.has_script() ? "scripts" : "private models") +
                "\nhint: upgrade that site, or name the others in --sites");
  }
}

/// Release 0.5.0 denies a plan with a key of `hosts`. With such a site, or one that has never told
/// its version, the plan leaves out those that the researcher has not `stated`.
void fit_healing_to_sites(const json& known, const json& stated, run_plan& plan) {
  const auto is_current = [&](const json& site) {
    const auto version = site.value("version", "");
    return std::ranges::contains(plan.sites, site.value("name", "")) && !version.empty() &&
           !version.starts_with("0.5.");
  };
  if (std::count_if(known.begin(), known.end(), is_current) == std::ssize(plan.sites)) return;
  for (const auto* key : {"hosts.continue_with", "hosts.return_within", "hosts.agree_on_model"}) {
    if (!stated.contains(key)) plan.settings.erase(key);
  }
}

/// Gives the plan today's defaults, as far as its starting model allows.
void add_defaults_for(bool may_be_typed, run_plan& plan) {
  const auto stated = plan.settings;
  add_defaults(plan);
  if (may_be_typed || stated.contains("data.reader") || !plan.settings.contains("data.reader"))
    return;
  // Without validation rows, patience would let the test rows choose the model.
  for (const auto* key :
       {"data.reader", "data.test_fraction", "data.validation_fraction", "data.detect_regression",
        "strategy.scale_batch", "model.hidden", "rounds.patience"}) {
    if (!stated.contains(key)) plan.settings.erase(key);
  }
}

/// Finds what the sites would find, since they can say little about a failure.
void check_plan(const run_plan& plan) try {
  auto options = options_of(plan);
  options.checkpoint.path = "checkpoint";
  const auto check = [&](const actors::plug_ins& own, const actors::run_context& context) {
    const auto run = actors::plan_swarm(options, own, context);
    actors::require_byzantine_count({run, own, context});
    actors::require_progress(run);
  };
  if (plan.kind == run_kind::training)
    check({}, {.known = actors::run_context::stage::task, .site_data = true});
  if (plan.has_script()) check(actors::plug_ins_of_scripts(), {});
} catch (const invalid_swarm& error) {
  const std::string text = error.what();
  throw std::invalid_argument(text.starts_with(error.key()) ? text : error.key() + ": " + text);
}

}  // namespace

run_plan researcher::first_plan(const submission& what, file_list& local) {
  if (!what.repeats.empty()) return inspect(what.repeats).plan;
  run_plan plan;
  if (names_run(what.file)) {
    const auto trained = fetch(what.file);
    plan.files[model_files.front()] = model_of(trained);
    require_native_model(what.file, !trained.plan.has_code());
    require(what.code.empty() && what.script.empty(), "--code and --script go with a swarm file");
    plan.kind = run_kind::evaluation;
    plan.label = short_id(trained.plan.id);
    inherit_data(what, trained.plan, plan);
    plan.project = trained.plan.project;
    return plan;
  }
  auto found = what;
  const auto attached = read_submission(found, plan);
  if (!found.script.empty()) plan.settings["script.file"] = script_among_code(found);
  if (plan.kind == run_kind::evaluation)
    require_native_model(attached, notes_of_model(attached)["members"] != "python");
  if (plan.kind == run_kind::evaluation && fs::exists(fs::path(what.file) / fetched_index)) {
    const auto trained = read_fetched(what.file).plan;
    inherit_data(what, trained, plan);
    if (trained.federation == self_.authority) plan.project = trained.project;
  }
  if (plan.has_code() && fs::is_directory(attached)) {
    plan.files = files_in(attached);
    for (const auto& [name, hashes] : plan.files) local[fs::absolute(attached / name)] = hashes;
  } else if (plan.has_code()) {
    const auto source = source_of(found.script, found.module);
    for (const auto& name : code_of_source(source))
      plan.files[name] = local[source.folder / name] = hashes_of(source.folder / name);
  } else if (!attached.empty()) {
    const std::string name =
        plan.kind == run_kind::statistics ? "program.onnx" : "model.safetensors";
    plan.files[name] = local[fs::absolute(attached)] = hashes_of(attached);
  }
  return plan;
}

void researcher::add_start_model(const std::string& model, run_plan& plan, file_list& local) {
  require(plan.trains_in_swarm(),
          "only a training with a swarm file can start from a model, or get more rounds");
  auto& hashes = plan.files[start_model_file];
  if (names_run(model)) {
    const auto earlier = fetch(model);
    hashes = model_of(earlier);
    plan.started_from = earlier.plan.id;
    return;
  }
  const auto file = fs::absolute(start_model_in(model));
  hashes = local[file] = hashes_of(file);
  plan.started_from = "file";
  if (!fs::exists(file.parent_path() / fetched_index)) return;
  auto earlier = read_fetched(file.parent_path());
  if (earlier.results.files[file.filename()] == hashes) plan.started_from = earlier.plan.id;
}

json researcher::sign(const submission& what) {
  file_list local;
  auto base = first_plan(what, local);
  base.federation = self_.authority;
  base.researcher = self_.name;
  base.nonce = fresh_id();
  if (!what.project.empty()) base.project = what.project;
  if (what.more_rounds > 0) {
    add_start_model(base.id, base, local);
    base.settings["rounds.max"] = std::to_string(what.more_rounds);
  }
  if (!what.start_from.empty()) add_start_model(what.start_from, base, local);
  for (const auto& set : what.sets) add_setting(base, configured(parse_set(set)));
  for (const auto& set : what.config) add_config(base, set);
  require(!base.dataset.empty(),
          what.file + ": name the sites' data set, with data.name or --data");
  std::vector<varied_key> varied;
  for (const auto& one : what.over) varied.push_back(configured(parse_over(one)));
  const auto known = hub_.ask("GET", "sites");
  const auto members = hub_.merge_rosters(known);
  if (!base.project.empty()) members.require_project(base.project, self_.name);
  // A model of an earlier reader continues with the reader that it was trained with.
  const bool starts_untyped =
      !what.start_from.empty() && !base.has_code() &&
      !(names_run(what.start_from) ? inspect(what.start_from).plan.settings.contains("data.reader")
                                   : has_reader_3(start_model_in(what.start_from)));
  std::set<std::string> seen;
  auto plans = json::array();
  for (const auto& values : configured(combinations(varied))) {
    auto plan = base;
    for (const auto& value : overrides_of(varied, values)) add_setting(plan, value);
    if (!varied.empty()) plan.label += ' ' + in_words(varied, values);
    choose_sites(what, known.at("sites"), members, plan);
    const auto stated = plan.settings;
    if (what.repeats.empty()) add_defaults_for(!starts_untyped, plan);
    fit_healing_to_sites(known.at("sites"), stated, plan);
    fit_reader_to_sites(known.at("sites"), plan);
    if (!seen.insert(as_text(plan)).second) plan.nonce = fresh_id();  // a value is given twice
    plans.push_back(signed_json("plan 1", plan, *self_.key));
    const auto signed_plan = run_plan::read(plans.back());
    check_plan(signed_plan);
    if (plan.kind == run_kind::statistics) {
      review_masks(signed_plan, local.empty() ? hub_.content(plan.files.begin()->first,
                                                             plan.files.begin()->second)
                                              : read_file(local.begin()->first));
    }
  }
  hub_.upload({}, local);
  json body{{"plans", plans}};
  if (!what.tags.empty()) body["tags"] = what.tags;
  return body;
}

names researcher::submit(const submission& what) {
  const auto body = sign(what);
  hub_.ask("POST", "runs", body);
  names ids;
  for (const auto& plan : body.at("plans")) ids.push_back(run_plan::read(plan).id);
  return ids;
}

json researcher::run(const std::string& id, const std::string& action, const json& body) {
  require(is_run_id(id), "'" + id + "' is not a run (accepted: at least 6 digits of its id)");
  return action.empty() ? hub_.ask("GET", "runs/" + id)
                        : hub_.ask("POST", "runs/" + id + '/' + action, body);
}

json researcher::runs(const std::multimap<std::string, std::string>& filters) {
  return hub_.ask("GET", "runs?" + url_query_text(filters)).at("runs");
}

/// Only the roster can vouch for another's plan: for its signer, or for sites that have accepted
/// it.
run_plan researcher::trusted_plan(const std::string& id, const json& state) {
  auto plan = run_plan::read(state.at("plan"));
  require(plan.id.starts_with(id) && state.at("id") == plan.id, "it is the result of another plan");
  if (plan.signer == id_of(*self_.key)) return plan;
  const auto known = members();
  require(
      known.shares_run(self_.name, plan.project, plan.researcher) &&
          std::ranges::all_of(
              plan.peers, [&](const auto& site) { return known.has_had(site.first, site.second); }),
      "it is the result of another plan");
  if (!known.has_had(plan.researcher, plan.signer))
    check_results(plan, state.at("results"), cosigners_of);
  return plan;
}

known_run researcher::inspect(const std::string& id) {
  const auto state = run(id);
  known_run found{state, trusted_plan(id, state), {}};
  if (state.at("state") == "finished")
    found.results = check_results(found.plan, state.at("results"), cosigners_of);
  found.read_estimates(
      [this](const std::string& hash) { return hub_.content("results.json", {hash}); });
  return found;
}

known_run researcher::fetch(const std::string& id, const fs::path& folder) {
  const auto known = run(id);
  if (known.at("results").empty())
    throw std::runtime_error("run " + short_id(id) + " has no result; its state is " +
                             known.value("state", ""));
  const auto marker = folder / (".run-" + short_id(known.at("id")));
  require(!fs::exists(folder) || fs::is_empty(folder) || fs::exists(marker),
          folder.string() + " holds other files; name a new folder");
  try {
    known_run found{known, trusted_plan(id, known), {}};
    const auto& results = found.results =
        check_results(found.plan, known.at("results"), cosigners_of);
    if (folder.empty()) return found;
    require(!results.files.contains(fetched_index),
            "a site has sent a file with the name of the index");
    write_file(marker, "");
    hub_.download(results.files, folder);
    complete_fetched(self_, found, folder);
    return found;
  } catch (const std::invalid_argument& error) {
    throw std::runtime_error("the result of run " + short_id(id) + " is rejected: " + error.what());
  }
}

}  // namespace starling::deploy::federation
