#include <unistd.h>

#include "actors/system/bounded_child_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/programs/table_findings.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "deploy/server/federation/site/sandbox_driver.hpp"
#include "deploy/server/federation/site/site_data_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "transports/channel/now_driver.hpp"
#include "transports/http/tls_driver.hpp"

namespace starling::deploy::federation {

namespace {

class check_list {
 public:
  /// `check` returns what it has found, or throws.
  bool add(const std::string& subject, const std::string& remedy,
           const std::function<std::string()>& check) try {
    findings.push_back({subject, check()});
    return true;
  } catch (const std::exception& error) {
    findings.push_back({subject, error.what(), remedy});
    return false;
  }

  std::vector<site_finding> findings;
};

site_finding connection_finding(const member& self, const std::exception& error) {
  using cause = transports::connection_error::detail;
  const auto* failed = dynamic_cast<const transports::connection_error*>(&error);
  const auto why = failed != nullptr ? failed->known : cause::none;
  bool has_ca = true;
  try {
    transports::https_client_context(self.ca_file());
  } catch (const std::runtime_error&) {
    has_ca = false;
  }
  if (why == cause::certificate || !has_ca) {
    return {"certificate", error.what(),
            "check this machine's date; if a proxy ends TLS, add its CA to " +
                (self.folder / "ca.pem").string()};
  }
  return {"connection", error.what(),
          why == cause::proxy_forbids ? "have the proxy allow this host and port; by default, "
                                        "Squid allows only port 443, to which the hub can move"
                                      : "start the hub, and allow outgoing connections to " +
                                            self.url + ", or set https_proxy"};
}

/// Returns whether it answers this site.
bool check_hub(const member& self, check_list& list) {
  std::int64_t offset = 0;
  try {
    const auto time = hub_client(self).ask("GET", "time").at("milliseconds").get<std::int64_t>();
    offset = milliseconds_since_1970() / 1000 - time / 1000;
    list.findings.push_back({"connection", self.url + " answers"});
  } catch (const std::exception& error) {
    list.findings.push_back(connection_finding(self, error));
    return false;
  }
  list.findings.push_back({"certificate", "the hub's is valid"});
  list.findings.push_back(
      {"clock", std::to_string(offset) + " s from the hub's",
       std::abs(offset) < 30 ? "" : "synchronise both clocks, for example with NTP"});
  return list.add(
      "membership", "ask the federation's authority to admit this site, or for a new ticket", [&] {
        const auto members =
            roster::read(hub_client(self).ask("GET", "sites").at("roster"), self.authority);
        return self.name + " is in roster " + std::to_string(members.version);
      });
}

/// `signed_head`: none if the hub does not answer, and null if it has none.
void check_record(const member& self, const std::optional<json>& signed_head, check_list& list) {
  site_record record(self);
  const bool is_intact =
      list.add("record", "restore the folder `record`, or move it away to begin a new one", [&] {
        auto found = fs::exists(self.folder / "record")
                         ? verify_record(self.folder, "", {}).at("records").dump() + " entries"
                         : "not begun";
        record.follow();
        return found;
      });
  if (!is_intact) return;
  if (!signed_head && !record.decisions().has_gap) {
    return list.findings.push_back({"decisions", "not compared, because the hub could not be asked",
                                    "check again when the hub answers this site"});
  }
  list.add("decisions",
           "restore a newer backup; or let the site connect, repeat your changes since the backup, "
           "and run `starling site reconcile`",
           [&] {
             require(!record.decisions().has_gap && record.gap_entry(*signed_head).is_null(),
                     "the record lacks some that this site has signed, as after a restore");
             return signed_head->is_null()
                        ? "not compared, because the hub has no head of the record"
                        : "the record has all that the hub knows of";
           });
}

std::string check_data(const site_dataset& data) {
  require(::access(data.path.c_str(), R_OK) == 0, data.path.string() + " cannot be read");
  if (data.kind != "csv" || (fs::is_directory(data.path) && !optimizers::is_one_table(data.path) &&
                             optimizers::parquet_files_in(data.path).empty()))
    return data.path.string();
  const auto table = open_table(data);
  if (!table) throw std::invalid_argument(optimizers::to_string(table.error()));
  std::vector<optimizers::column_request> requests{{"1", {}, true}};
  for (const auto& name : data.columns) requests.push_back({name, {}, true});
  for (const auto& factor : data.factors) requests.push_back({factor.begin().key()});
  if (data.format.contains("data.mapping")) {
    for (const auto& one : optimizers::parse_mapping(data.variables)) {
      require(static_cast<bool>(optimizers::find_column(table->names(), one.name)),
              "it lacks the column '" + one.column + "' of the variable " + one.name);
    }
  }
  const auto cells = table->read(requests);
  if (!cells) throw std::invalid_argument(optimizers::to_string(cells.error()));
  return std::to_string(cells->rows) + " rows, " + std::to_string(table->names().size()) +
         " columns";
}

/// A misspelt name would leave people uncounted, or a column out of every model.
void check_people(const std::string& name, const site_dataset& data, const site_rules& rules,
                  check_list& list) {
  const auto facts = facts_of_table(data, rules);
  if (!facts) return;
  list.add("people " + name, "correct the file, or person and non_identifying in site.yaml", [&] {
    require(facts->has_rows, "not all of its columns can be read");
    const auto table =
        std::get<dataset::csv>(options_in(table_settings(data, json::object())).data);
    auto declared = table.non_identifying;
    if (!table.person.empty()) declared.push_back(table.person);
    for (const auto& one : declared)
      require(static_cast<bool>(optimizers::find_column(facts->columns, one)),
              "it lacks the column '" + one + '\'');
    const auto identifying = messages::listed(facts->identifying_names());
    return messages::printable(
        (identifying.empty() ? "no column identifies people"
                             : "no plan may use " + identifying + ", which may identify people") +
        (facts->person ? "; " + facts->columns.at(*facts->person) + " says whose each row is"
                       : "; each row counts as one person"));
  });
}

std::string check_python(const fs::path& python) {
  require(!python.empty(), "policy.python is not set");
  actors::bounded_child child({python, "-c", "import starling._site_run"});
  child.talk(transports::now() + std::chrono::minutes(1), [] { return false; });
  require(child->ended() == 0, python.string() + " cannot import this release of starling");
  return python.string();
}

/// One for each data set that code may use.
std::vector<sandbox> sandboxes_of(const member& self, const site_file& file) {
  std::vector<sandbox> all;
  for (const auto& entry : file.grants()) {
    if (std::ranges::count(entry.second.allow, "code") == 0) continue;
    for (const auto& dataset : entry.second.datasets) all.emplace_back(self.folder, file, dataset);
  }
  return all;
}

std::string check_isolation(const member& self, const site_file& file) {
  if (!file.policy.isolation)
    return "OFF: code has all rights of this site; set `isolation: required`";
  for (const auto& isolated : sandboxes_of(self, file))
    isolated.try_command({isolated.interpreter(), "-c", "import starling._isolation.guest"});
  return "code runs under bubblewrap";
}

void check_code(const member& self, const site_file& file, check_list& list) {
  if (!list.add("python", "set policy.python to the path of an interpreter that has starling",
                [&] { return check_python(file.policy.python); }))
    return;
  const auto check_mounts = [&] {
    for (const auto& one : file.policy.variables)
      require(one.find('=') != one.npos || std::getenv(one.c_str()) != nullptr,
              "variables: " + one + " is not set here");
    return sandboxes_of(self, file).empty() ? "code may use no data set"
                                            : "they show no secret of the site";
  };
  if (file.policy.isolation &&
      !list.add("mounts", "correct mounts, variables or models in site.yaml, or move the folder",
                check_mounts))
    return;
  const bool is_in_pod = std::getenv("KUBERNETES_SERVICE_HOST") != nullptr;
  const bool works = list.add(
      "isolation",
      is_in_pod ? "the image needs bubblewrap 0.8 or later, as Containerfile.python has it. "
                  "The pod needs hostUsers: false, and its container procMount: Unmasked "
                  "and the type Unconfined for seccompProfile and appArmorProfile; the Pod "
                  "Security levels baseline and restricted forbid that"
                : "install bubblewrap 0.8 or later, and allow user namespaces: sysctl "
                  "user.max_user_namespaces, and AppArmor's or the container's profile. "
                  "Print a service's unit again",
      [&] { return check_isolation(self, file); });
  if (!works || !file.policy.isolation) return;
  const auto all = sandboxes_of(self, file);
  if (all.empty()) return;
  list.add("links", "edit site.yaml, or replace the link with a copy", [&] {
    for (const auto& isolated : all) isolated.try_data();
    return "none leads out of what code sees";
  });
  list.add("environment",
           "add their folders to policy.mounts, and their variables to policy.variables; for CUDA, "
           "load the module nvidia_uvm",
           [&] { return all.front().compare_environment(); });
}

/// A misspelt person would keep all rights of the project.
void check_rights(const member& self, const site_file& file, check_list& list) {
  auto members = self.stored_roster();
  try {
    members.absorb(roster::read(hub_client(self).ask("GET", "sites").at("roster"), self.authority));
  } catch (const std::exception&) {
    // The check of the connection says why.
  }
  const auto grants = file.grants();
  for (const auto& entry : grants) {
    const auto& name = entry.first;
    const auto& grant = entry.second;
    if (name.empty() && grant.people.empty()) continue;
    list.add(
        name.empty() ? "people" : "project " + name,
        "correct site.yaml, or ask the federation's authority", [&] {
          require(name.empty() || members.projects.contains(name),
                  "the roster has no such project");
          const auto people =
              name.empty() ? grant.researchers : members.projects.at(name).members();
          for (const auto& person : grant.people)
            require(members.members.contains(person.first),
                    "`people` names " + person.first + ", who is not in the roster");
          require(!grant.datasets.empty() && !grant.allow.empty(),
                  "it denies every run: datasets or allow is empty");
          const auto last_day = last_day_of(name, grants, members);
          return messages::listed(people) +
                 (last_day.empty()
                      ? ""
                      : (has_passed(last_day, wall_now()) ? "; ENDED on " : "; until ") + last_day);
        });
  }
}

/// Empty if nobody has checked the data set.
fs::path latest_variables(const member& self, const std::string& dataset) {
  fs::path latest;
  for (const auto& run : names_in(self.folder / "runs")) {
    const auto file = self.folder / "runs" / run / checked_variables_file;
    if (!fs::exists(file) ||
        run_plan::read(read_json(file.parent_path() / "run.json").at("plan")).dataset != dataset)
      continue;
    if (latest.empty() || fs::last_write_time(file) > fs::last_write_time(latest)) latest = file;
  }
  return latest;
}

void check_variables(const std::string& name, const site_dataset& data,
                     const optimizers::dictionary& variables, check_list& list) {
  std::map<std::string, float> factors;
  for (const auto& one : data.factors) factors[one.begin().key()] = one.begin().value();
  const auto table = open_table(data).value().with_factors(factors);
  const auto found = optimizers::check_table(table, variables);
  if (!found) throw std::invalid_argument(optimizers::to_string(found.error()));
  const auto subject = "variables " + name;
  if (found->empty())
    list.findings.push_back({subject, "all " + std::to_string(variables.size()) + " fit"});
  for (const auto& one : *found) {
    list.findings.push_back({subject, messages::printable(one.text),
                             is_mere_note(one.why.cause) ? "" : "map it, or correct the table"});
  }
  if (const auto mapping = proposed_mapping(table, variables, *found); !mapping.empty()) {
    list.findings.back().proposal =
        "Check these entries, and add them to datasets." + name + " in site.yaml:\n" + mapping;
  }
}

}  // namespace

std::vector<site_finding> check_site(const member& self, const std::string& study) {
  check_list list;
  std::optional<json> signed_head;
  if (check_hub(self, list)) signed_head.emplace(record_head_at_hub(self));
  site_file file;
  list.add("policy", "edit " + (self.folder / "site.yaml").string(), [&] {
    file = read_site_file(self);
    key_of_run(file.compliance);
    if (!file.policy.projects.empty()) return "by project";
    require(file.policy.allow == names{"jobs"} ||
                (!file.datasets.empty() && !file.policy.researchers.empty() &&
                 !file.policy.allow.empty()),
            "it denies every run: datasets, policy.researchers or policy.allow is empty");
    return file.policy.automatic ? "automatic approval" : "manual approval";
  });
  check_rights(self, file, list);
  for (const auto& entry : file.datasets) {
    const auto& [name, data] = entry;
    const bool is_readable =
        list.add("data " + name, "correct the file, or its path, kind and format in site.yaml",
                 [&] { return check_data(entry.second); });
    if (is_readable) check_people(name, data, file.policy, list);
    const auto variables = study.empty() ? latest_variables(self, name).string() : study;
    if (is_readable && !variables.empty() && data.kind == "csv" && open_table(data))
      check_variables(name, data, read_variables(variables), list);
  }
  list.add("ledgers", "restore the newest ledger, or run `starling site reconcile`", [&] {
    const spending_book signed_before(self.spending());
    for (const auto& entry : file.datasets) {
      const auto held = read_ledger(self, entry.first, file.policy.delta);
      require(missing_steps(held, signed_before.claimed(self.name, entry.first)).empty(),
              "that of " + entry.first + " is behind what this site has signed");
    }
    return "readable";
  });
  check_record(self, signed_head, list);
  if (file.allows_code()) check_code(self, file, list);
  if (!file.policy.models.empty()) {
    list.add("models", "correct policy.models", [&] {
      require(fs::is_directory(file.policy.models),
              file.policy.models.string() + " is not a folder");
      return file.policy.models.string();
    });
  }
  list.add("disk", "make the folder writable, with 1 GiB free", [&] {
    const auto free = fs::space(self.folder).available >> 20U;
    auto text = std::to_string(free) + " MiB are free";
    require(::access(self.folder.c_str(), W_OK) == 0, self.folder.string() + " cannot be written");
    require(free >= 1024, text);
    return text;
  });
  return list.findings;
}

}  // namespace starling::deploy::federation
