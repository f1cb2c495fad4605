#include "deploy/server/federation/plan/plan_review.hpp"

#include <algorithm>
#include <cmath>

#include "deploy/config/value.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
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
  const bool needs_privacy = data.epsilon > 0 || rules.epsilon_max > 0;
  if (needs_privacy || rules.secure_aggregation) {
    for (const auto& setting : plan.settings.items())
      require(!setting.key().starts_with("adversaries."),
              "simulated adversaries would weaken the protection that the policy needs");
  }
  if (needs_privacy && plan.kind != "statistics") {
    const auto& privacy = options.privacy;
    require(plan.kind == "training" && privacy.enabled() && !privacy.protects_members() &&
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

void review_data(const run_plan& plan, const swarm_options& options, const site_dataset& data) {
  if (plan.has_code())
    return require(data.columns.empty(), "code would see all columns, and only some may be used");
  if (plan.kind != "evaluation")
    require(plan.settings.value("data.kind", json("csv")) == data.kind,
            "this data set has data.kind: " + data.kind);
  if (plan.kind != "training" || data.columns.empty()) return;
  const auto& table = std::get<dataset::csv>(options.data);
  require(!table.label.empty(), "only some columns may be used, so the plan needs data.label");
  require_column(data, table.label);
  for (const auto& column : table.columns) require_column(data, column.name);
  for (const auto& column : options.privacy.columns) require_column(data, column.name);
  require(options.privacy.enabled() || std::ranges::count(table.columns, dataset::column::use::only,
                                                          &dataset::column::what) > 0,
          "data.columns must name the inputs (accepted: " + listed(data.columns) + ')');
}

std::string statistics_disclosure(const std::string& bytes, const site_view& site,
                                  const site_dataset& data) {
  const auto file = programs::read_program(bytes);
  for (const auto& place : programs::places_of(file)) {
    if (place == programs::centre) continue;
    const auto part = programs::derive_parts(file, {place}).front();
    for (const auto& column : part.leaves.columns) require_column(data, column);
    require((data.epsilon == 0 && site.file.policy.epsilon_max == 0) || !part.leaves.reads_exactly,
            "this data set takes part only in trainings with privacy.epsilon, and in statistics "
            "with --epsilon");
    require(!part.leaves.reveals_rows(), "the program would send values of single rows");
    // The first site also holds the centre, and has one file of results for both.
    programs::for_each_node(part.nodes, [](const auto& each) {
      require(!programs::is_starling(each, "Output"),
              "a submitted program can have no outputs at a site");
    });
  }
  return review_program(bytes, {}, site.name).text +
         "The sums go to the first site, and the results to the hub and the researcher.\n";
}

std::string evaluation_disclosure(const std::string& bytes, const site_dataset& data) {
  auto model = optimizers::from_safetensors(bytes);
  if (!model) throw std::invalid_argument(model.error());
  auto& notes = model->metadata;
  for (const auto& note : notes)
    require(!note.first.starts_with("own_model") && !note.first.starts_with("table_"),
            "a submitted model cannot set " + note.first);
  if (!data.columns.empty()) {
    require_column(data, notes["target"]);
    const auto inputs =
        actors::parse_object("{\"names\":" + notes["inputs"] + '}').at("names").get<names>();
    require(!inputs.empty(), "the model must name its inputs");
    for (const auto& input : inputs) require_column(data, input.substr(0, input.find('=')));
  }
  return "To the hub and the researcher: the number of rows, and the accuracy or error of the "
         "researcher's model on them.\n";
}

std::string training_disclosure(const run_plan& plan, const swarm_options& options) {
  const auto& privacy = options.privacy;
  std::string text = "To other sites: a model update in each round, ";
  text += options.secure_aggregation.enabled ? "masked in a secure sum, " : "not masked, ";
  text += !privacy.enabled()           ? "without noise.\n"
          : privacy.protects_members() ? "to which only the first site adds noise.\n"
                                       : "with noise for epsilon " + printed(privacy.epsilon) +
                                             " and delta " + printed(privacy.delta) + ".\n";
  if (!privacy.enabled() && !plan.has_code())
    text +=
        "To other sites: the number of rows, and the columns' names, categories, means and "
        "deviations.\n";
  return text + "To the hub and the researcher: this site's final model" +
         (privacy.enabled() ? ".\n"
                            : " with its columns' names, categories and scaling, and the loss and "
                              "accuracy on held-out rows.\n");
}

}  // namespace

plan_review review_plan(const run_plan& plan, const site_view& site,
                        const std::function<std::string()>& fetch_files) {
  const auto& rules = site.file.policy;
  require(plan.federation == site.authority, "the plan is for another federation");
  plan.require_members(site.members, {site.name});
  require(lists(rules.researchers, plan.researcher),
          plan.researcher + " is not in policy.researchers");
  const std::string use = plan.has_code()             ? "code"
                          : plan.kind == "statistics" ? "statistics"
                                                      : "training";
  require(lists(rules.allow, use), use + " is not in policy.allow");
  require(!plan.has_code() || !rules.python.empty(), "policy.python names no interpreter");
  require(site.file.datasets.contains(plan.dataset), "it has no data set " + plan.dataset);
  const auto& data = site.file.datasets.at(plan.dataset);
  const auto options = options_of(plan);
  review_protections(plan, options, rules, data);
  review_data(plan, options, data);

  plan_review review{plan.researcher + " asks for a run of the kind " + plan.kind + " on " +
                         plan.dataset + ", with at least " + std::to_string(plan.minimum) +
                         " of: " + listed(plan.sites) + ".\n",
                     {},
                     options.privacy.epsilon};
  auto& text = review.disclosure;
  const auto bytes = fetch_files();
  if (plan.kind == "statistics") {
    text += statistics_disclosure(bytes, site, data);
    text += "For a dry run: starling program show runs/" + plan.id + "/files/program.onnx --as " +
            site.name + " --data " + data.path.string() +
            (rules.statistics == "standard" ? " --policy standard" : "") + " --smallest-cell " +
            std::to_string(rules.statistics_cell) + '\n';
    if (const double noise = program_noise(bytes, site.name); noise > 0)
      review.epsilon = optimizers::epsilon_spent({noise, 1, 1}, rules.delta);
    for (const double limit : {data.epsilon, rules.epsilon_max})
      require(limit == 0 || review.epsilon <= limit, "--epsilon may be at most " + printed(limit) +
                                                         " at the delta " + printed(rules.delta));
  }
  if (plan.kind == "evaluation") text += evaluation_disclosure(bytes, data);
  if (plan.trains_in_swarm()) text += training_disclosure(plan, options);
  if (!rules.automatic) review.needs.push_back("run-" + plan.id);
  if (plan.has_code()) {
    const auto hash = actors::sha256(actors::as_text(plan.files));
    review.needs.push_back("code-" + hash);
    text +=
        "It runs Python code that is NOT SANDBOXED: it can read and send whatever this user "
        "can.\nRead it in runs/" +
        plan.id + "/files. Approving also approves its hash, " + hash + ".\n";
  }
  auto members = plan.peers;
  members[plan.researcher] = plan.signer;
  for (const auto& [name, peer] : members) {
    const auto pin = site.pins.find(name);
    if (pin != site.pins.end() && pin->second == peer) continue;
    require(site.members.members.contains(name) && site.members.members.at(name).peer == peer,
            name + " is not in the roster with this key");
    review.needs.push_back(("member-" + name).append("-").append(peer));
    text.append(name)
        .append(pin == site.pins.end() ? " is a NEW MEMBER: " : " has a NEW KEY: ")
        .append(peer) += '\n';
  }
  for (const auto* values : {&plan.settings, &plan.config}) {
    for (const auto& one : values->items())
      text += "  " +
              messages::printable(one.key() + ": " +
                                  (one.value().is_string() ? one.value().get<std::string>()
                                                           : actors::as_text(one.value()))) +
              '\n';
  }
  return review;
}

void review_start(const run_plan& plan, const run_order& order, const site_view& site,
                  const names& earlier) {
  plan.require_selection(order.sites);
  plan.require_members(site.members, order.sites);
  require(earlier.empty() || earlier == order.sites, "the run has begun with other sites");
  for (const auto& other : order.sites) {
    require(order.approvals.contains(other), other + " has not approved the run");
    std::ignore = plan.signed_by_site("approval 1", other, order.approvals.at(other));
  }
}

void review_budget(double epsilon, const std::vector<double>& others, double budget) {
  for (const double other : others) epsilon = std::hypot(epsilon, other);
  require(budget == 0 || epsilon <= budget,
          "with the earlier and parallel runs, it would exceed the data set's privacy budget of " +
              printed(budget));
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
