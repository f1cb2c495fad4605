#include "deploy/server/federation/site/steward_driver.hpp"

#include <sstream>

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/run_details.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"

namespace starling::deploy::federation {

site_file read_site_file(const member& self) {
  const auto document = parse_document_file(self.folder / "site.yaml", "a site's file");
  if (!document) throw std::invalid_argument(to_string(document.error()));
  return site_file::read(*document, self.folder / "site.yaml");
}

messages::result<optimizers::column_table, optimizers::data_error> open_table(
    const site_dataset& data) {
  auto settings = data.format;
  settings.update({{"data.kind", "csv"}, {"data.path", data.path.string()}});
  return optimizers::column_table::open(std::get<dataset::csv>(options_in(settings).data));
}

std::set<std::string> names_in(const fs::path& folder) {
  std::set<std::string> found;
  std::error_code missing;
  for (fs::directory_iterator at(folder, missing), end; !missing && at != end;
       at.increment(missing)) {
    const auto name = at->path().filename().string();
    if (name.starts_with("code-") || name.find('.') == std::string::npos) found.insert(name);
  }
  if (missing && missing != std::errc::no_such_file_or_directory)
    throw std::runtime_error(folder.string() + " cannot be listed: " + missing.message());
  return found;
}

ledger_state read_ledger(const member& self, const std::string& dataset, double delta,
                         const ledger_state& known) {
  auto ledger = actors::ledger_file(ledger_of(self, dataset)).read();
  if (!ledger) throw std::runtime_error(ledger.error().message);
  if (ledger->entries == known.entries) return known;
  return {ledger->entries.empty()
              ? 0
              : std::min(1e9, optimizers::epsilon_spent(ledger->entries, delta)),
          ledger->entries};
}

namespace {

names reconcile_ledgers(const member& self) {
  const auto file = read_site_file(self);
  const spending_book signed_before(self.spending());
  names lines;
  for (const auto& entry : file.datasets) {
    const auto& name = entry.first;
    const auto held = read_ledger(self, name, file.policy.delta);
    const auto missing = missing_steps(held, signed_before.claimed(self.name, name));
    if (missing.empty()) continue;
    actors::ledger_file ledger(ledger_of(self, name));
    // What was spent is recorded even beyond the budget. The next run sets the limit again.
    auto done = ledger.set_limit(std::nullopt);
    for (const auto& steps : missing) {
      if (done) done = ledger.charge({steps, {1e6, file.policy.delta}});
    }
    if (!done) throw std::runtime_error(done.error().message);
    lines.push_back(name + ": the ledger had epsilon " + epsilon_text(held.spent) +
                    ", and now has " +
                    epsilon_text(read_ledger(self, name, file.policy.delta).spent));
  }
  return lines;
}

std::vector<json> revocations_of(const std::vector<code_approval>& all, json fields) {
  std::vector<json> entries;
  for (const auto& one : all) {
    fields["needs"] = {one.need};
    entries.push_back(record_entry("revocation", "", one.project, fields));
  }
  return entries;
}

/// As the site has last seen them.
json pending_runs(const member& self) {
  return read_json(self.folder / "pending.json").value("runs", json::array());
}

}  // namespace

json record_head_at_hub(const member& self) try {
  const auto known = hub_client(self).ask("GET", "sites");
  for (const auto& site : known.at("sites")) {
    if (site.at("name") == self.name) return site.value("record_head", json());
  }
  return nullptr;
} catch (const std::runtime_error&) {
  return nullptr;
}

names reconcile_site(const member& self, const steward_act& act) {
  auto fields = act.fields();
  site_record record(self);
  record.follow();
  const auto decisions = record.decisions();
  require(decisions.has_gap || record.gap_entry(record_head_at_hub(self)).is_null(),
          "the record lacks decisions that the hub knows of; serve the site first, so that it "
          "learns what it has signed");
  auto lines = reconcile_ledgers(self);
  if (lines.empty() && !decisions.has_gap) return {};
  fields["ledgers"] = lines;
  record.append({record_entry("reconciliation", "", "", fields)});
  if (!decisions.has_gap) return lines;
  erase_unapproved_code(self, record.decisions());
  lines.emplace_back(
      "The gap in the record is closed, and the projects' shares count what the site had signed.\n"
      "Runs that the policy approves automatically start now. Other runs, and all code, need a new "
      "approval.");
  lines.emplace_back(decisions.stewards.empty()
                         ? "The site has no stewards, so its shared token can decide. If it had "
                           "some, run `starling site steward add`."
                         : "Give each steward a new token, with `starling site steward add`.");
  return lines;
}

std::vector<code_approval> code_approvals(const site_decisions& decisions) {
  constexpr std::size_t hash_at = 5, researcher_at = 70;
  std::vector<code_approval> all;
  for (const auto& [name, given] : decisions.approved) {
    if (!name.starts_with("code-") || std::ranges::count(name, '.') != 2 ||
        name.find('.') != researcher_at - 1)
      continue;
    const auto last = name.rfind('.');
    code_approval one{.hash = name.substr(hash_at, 64),
                      .researcher = name.substr(researcher_at, last - researcher_at),
                      .dataset = name.substr(last + 1),
                      .run = given.run,
                      .by = given.by,
                      .time = given.time,
                      .need = name};
    if (one.researcher.starts_with('@')) one.project = std::exchange(one.researcher, {}).substr(1);
    all.push_back(std::move(one));
  }
  return all;
}

std::vector<names> approvals_table(const site_decisions& decisions) {
  std::vector<names> rows{
      {"code", "project", "researcher", "data set", "with run", "by", "time (UTC)"}};
  for (const auto& one : code_approvals(decisions))
    rows.push_back({short_id(one.hash), one.project, one.researcher, one.dataset, short_id(one.run),
                    one.by, minute_text(one.time)});
  return rows;
}

std::size_t revoke_code(const member& self, const code_approval& which, const steward_act& act) {
  const auto& hash = which.hash;
  require(hash.size() >= 6 && messages::is_lowercase_hex(hash, hash.size()),
          "'" + hash + "' is not code (accepted: at least 6 digits of its hash)");
  site_record record(self);
  record.follow();
  auto all = code_approvals(record.decisions());
  std::erase_if(all, [&](const auto& one) {
    const auto differs = [&](auto field) {
      return !(which.*field).empty() && one.*field != which.*field;
    };
    return !one.hash.starts_with(hash) || differs(&code_approval::researcher) ||
           differs(&code_approval::project) || differs(&code_approval::dataset);
  });
  if (all.empty()) return 0;
  record.append(revocations_of(all, act.fields()));
  erase_unapproved_code(self, record.decisions());
  return all.size();
}

std::map<std::string, std::vector<json>> pending_groups(const member& self,
                                                        const site_decisions& decisions) {
  const auto is_approved = [&](const std::string& need) {
    return decisions.approved.contains(need);
  };
  std::map<std::string, std::vector<json>> sweeps, groups;
  for (const auto& run : pending_runs(self)) {
    if (!decisions.denied.contains(run.value("id", "")) &&
        !std::ranges::all_of(run.at("needs").get<names>(), is_approved))
      sweeps[run.value("sweep", run.value("id", ""))].push_back(run);
  }
  for (const auto& [sweep, runs] : sweeps) {
    std::string ids;
    for (const auto& run : runs) ids += run.value("id", "");
    groups[runs.size() == 1 ? ids : sha256(ids).substr(0, 40)] = runs;
  }
  return groups;
}

std::string group_disclosure(const std::vector<json>& runs) {
  const auto first = runs.at(0).value("disclosure", "");
  std::string text;
  // A line that differs only in the run's own id is the same.
  const auto add_missing = [&](const json& of, const json& in, const char* mark) {
    std::istringstream lines(of.value("disclosure", ""));
    for (std::string line; std::getline(lines, line);) {
      auto other = '\n' + line + '\n';
      if (const auto at = other.find(of.value("id", "")); at != std::string::npos)
        other.replace(at, 40, in.value("id", ""));
      if (('\n' + in.value("disclosure", "")).find(other) == std::string::npos)
        text += mark + line + '\n';
    }
  };
  for (const auto& run : runs) {
    text += "run " + short_id(run.at("id")) + "  " + run.value("name", "") +
            (text.empty() ? '\n' + first : " is the same, but\n");
    add_missing(runs[0], run, "  without: ");
    add_missing(run, runs[0], "  with:    ");
  }
  return text;
}

void decide(const member& self, const std::string& run, bool approve, const steward_act& act) {
  require(run.size() >= 6 && messages::is_lowercase_hex(run, run.size()),
          "'" + run + "' is not a run (accepted: at least 6 digits of its id)");
  auto fields = act.fields();
  site_record record(self);
  const auto history = read_history(self, record);
  const auto& decisions = history.decisions();
  require(!approve || !decisions.has_gap, gap_problem);
  auto found = pending_groups(self, decisions);
  for (const auto& one : pending_runs(self)) found[one.at("id")].assign(1, one);
  for (const auto& one : history.runs()) {
    if (!one.deleted) found.try_emplace(one.id, 1, json{{"id", one.id}});
  }
  std::erase_if(found, [&](const auto& one) { return !one.first.starts_with(run); });
  require(found.size() == 1, "no single run or sweep here has an id that begins with " + run +
                                 "; see `starling site pending`");
  for (const auto& one : found.begin()->second) {
    const std::string id = one.at("id");
    auto needs = one.value("needs", std::set<std::string>());
    const auto approved = record.decisions().approved;
    std::erase_if(needs, [&](const auto& need) { return approved.contains(need); });
    needs.insert("run-" + id);
    if (approve) fields.update({{"needs", needs}, {"disclosure", one.value("disclosure", "")}});
    auto code = code_approvals(decisions);
    std::erase_if(code, [&](const auto& given) { return approve || given.run != id; });
    auto entries = revocations_of(code, act.fields());
    entries.insert(entries.begin(),
                   record_entry(approve ? "approval" : "denial", id,
                                history.of(id).project.empty() ? one.value("project", "")
                                                               : history.of(id).project,
                                fields));
    record.append(entries);
  }
}

}  // namespace starling::deploy::federation
