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
  require(!plan.has_code() || data.columns.empty() || (plan.has_script() && rules.isolation),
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
  return review_program(bytes, {}, site.name).text;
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

names exchanged_in_training(const run_plan& plan, const swarm_options& options,
                            const site_rules& rules) {
  const auto& privacy = options.privacy;
  std::string update = "a model update in each round, ";
  update += options.secure_aggregation.enabled ? "masked in a secure sum, " : "not masked, ";
  update += !privacy.enabled()           ? "without noise, and its number of rows and its loss"
            : privacy.protects_members() ? "to which only the first site adds noise"
                                         : "with noise for epsilon " + printed(privacy.epsilon) +
                                               " and delta " + printed(privacy.delta);
  names all;
  if (!privacy.enabled() && !plan.has_code())
    all.push_back(
        "the table's profile: the number of rows, and the columns' names, types, means, "
        "deviations, and categories of at least " +
        std::to_string(rules.smallest_cell) + " people");
  all.push_back(std::move(update));
  if (options.hosts.agree_on_model && !has_one_aggregate(options))
    all.emplace_back("this site's final model, which is one more such update");
  if (!privacy.enabled() || privacy.public_test_set)
    all.emplace_back("the number of held-out rows, and the model's loss and metrics on them");
  return all;
}

/// All that a run's host sends to the hosts of other sites.
names exchanged_by(const run_plan& plan, const swarm_options& options, const site_rules& rules) {
  if (plan.trains_in_swarm()) return exchanged_in_training(plan, options, rules);
  if (plan.kind == run_kind::flower) return {"the ClientApp's replies, to the first site"};
  if (plan.kind != run_kind::statistics) return {};
  return {std::string("the program's sums, to the first site, ") +
              (options.secure_aggregation.enabled ? "masked" : "not masked"),
          "whether the site withdraws from an analysis, or, for one without noise, has no row or "
          "no value of a column"};
}

std::string exchange_disclosure(const run_plan& plan, const swarm_options& options,
                                const names& exchanged) {
  std::string text = exchanged.empty() ? "" : "To other sites:\n";
  for (const auto& one : exchanged) text.append("- ").append(one) += '\n';
  if (options.privacy.protects_rows() && plan.has_code())
    text += "That epsilon holds only if the code reads the rows in its private steps alone.\n";
  return text;
}

std::set<std::string> columns_of_program(const programs::program_file& file,
                                         const std::string& site) {
  auto places = programs::places_of(file);
  std::erase_if(places,
                [&](const auto& place) { return place != programs::all_sites && place != site; });
  std::set<std::string> all;
  for (auto& part : programs::derive_parts(file, places)) all.merge(part.leaves.columns);
  return all;
}

/// Those that a bundled program reads for more than `--cluster` and `--id`, which only compare
/// cells. Its options are the researcher's word, so the program is built again without them.
std::set<std::string> columns_with_values(const programs::program_file& file,
                                          const std::string& site) {
  constexpr const char* no_column = "starling_no_column";
  auto origin = programs::origin_of(file);
  const auto given = origin.options;
  for (auto& [option, values] : origin.options) {
    for (auto& value : values) {
      const auto key = value.substr(0, value.find('=') + 1);  // of an analysis in a study
      if (option == "cluster" || option == "id") value = no_column;
      if (option == "option" && key.ends_with(".cluster=")) value = key + no_column;
    }
  }
  if (origin.options == given || !programs::matches_origin(file))
    return columns_of_program(file, site);
  return columns_of_program(programs::build_bundled(origin.name, origin.options), site);
}

void add_program_columns(const std::string& bytes, const std::string& site, plan_columns& into) {
  const auto file = programs::read_program(bytes);
  const auto origin = programs::origin_of(file);
  const auto with_values = columns_with_values(file, site);
  for (const auto& column : columns_of_program(file, site)) {
    auto& use =
        into.named[column] = {.term = "the program", .only_groups = !with_values.contains(column)};
    for (const auto& [option, values] : origin.options) {
      const auto value = std::ranges::find_if(
          values, [&](const auto& one) { return one.find(column) != std::string::npos; });
      if (value != values.end())
        use.term = (origin.name + " --").append(option).append(" '").append(*value, 0, 300) + '\'';
    }
  }
}

void add_training_columns(const swarm_options& options, const dataset::csv& table,
                          plan_columns& into) {
  using use = dataset::column::use;
  auto& named = into.named;
  for (const auto& column : table.columns) {
    if (column.what == use::drop) into.dropped.push_back(column.name);
    if (column.name == "*" || column.what == use::drop) continue;
    named.try_emplace(column.name, "data.columns", false).first->second.is_required |=
        column.what == use::only;
    if (column.what == use::only) into.reads_all = false;
  }
  const auto is_all = [](const auto& one) { return one.name == "*" && one.what == use::only; };
  if (std::ranges::any_of(table.columns, is_all)) into.reads_all = true;
  if (lists(into.dropped, "*") || !options.privacy.columns.empty()) into.reads_all = false;
  for (const auto& column : options.privacy.columns) named[column.name] = {"privacy.columns"};
  for (const auto& one : table.variables) named[one.name] = {"data.variables"};
  if (!table.label.empty()) named[table.label] = {"data.label"};
  if (!table.group.empty()) named.try_emplace(table.group, "data.group", true, true);
}

plan_columns columns_used(const run_plan& plan, const swarm_options& options,
                          const std::string& bytes, const site_view& site,
                          const names& model_inputs) {
  plan_columns used{.reads_all = plan.trains_in_swarm(), .is_code = plan.has_code()};
  for (const auto& column : model_inputs) used.named[column] = {"the model", false};
  for (const auto& column : columns_of_cohort(options)) used.named[column] = {"data.where"};
  const auto* table = std::get_if<dataset::csv>(&options.data);
  if (plan.kind == run_kind::statistics) add_program_columns(bytes, site.name, used);
  if (table != nullptr && plan.trains_in_swarm()) add_training_columns(options, *table, used);
  if (table != nullptr && plan.kind == run_kind::check) {
    for (const auto& one : table->variables) used.named[one.name] = {"data.variables", false};
  }
  const auto& data = site.file.datasets.at(plan.dataset);
  // Code is not bound by its plan, unless it gets only some columns, and no file.
  if (used.is_code) used.reads_all = data.columns.empty();
  // A model that names only its label takes the columns as they come.
  if (plan.kind == run_kind::evaluation) used.reads_all = model_inputs.size() < 2;
  auto format = data_settings(plan);
  add_site_format(data, format);
  used.drops_identifiers = plan.kind == run_kind::training && !options.privacy.enabled() &&
                           format.value("data.reader", json()) == "3";
  return used;
}

/// The fewest people behind what a run's host computes.
std::size_t people_in_cell(const run_plan& plan, const site_rules& rules) {
  const bool as_statistic = plan.kind == run_kind::statistics ||
                            (plan.kind == run_kind::check && lists(rules.allow, "statistics"));
  return as_statistic ? rules.statistics_cell : rules.smallest_cell;
}

void review_table(const run_plan& plan, const site_rules& rules, const plan_columns& used,
                  const review_sources& from, plan_review& review) {
  const auto table = from.table();
  const auto rows_for = [&](std::size_t people) {
    return table ? table->rows_for(people) : people;
  };
  const auto people = people_in_cell(plan, rules);
  // A training's host counts the people behind each category itself. With 0 it would take the plan
  // for the word of the table's owner.
  review.smallest_cell =
      plan.trains_in_swarm() ? std::max<std::size_t>(people, 1) : rows_for(people);
  review.terms.smallest_cell = rows_for(people);
  review.terms.people = people;
  review.has_read_table = table.has_value();
  if (table) review.objection = objection_of(*table, used, from.has_begun);
  for (const auto& [name, use] : used.named) {
    if (use.is_required || plan.kind == run_kind::check) review.terms.subjects.push_back(name);
  }
  review.disclosure += columns_disclosure(used, table);
  if (!review.objection.empty())
    review.disclosure +=
        "Once you approve, the site DENIES it, and tells the researcher why: " + review.objection +
        ".\n";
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

plan_review review_check(const run_plan& plan, const site_view& site, const review_sources& from) {
  const auto rules = site.file.policy.for_project(plan.project);
  const auto& data = site.file.datasets.at(plan.dataset);
  require(data.kind == "csv", "this data set is no table");
  const auto used = columns_used(plan, options_of(plan), {}, site, {});
  names forbidden;
  for (const auto& entry : used.named) {
    if (!data.columns.empty() && !lists(data.columns, entry.first))
      forbidden.push_back(entry.first);
  }
  require(!used.named.empty(), "a check needs data.variables");
  require(forbidden.empty(), "these columns may not be used: " + listed(forbidden));
  plan_review review{request_text(plan, site), {}};
  review.terms.kind = plan.kind;
  review.terms.compares_cells = checks_cells(rules, data);
  review_table(plan, rules, used, from, review);
  review.disclosure += release_statement(review.terms);
  return review;
}

void review_statistic(const run_plan& plan, const std::string& bytes, const site_view& site,
                      plan_review& review) {
  const auto rules = site.file.policy.for_project(plan.project);
  const auto& data = site.file.datasets.at(plan.dataset);
  review_masks(plan, bytes);
  review.disclosure += statistics_disclosure(bytes, site, rules, data);
  if (const double noise = program_noise(bytes, site.name); noise > 0)
    review.epsilon = optimizers::epsilon_spent({noise, 1, 1}, rules.delta);
  for (const double limit : {data.epsilon, rules.epsilon_max})
    require(limit == 0 || review.epsilon <= limit,
            "--epsilon may be at most " + printed(limit) + " at the delta " + printed(rules.delta));
}

std::string dry_run_text(const run_plan& plan, const site_view& site, std::size_t smallest_cell) {
  const auto& data = site.file.datasets.at(plan.dataset);
  return "For a dry run: starling program show runs/" + plan.id + "/files/program.onnx --as " +
         site.name + " --data " + data.path.string() +
         (data.format.contains("data.mapping") ? " --set data.mapping=site.yaml" : "") +
         (site.file.policy.statistics == "standard" ? " --policy standard" : "") +
         " --smallest-cell " + std::to_string(smallest_cell) + '\n';
}

plan_review review_run(const run_plan& plan, const site_view& site, const review_sources& from) {
  const auto rules = site.file.policy.for_project(plan.project);
  require(!plan.has_code() || !rules.python.empty(), "policy.python names no interpreter");
  const auto& data = site.file.datasets.at(plan.dataset);
  const auto options = options_of(plan);
  review_protections(plan, options, rules, data);
  review_data(plan, options, rules, data);

  plan_review review{request_text(plan, site), {}, options.privacy.epsilon};
  review.is_isolated = plan.has_code() && rules.isolation;
  auto& text = review.disclosure;
  const auto bytes = from.files();
  if (plan.kind == run_kind::statistics) review_statistic(plan, bytes, site, review);
  if (plan.kind == run_kind::evaluation) review_evaluation(bytes, data, review.epsilon > 0);
  if (plan.files.contains(start_model_file))
    text += from.starts_from_own_result
                ? "It starts from this site's result of run " + short_id(plan.started_from) + ".\n"
                : "It starts from a model that the researcher has sent.\n";
  review.terms = release_terms_of(plan, rules, data, review.epsilon);
  review.terms.is_masked = plan.kind == run_kind::evaluation && options.secure_aggregation.enabled;
  review_table(plan, rules, columns_used(plan, options, bytes, site, from.model_inputs()), from,
               review);
  if (plan.kind == run_kind::statistics) text += dry_run_text(plan, site, review.smallest_cell);
  review.exchanged = exchanged_by(plan, options, rules);
  text += exchange_disclosure(plan, options, review.exchanged) + release_statement(review.terms);
  return review;
}

}  // namespace

plan_review review_plan(const run_plan& plan, const site_view& site, const review_sources& from) {
  require(plan.federation == site.authority, "the plan is for another federation");
  plan.require_members(site.members, {site.name});
  const auto grant = require_granted(plan, site.file.grants(), site.members);
  const bool is_check = plan.kind == run_kind::check;
  auto review = is_check ? review_check(plan, site, from) : review_run(plan, site, from);
  // Code could take any other file for more code.
  const bool has_foreign_file =
      plan.has_code() && plan.files.contains(start_model_file) && !from.starts_from_own_result;
  if (!grant.automatic || has_foreign_file) review.needs.push_back("run-" + plan.id);
  if (plan.has_code()) review_code(plan, site.file.datasets.at(plan.dataset), review);
  review.scope = actors::sha256(review.disclosure);
  auto partners = plan;
  if (is_check) partners.peers.clear();  // no other site hears of its result
  review_members(partners, site, review);
  review.disclosure += settings_text(plan);
  return review;
}

bool checks_cells(const site_rules& rules, const site_dataset& data) {
  // Any other site releases nothing of its own rows without noise or masks.
  return rules.checks && data.epsilon == 0 && rules.epsilon_max == 0 && !rules.secure_aggregation;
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
