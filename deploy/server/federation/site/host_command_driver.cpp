
#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/program/site/approval_review_driver.hpp"
#include "actors/system/bounded_child_driver.hpp"
#include "deploy/config/key.hpp"
#include "deploy/programs/policy_file.hpp"
#include "deploy/programs/program_swarm.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "deploy/server/federation/site/sandbox_driver.hpp"

namespace starling::deploy::federation {

namespace {

constexpr const char* start_isolated_host = R"(
import sys
from importlib.util import find_spec, module_from_spec
sys.modules.update(numpy=None, starling=module_from_spec(find_spec("starling")))
from starling._isolation.host import main
main()
)";

/// All private runs on a data set share its ledger. Without a budget, that only counts.
void use_ledger(const run_task& task, const swarm_options& options, json& settings) {
  // Epsilons for members and for rows do not add up.
  actors::ledger_file ledger(ledger_of(
      task.self, task.plan.dataset + (options.privacy.protects_members() ? ".members" : "")));
  if (!options.privacy.protects_members()) actors::recognise_data(ledger.path(), task.data.path);
  const auto limit_to = [&](double epsilon) {
    const auto limited =
        ledger.set_limit(optimizers::privacy_budget{epsilon > 0 ? epsilon : 1e6, task.rules.delta});
    if (!limited) throw std::runtime_error(limited.error().message);
  };
  if (!fs::exists(ledger.path()) || options.privacy.protects_members()) limit_to(task.data.epsilon);
  if (!options.privacy.protects_members()) {
    // Now that this ledger exists, other data sets with these rows continue it.
    for (const auto& [name, data] : task.file.datasets) {
      if (data.epsilon > 0) actors::recognise_data(ledger_of(task.self, name), data.path);
    }
    limit_to(budget_of(task.self, task.file, task.plan.dataset));
  }
  if (options.privacy.protects_members())
    std::ignore = ledger.set_unit(optimizers::ledger_unit::member);
  settings["privacy.ledger"] = ledger.path().string();
}

void approve_program(const run_task& task, json& settings) {
  const auto file = task.folder() / "files/program.onnx";
  settings.update({{"program.file", file.string()},
                   {"program.approvals", (task.folder() / "approvals").string()},
                   {"data.columns", task.data.factors}});
  json policy{{"base", task.rules.statistics}, {"smallest_cell", task.smallest_cell}};
  if (program_noise(read_file(file), task.self.name) > 0) use_ledger(task, {}, settings);
  if (task.rules.total_cells) policy["total_cells"] = true;
  if (!task.data.columns.empty()) policy["columns"] = task.data.columns;
  const auto text = as_text(policy);
  programs::approve_in_swarm({file, task.self.folder / "member.key", 1, text},
                             parse_site_policy(text, "site.yaml").value(),
                             plan_program(options_in(settings), {}).options, *task.self.key);
}

sandbox sandbox_of(const run_task& task) {
  return {task.self.folder, task.file, task.plan.dataset};
}

void use_compliance(const compliance_options& asked, json& settings) {
  if (asked.log_access) settings["compliance.log_access"] = true;
  if (asked.encrypt) settings["compliance.encrypt"] = true;
  if (!asked.key.empty()) settings["compliance.key"] = asked.key.string();
  if (!asked.passphrase.empty()) settings["compliance.passphrase"] = asked.passphrase.string();
}

/// For `table()` of a script's node, in the run's folder.
constexpr const char* script_table_file = "table.json";

void place_script(const run_task& task, json& settings) {
  write_file(task.folder() / script_table_file,
             as_text({{"settings", table_settings(task.data, data_settings(task.plan))},
                      {"columns", task.data.columns}}));
  names config;
  for (const auto& one : task.plan.config.items())
    config.push_back(one.key() + '=' + as_text(one.value()));
  settings.update({{"script.file", "files/" + settings.at("script.file").get<std::string>()},
                   {"script.python", task.is_isolated() ? sandbox_of(task).interpreter()
                                                        : task.rules.python.string()},
                   {"script.ranks", task.rules.ranks},
                   {"script.config", config}});
}

/// A program has no such keys. The review has applied them: see `table_facts`.
void erase_keys_on_people(json& settings) {
  for (const auto* key : {"data.person", "data.non_identifying"}) settings.erase(key);
}

void write_swarm_file(const run_task& task) {
  const auto& plan = task.plan;
  auto settings = swarm_settings(plan, task.sites);
  for (std::size_t i = 0; i < task.sites.size(); ++i) {
    auto& host = settings["hosts.list"][i];
    host["address"] = task.addresses.at(i);
    if (plan.kind == run_kind::training && task.sites[i] == task.self.name)
      host["columns"] = task.data.factors;
  }
  if (!plan.has_code()) add_site_format(task.data, settings);
  if (plan.kind == run_kind::statistics) erase_keys_on_people(settings);
  if (plan.has_script()) place_script(task, settings);
  const auto options = options_in(settings);
  if (options.checkpoint.every > 0) settings["checkpoint.path"] = "checkpoint";
  if (plan.kind != run_kind::flower)
    use_compliance(task.file.compliance, settings);  // it has no report
  if (options.privacy.enabled()) use_ledger(task, options, settings);
  if (plan.kind == run_kind::statistics) approve_program(task, settings);
  write_file(task.folder() / "swarm.yaml", settings.dump(2));
}

/// Adds how the site's table is read.
names with_table_format(names words, const site_dataset& data) {
  auto format = data.format;
  erase_keys_on_people(format);
  for (const auto& one : format.items()) {
    // `--set` takes a single value as it stands, without the quotes of JSON.
    const auto& value = one.value();
    words.push_back("--set=" + one.key() + '=' +
                    (value.is_string() ? value.get<std::string>() : as_text(value)));
  }
  if (!data.factors.empty()) words.push_back("--set=data.columns=" + as_text(data.factors));
  return words;
}

names check_words(const run_task& task) {
  write_file(task.folder() / checked_variables_file,
             as_text({{"data", {{"variables", task.plan.settings.at("data.variables")}}}}));
  names words{actors::this_program(),
              "program",
              "check",
              std::string("../") + checked_variables_file,
              "--data",
              task.data.path,
              "--events=3",
              "--smallest-cell=" + std::to_string(task.smallest_cell)};
  if (!checks_cells(task.rules, task.data)) words.emplace_back("--header-only");
  return with_table_format(std::move(words), task.data);
}

names evaluation_words(const run_task& task) {
  auto settings = task.plan.settings;
  settings.erase("secure_aggregation.enabled");  // the site adds the masks
  settings.update(task.data.format);
  settings.update({{"data.kind", task.data.kind}, {"data.path", task.data.path.string()}});
  if (!task.data.factors.empty()) settings["data.columns"] = task.data.factors;
  use_compliance(task.file.compliance, settings);
  if (options_of(task.plan).privacy.enabled()) use_ledger(task, {}, settings);
  write_file(task.folder() / "swarm.yaml", settings.dump(2));
  return {actors::this_program(),
          "site",
          "score",
          task.folder(),
          "--smallest-cell=" + std::to_string(task.smallest_cell),
          "--events=3"};
}

/// Paths are relative to the run's folder `out`.
names host_words(const run_task& task) {
  const auto& data = task.data;
  if (task.plan.kind == run_kind::check) return check_words(task);
  if (task.plan.kind == run_kind::evaluation) return evaluation_words(task);
  write_swarm_file(task);
  const std::string key = task.self.folder / "member.key";
  // Unless the plan asks for each checkpoint, the disk does not set the pace.
  const std::string pace = task.plan.settings.contains("checkpoint.every") ? "all" : "latest";
  const bool resumes = fs::exists(task.folder() / "checkpoint");
  // A script needs its starting model again, for the frozen weights.
  const bool starts_from_model =
      task.plan.files.contains(start_model_file) && (!resumes || task.plan.has_script());
  const std::string start = task.folder() / "files" / start_model_file;
  if (task.plan.has_code() && !task.plan.has_script()) {
    const json arguments{{"kind", task.plan.kind},
                         {"host", task.self.name},
                         {"key", key},
                         {"data", data.path.string()},
                         {"config", task.plan.config},
                         {"threads", task.rules.cores},
                         {"events", 3},
                         {"checkpoints", pace},
                         {"resumes", resumes},
                         {"start_from", starts_from_model ? json(start) : json()}};
    // An older package lacks the module for isolation, and so cannot run the code without it.
    if (task.is_isolated())
      return {task.rules.python, "-u", "-c", start_isolated_host, as_text(arguments)};
    return {task.rules.python, "-u", "-m", "starling._site_run", as_text(arguments)};
  }
  names words{actors::this_program(),
              "node",
              "../swarm.yaml",
              "--plan",
              "--as",
              task.self.name,
              "--key",
              key,
              "--data",
              data.path,
              "--report=../report",
              "--log=json",
              "--progress=0",
              "--events=3"};
  if (task.plan.trains_in_swarm())
    words.insert(words.end(), {"--background-checkpoints=" + pace,
                               "--smallest-cell=" + std::to_string(task.smallest_cell)});
  if (resumes) words.emplace_back("--resume=../checkpoint");
  if (starts_from_model) words.push_back("--start-from=" + start);
  if (task.rules.cores > 0) words.push_back("--threads=" + std::to_string(task.rules.cores));
  return words;
}

}  // namespace

