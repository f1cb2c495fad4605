#include "deploy/server/federation/plan/plan_review.hpp"

#include <algorithm>
#include <cmath>

#include "actors/program/swarm/masked_program.hpp"
#include "actors/program/wire/masked_sums.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/value.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/datasets/columns/cohort.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/programs/graph/passport.hpp"

namespace starling::deploy::federation {

namespace {

bool lists(const names& all, const std::string& one) {
  return std::ranges::count(all, one) > 0;
}

void require_column(const site_dataset& data, const std::string& name) {
  require(data.columns.empty() || lists(data.columns, name),
          "the column '" + name + "' may not be used (accepted: " + listed(data.columns) + ')');
}

void review_protections(const run_plan& plan, const swarm_options& options, const site_rules& rules,
                        const site_dataset& data) {
  const auto sites = std::to_string(rules.minimum_sites);
  require(plan.minimum >= rules.minimum_sites, "the policy needs a minimum of " + sites + " sites");
  // The gate counts the sites that have contributed; this saves a run that cannot pass it.
  const auto drawn = std::ceil(options.rounds.sample * static_cast<double>(options.nodes));
  require(!plan.trains_in_swarm() || drawn * static_cast<double>(options.rounds.max) >=
                                         static_cast<double>(rules.minimum_sites),
          "with this rounds.sample and rounds.max, fewer sites would contribute than the policy's "
          "minimum of " +
              sites);
  const bool needs_privacy = data.epsilon > 0 || rules.epsilon_max > 0;
  if (needs_privacy || rules.secure_aggregation) {
    for (const auto& setting : plan.settings.items())
      require(!setting.key().starts_with("adversaries."),
              "simulated adversaries would weaken the protection that the policy needs");
  }
  if (needs_privacy && plan.kind != run_kind::statistics) {
    const auto& privacy = options.privacy;
    require(plan.kind != run_kind::evaluation || privacy.enabled(),
            "this data set is evaluated only with noise: set privacy.epsilon");
    require(plan.kind != run_kind::flower && privacy.enabled() && !privacy.protects_members() &&
                !privacy.shared_noise,
            "this data set takes part only in trainings with privacy.epsilon, for rows and with "
            "the site's own noise");
    for (const double limit : {data.epsilon, rules.epsilon_max})
      require(limit == 0 || privacy.epsilon <= limit,
              "privacy.epsilon may be at most " + printed(limit));
    require(privacy.delta <= rules.delta, "privacy.delta may be at most " + printed(rules.delta));
  }
  if (!rules.secure_aggregation) return;
  const auto& secure = options.secure_aggregation;
  require(secure.enabled, "the policy needs secure_aggregation.enabled");
  require(options.nodes == plan.sites.size() && secure.colluders.value_or(1) > 0,
          "with secure aggregation, the policy needs one node at each site, and colluders of at "
          "least 1");
  require(!plan.trains_in_swarm() || secure.threshold.value_or(3) >= rules.minimum_sites,
          "the policy needs a secure_aggregation.threshold of at least " + sites);
}

std::set<std::string> columns_of_cohort(const swarm_options& options) {
  const auto* table = std::get_if<dataset::csv>(&options.data);
  return optimizers::cohort::parse(table != nullptr ? table->where : "", {}, {}).sources();
}

void review_data(const run_plan& plan, const swarm_options& options, const site_rules& rules,
                 const site_dataset& data) {
  require(!plan.has_code() || data.columns.empty() ||
              (plan.has_script() && rules.isolation.value_or(false)),
          "code would see all columns, and only some may be used (accepted: a script at a site "
          "that isolates code)");
  if (plan.has_code() && !needs_table(plan)) return;
  for (const auto& column : columns_of_cohort(options)) require_column(data, column);
  if (plan.kind != run_kind::evaluation || plan.settings.contains("data.where"))
    require(plan.settings.value("data.kind", json("csv")) == data.kind,
            "this data set has data.kind: " + data.kind);
  if (!plan.trains_in_swarm() || data.columns.empty()) return;
  const auto& table = std::get<dataset::csv>(options.data);
  if (!table.label.empty()) require_column(data, table.label);
  if (!table.group.empty()) require_column(data, table.group);
  for (const auto& column : table.columns) require_column(data, column.name);
  for (const auto& column : options.privacy.columns) require_column(data, column.name);
  for (const auto& one : table.variables) require_column(data, one.name);
  if (plan.has_script()) return;  // its table has no other columns
  require(!table.label.empty(), "only some columns may be used, so the plan needs data.label");
  require(options.privacy.enabled() || std::ranges::count(table.columns, dataset::column::use::only,
                                                          &dataset::column::what) > 0,
          "data.columns must name the inputs (accepted: " + listed(data.columns) + ')');
}

std::string statistics_disclosure(const std::string& bytes, const site_view& site,
                                  const site_rules& rules, const site_dataset& data) {
  const auto file = programs::read_program(bytes);
  for (const auto& place : programs::places_of(file)) {
    if (place == programs::centre) continue;
    const auto part = programs::derive_parts(file, {place}).front();
    for (const auto& column : part.leaves.columns) require_column(data, column);
    require((data.epsilon == 0 && rules.epsilon_max == 0) || !part.leaves.reads_exactly,
            "this data set takes part only in trainings with privacy.epsilon, and in statistics "
            "with --epsilon");
    require(!part.leaves.reveals_rows(), "the program would send values of single rows");
    // The first site also holds the centre, and has one file of results for both.
    programs::for_each_node(part.nodes, [](const auto& each) {
      require(!programs::is_starling(each, "Output"),
              "a submitted program can have no outputs at a site");
    });
  }
  return review_program(bytes, {}, site.name).text + "The sums go to the first site.\n";
}

void review_evaluation(const std::string& bytes, const site_dataset& data, bool is_private) {
  auto model = optimizers::from_safetensors(bytes);
  if (!model) throw std::invalid_argument(model.error());
  auto& notes = model->metadata;
  require(
      !is_private || data.kind != "csv" ||
          (notes.contains("inputs") && notes["inputs"].find(" missing\"") == std::string::npos &&
           !notes.contains("table_variables")),
      "with noise, each row is read by itself, so a model needs named inputs, none for missing "
      "cells, and no data.variables");
  const bool is_typed = notes.erase(optimizers::schema_key) > 0;  // see `review_schema`
  if (const auto reader = notes.find(optimizers::reader_key);
      reader != notes.end() && reader->second == "3")
    notes.erase(reader);
  if (is_typed) notes.erase("table_where");
  if (data.columns.empty()) notes.erase("table_variables");  // a training may declare them too
  for (const auto& note : notes)
    require(!note.first.starts_with("own_model") && !note.first.starts_with("table_"),
            "a submitted model cannot set " + note.first);
  if (!data.columns.empty() && (!is_typed || is_private)) {
    require_column(data, notes["target"]);
    const auto inputs =
        actors::parse_object("{\"names\":" + notes["inputs"] + '}').at("names").get<names>();
    require(!inputs.empty(), "the model must name its inputs");
    for (const auto& input : inputs) require_column(data, input.substr(0, input.find('=')));
  }
}

std::string training_disclosure(const run_plan& plan, const swarm_options& options) {
  const auto& privacy = options.privacy;
  std::string text = "To other sites: a model update in each round, ";
  text += options.secure_aggregation.enabled ? "masked in a secure sum, " : "not masked, ";
  text += !privacy.enabled()           ? "without noise.\n"
          : privacy.protects_members() ? "to which only the first site adds noise.\n"
                                       : "with noise for epsilon " + printed(privacy.epsilon) +
                                             " and delta " + printed(privacy.delta) + ".\n";
  if (options.hosts.agree_on_model && !has_one_aggregate(options))
    text += "To all sites: this site's final model, which is one more such update.\n";
  if (privacy.protects_rows() && plan.has_code())
    text += "That epsilon holds only if the code reads the rows in its private steps alone.\n";
  if (!privacy.enabled() && !plan.has_code())
    text +=
        "To other sites: the number of rows, and the columns' names, categories, means and "
        "deviations.\n";
  return text;
}

/// By column that the plan reads at this site: the key or the term that names it.
std::map<std::string, std::string> columns_used(const run_plan& plan, const swarm_options& options,
                                                const std::string& bytes, const std::string& site) {
  std::map<std::string, std::string> used;
  for (const auto& column : columns_of_cohort(options)) used[column] = "data.where";
  if (plan.kind == run_kind::statistics) {
    const auto file = programs::read_program(bytes);
    auto places = programs::places_of(file);
    std::erase_if(places,
                  [&](const auto& place) { return place != programs::all_sites && place != site; });
    const auto origin = programs::origin_of(file);
    for (const auto& part : programs::derive_parts(file, places)) {
      for (const auto& column : part.leaves.columns) {
        auto& term = used[column] = "the program";
        for (const auto& [option, values] : origin.options) {
          const auto value = std::ranges::find_if(
              values, [&](const auto& one) { return one.find(column) != std::string::npos; });
          if (value != values.end())
            term = (origin.name + " --").append(option).append(" '").append(*value, 0, 300) + '\'';
        }
      }
    }
  } else if (const auto* table = std::get_if<dataset::csv>(&options.data);
             table != nullptr && plan.trains_in_swarm()) {
    for (const auto& column : options.privacy.columns) used[column.name] = "privacy.columns";
    for (const auto& column : table->columns) {
      if (column.what == dataset::column::use::only && column.name != "*")
        used[column.name] = "data.columns";
    }
    for (const auto& one : table->variables) used[one.name] = "data.variables";
    if (!table->label.empty()) used[table->label] = "data.label";
    if (!table->group.empty()) used[table->group] = "data.group";
  }
  return used;
}

release_terms release_terms_of(const run_plan& plan, const site_rules& rules,
                               const site_dataset& data, double epsilon) {
  release_terms terms{plan.kind, epsilon > 0, rules.smallest_cell, rules.minimum_sites, {}, {}};
  terms.subjects.emplace_back("--start-from");
  for (const auto& one : keys()) {
    if (!one.is_place()) terms.subjects.push_back(one.path);
  }
  for (const auto& factor : data.factors) {
    const auto column = factor.begin().key();
    if (!plan.has_code() && (data.columns.empty() || lists(data.columns, column)))
      terms.factors[column] = factor.begin().value();
  }
  return terms;
}

void review_members(const run_plan& plan, const site_view& site, plan_review& review) {
  if (!plan.project.empty() && !site.file.policy.projects.at(plan.project).automatic_members) {
    review.needs.push_back("member-" + plan.researcher + '-' + plan.signer + '@' + plan.project);
    review.disclosure +=
        "Approving also accepts " + plan.researcher + " as a member of this project.\n";
  }
  auto members = plan.peers;
  members[plan.researcher] = plan.signer;
  for (const auto& [name, peer] : members) {
    const auto pin = site.pins.find(name);
    if (pin != site.pins.end() && pin->second == peer) continue;
    require(site.members.members.contains(name) && site.members.members.at(name).peer == peer,
            name + " is not in the roster with this key");
    review.needs.push_back(("member-" + name).append("-").append(peer));
    review.disclosure.append(name)
        .append(pin == site.pins.end() ? " is a NEW MEMBER: " : " has a NEW KEY: ")
        .append(peer) += '\n';
  }
}

/// Code may take a text for a path or for more code, so texts are approved with it.
std::string code_hash(const run_plan& plan) {
  auto texts = json::object();
  for (const auto& one : plan.config.items()) {
    if (one.value().is_string()) texts[one.key()] = one.value();
  }
  const auto script = plan.settings.value("script.file", json());
  for (const auto* key : {"script.module", "script.arguments"}) {
    // No name in `config` has an equals sign.
    if (plan.settings.contains(key)) texts[std::string("=") + key] = plan.settings.at(key);
  }
  auto files = plan.files;
  files.erase(start_model_file);
  return actors::sha256(
      actors::as_text(files) +
      (texts.empty() && script.is_null() ? "" : actors::as_text(json::array({script, texts}))));
}

void review_code(const run_plan& plan, const site_dataset& data, plan_review& review) {
  review.needs.push_back(code_approval_of(plan));
  if (!data.columns.empty()) {
    review.disclosure += "The script gets the columns " + listed(data.columns) + ", and no file.\n";
  } else if (is_mapped(data)) {
    review.disclosure +=
        plan.has_script()
            ? "WARNING: the mapping and unit factors apply only if the script calls `table()` of "
              "its node. In `data_path` it finds the raw file.\n"
            : "WARNING: the code gets the raw file, without the mapping and unit factors.\n";
  }
  review.disclosure +=
      review.is_isolated ? "It runs Python code in isolation, without a network, and with no other "
                           "data. That cannot stop it from hiding rows in its updates or files.\n"
                         : "It runs Python code that is NOT SANDBOXED: it can read and send "
                           "whatever this user can.\n";
  if (plan.settings.contains("script.arguments"))
    review.disclosure +=
        "Its arguments, which are approved with it: " +
        messages::printable(actors::as_text(plan.settings.at("script.arguments"))) + '\n';
  review.disclosure += "Read it in runs/" + plan.id + "/files. Approving also approves its hash, " +
                       code_hash(plan) + ", for this " +
                       (plan.project.empty() ? "researcher" : "project") + " and data set.\n";
}

std::string request_text(const run_plan& plan, const site_view& site) {
  auto text = plan.researcher + " asks for a run of the kind " + to_string(plan.kind) + " on " +
              plan.dataset + ", with at least " + std::to_string(plan.minimum) +
              " of: " + listed(plan.sites) + ".\n";
  if (plan.project.empty()) return text;
  const auto& terms = site.members.projects.at(plan.project);
  return text + "Project " + plan.project + (terms.until.empty() ? "" : ", until " + terms.until) +
         ": " + terms.purpose + "\nIts members all get the result: " + listed(terms.members()) +
         ".\n";
}

std::string settings_text(const run_plan& plan) {
  std::string text;
  for (const auto* values : {&plan.settings, &plan.config}) {
    for (const auto& one : values->items())
      text += "  " +
              messages::printable(one.key() + ": " +
                                  (one.value().is_string() ? one.value().get<std::string>()
                                                           : actors::as_text(one.value()))) +
              '\n';
  }
  return text.empty() ? "" : "Its settings:\n" + text;
}

/// A check needs no approval. What it may say is up to its host: see `prepare_host`.
plan_review review_check(const run_plan& plan, const site_view& site) {
  const auto& rules = site.file.policy;
  const auto& data = site.file.datasets.at(plan.dataset);
  require(data.kind == "csv", "this data set is no table");
  plan_review review{plan.researcher + " checks the variables of " + plan.dataset + ".\n", {}};
  review.terms = {plan.kind, false, rules.smallest_cell, 1, {}, {}};
  names forbidden;
  const auto options = options_of(plan);
  for (const auto& one : std::get<dataset::csv>(options.data).variables) {
    review.terms.subjects.push_back(one.name);
    if (!data.columns.empty() && !lists(data.columns, one.name)) forbidden.push_back(one.name);
  }
  require(!review.terms.subjects.empty(), "a check needs data.variables");
  require(forbidden.empty(), "these columns may not be used: " + listed(forbidden));
  // Only a key that the steward has accepted may ask, unless members are accepted automatically.
  auto alone = plan;
  alone.peers.clear();
  review_members(alone, site, review);
  review.disclosure += release_statement(review.terms);
  return review;
}

}  // namespace

plan_review review_plan(const run_plan& plan, const site_view& site,
                        const std::function<std::string()>& fetch_files,
                        const std::function<std::optional<names>()>& table_columns,
                        bool starts_from_own_result) {
  require(plan.federation == site.authority, "the plan is for another federation");
  plan.require_members(site.members, {site.name});
  const auto grant = require_granted(plan, site.file.grants(), site.members);
  if (plan.kind == run_kind::check) return review_check(plan, site);
  const auto rules = site.file.policy.for_project(plan.project);
  require(!plan.has_code() || !rules.python.empty(), "policy.python names no interpreter");
  const auto& data = site.file.datasets.at(plan.dataset);
  const auto options = options_of(plan);
  review_protections(plan, options, rules, data);
  review_data(plan, options, rules, data);

  plan_review review{request_text(plan, site), {}, options.privacy.epsilon};
  review.is_isolated = plan.has_code() && rules.isolation.value_or(false);
  auto& text = review.disclosure;
  const auto bytes = fetch_files();
  if (plan.kind == run_kind::statistics) {
    review_masks(plan, bytes);
    text += statistics_disclosure(bytes, site, rules, data);
    text += "For a dry run: starling program show runs/" + plan.id + "/files/program.onnx --as " +
            site.name + " --data " + data.path.string() +
            (data.format.contains("data.mapping") ? " --set data.mapping=site.yaml" : "") +
            (rules.statistics == "standard" ? " --policy standard" : "") + " --smallest-cell " +
            std::to_string(rules.statistics_cell) + '\n';
    if (const double noise = program_noise(bytes, site.name); noise > 0)
      review.epsilon = optimizers::epsilon_spent({noise, 1, 1}, rules.delta);
    for (const double limit : {data.epsilon, rules.epsilon_max})
      require(limit == 0 || review.epsilon <= limit, "--epsilon may be at most " + printed(limit) +
                                                         " at the delta " + printed(rules.delta));
  }
  if (plan.kind == run_kind::evaluation) review_evaluation(bytes, data, review.epsilon > 0);
  const bool has_start = plan.files.contains(start_model_file);
  if (has_start)
    text += starts_from_own_result
                ? "It starts from this site's result of run " + short_id(plan.started_from) + ".\n"
                : "It starts from a model that the researcher has sent.\n";
  if (plan.trains_in_swarm()) text += training_disclosure(plan, options);
  review.terms = release_terms_of(plan, rules, data, review.epsilon);
  review.terms.is_masked = plan.kind == run_kind::evaluation && options.secure_aggregation.enabled;
  text += release_statement(review.terms);
  const auto used = columns_used(plan, options, bytes, site.name);
  const auto present = used.empty() ? std::nullopt : table_columns();
  for (const auto& [column, term] : used) {
    require(
        !present || optimizers::find_column(*present, column),
        ("the table lacks a column that the plan names: '" + column).append("', in ").append(term));
    review.terms.subjects.push_back(column);
  }
  // Code could take any other file for more code.
  if (!grant.automatic || (plan.has_code() && has_start && !starts_from_own_result))
    review.needs.push_back("run-" + plan.id);
  if (plan.has_code()) review_code(plan, data, review);
  review_members(plan, site, review);
  text += settings_text(plan);
  return review;
}

std::string code_approval_of(const run_plan& plan) {
  return "code-" + code_hash(plan) + '.' +
         (plan.project.empty() ? plan.researcher : '@' + plan.project) + '.' + plan.dataset;
}

void review_masks(const run_plan& plan, const std::string& bytes) {
  const auto options = options_of(plan);
  const bool is_masked = options.secure_aggregation.enabled;
  if (!is_masked && options.program.noise == 0) return;
  require(!is_masked || plan.sites.size() >= programs::masked_sites_min,
          "secure_aggregation.enabled: a statistic with masks needs three or more sites");
  const auto file = programs::read_program(bytes);
  const auto given = programs::origin_of(file).options;
  for (const std::string option : {"by-site", "sit-out"})
    require(!is_masked || !programs::option_flag(given, option),
            "--" + option + " does not work with secure_aggregation.enabled; remove either");
  for (const auto& place : programs::places_of(file)) {
    if (place == programs::centre) continue;
    const auto why =
        programs::why_not_covered(programs::derive_parts(file, {place}).front().leaves, is_masked);
    require(!why, why.value_or(""));
  }
}

double program_noise(const std::string& bytes, const std::string& site) {
  const auto file = programs::read_program(bytes);
  auto places = programs::places_of(file);
  std::erase_if(places,
                [&](const auto& place) { return place != programs::all_sites && place != site; });
  double precision = 0;
  for (const auto& part : programs::derive_parts(file, places))
    precision += part.leaves.noise > 0 ? std::pow(part.leaves.noise, -2) : 0;
  return precision > 0 ? 1 / std::sqrt(precision) : 0;
}

}  // namespace starling::deploy::federation