fs::path ledger_of(const member& self, const std::string& dataset) {
  return self.folder / "ledgers" / (dataset + ".ledger");
}

double budget_of(const member& self, const site_file& file, const std::string& dataset) {
  double lowest = 0;
  for (const auto& [name, data] : file.datasets) {
    std::error_code missing;
    const bool shares_ledger =
        name == dataset || fs::equivalent(ledger_of(self, name), ledger_of(self, dataset), missing);
    if (shares_ledger && data.epsilon > 0 && (lowest == 0 || data.epsilon < lowest))
      lowest = data.epsilon;
  }
  return lowest;
}

names prepare_host(const run_task& task, const site_effects::start_host& order) {
  std::string script = "cd \"$0\"; export FLWR_TELEMETRY_ENABLED=0; ";
  for (const auto& one : keys()) {  // such a variable would change the approved plan
    if (const auto name = environment_name(one.path); std::getenv(name.c_str()) != nullptr)
      script += "unset " + name + "; ";
  }
  script += "echo $$ > ../pid; ";
  if (task.rules.cores > 0)
    script += "export OMP_NUM_THREADS=" + std::to_string(task.rules.cores) + "; ";
  names variables;
  if (order.was_restored) variables.emplace_back("_STARLING_RESTORED=1");
  if (task.plan.trains_in_swarm())
    variables.push_back("_STARLING_FIGURE_ROWS=" + std::to_string(order.figure_rows));
  if (task.is_isolated())
    variables.push_back(
        "_STARLING_SANDBOX=" +
        as_text({{"command", sandbox_of(task).command(task.folder())}, {"sockets", "../sockets"}}));
  if (task.plan.has_script())
    variables.insert(variables.end(), {std::string("_STARLING_TABLE=../") + script_table_file,
                                       "_STARLING_CODE=../files"});
  for (const auto* name : model_variables) {
    if (!task.rules.models.empty()) variables.push_back(name + ('=' + task.rules.models.string()));
  }
  auto words = host_words(task);
  for (const auto& variable : variables) {
    script += "export \"$1\"; shift; ";
    words.insert(words.begin(), variable);
  }
  words.insert(words.begin(), {"/bin/sh", "-ec", script + "exec \"$@\"", task.folder() / "out"});
  return words;
}

}  // namespace starling::deploy::federation
