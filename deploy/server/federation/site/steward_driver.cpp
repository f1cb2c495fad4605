#include "deploy/server/federation/site/steward_driver.hpp"

#include <limits>
#include <sstream>

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/run_details.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"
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

/// What `site pending` has first printed of a run. A later print does not replace it, because
/// stewards may share an account.
fs::path shown_path(const member& self, const json& run) {
  return self.folder / "runs" / run.value("id", "") / "shown.json";
}

/// A run needs less once a member has been accepted with another one.
bool is_as_shown(const json& run, const json& shown) {
  using texts = std::set<std::string>;
  return shown.empty() ||
         (run.value("scope", "") == shown.value("scope", "") &&
          std::ranges::includes(shown.value("needs", texts()), run.value("needs", texts())));
}

/// It stands for these runs with what they now disclose and need.
std::string content_id(const std::vector<json>& runs) {
  return group_state(runs, {}).substr(0, 40);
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

std::vector<std::pair<std::string, std::vector<json>>> pending_groups(
    const member& self, const site_decisions& decisions) {
  const auto is_approved = [&](const std::string& need) {
    return decisions.approved.contains(need);
  };
  std::map<std::string, std::vector<json>> sweeps;
  for (const auto& run : pending_runs(self)) {
    if (!decisions.denied.contains(run.value("id", "")) &&
        !std::ranges::all_of(run.at("needs").get<names>(), is_approved))
      sweeps[run.value("sweep", run.value("id", ""))].push_back(run);
  }
  std::vector<std::pair<std::string, std::vector<json>>> groups;
  for (const auto& [sweep, runs] : sweeps) {
    std::string ids;
    for (const auto& run : runs) ids += run.value("id", "");
    groups.emplace_back(runs.size() == 1 ? ids : sha256(ids).substr(0, 40), runs);
  }
  std::ranges::stable_sort(groups, {}, [](const auto& group) {
    auto first = std::numeric_limits<wall_time>::max();
    for (const json& run : group.second) first = std::min(first, run.value("submitted", first));
    return first;
  });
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

std::optional<std::string> remember_shown(const member& self, const site_history& history,
                                          const std::vector<json>& runs) {
  bool has_changed = false;
  for (const auto& run : runs) {
    const auto shown = read_json(shown_path(self, run));
    has_changed = has_changed || !is_as_shown(run, shown);
    if (shown.empty() && !history.of(run.value("id", "")).deleted)
      write_file(shown_path(self, run),
                 as_text({{"scope", run.value("scope", "")}, {"needs", run.at("needs")}}));
  }
  return has_changed ? std::optional(content_id(runs)) : std::nullopt;
}

std::string group_state(const std::vector<json>& runs, const site_decisions& decisions) {
  auto state = json::array();
  for (const auto& run : runs) {
    const auto latest = decisions.latest.find(run.at("id"));
    state.push_back({run.at("id"), run.value("disclosure", ""), run.value("needs", names()),
                     latest == decisions.latest.end() ? 0 : latest->second.entry});
  }
  return sha256(as_text(state));
}

std::string decision_text(const run_decision& decision) {
  return messages::printable((decision.approves ? "approved" : "denied") +
                             (decision.by.empty() ? "" : " by " + decision.by) + " on " +
                             minute_text(decision.time) + " UTC" +
                             (decision.reason.empty() ? "" : ": " + decision.reason));
}

namespace {

/// A run that does not wait gets the scope that was shown, which the site compares before it
/// starts.
json run_as_shown(const member& self, json run) {
  const auto shown = read_json(shown_path(self, run));
  if (!run.contains("needs")) run["scope"] = shown.value("scope", "");
  if (!is_as_shown(run, shown))
    throw decision_conflict("run " + short_id(run.at("id")) +
                            " has changed since `starling site pending` showed it; read it there "
                            "again, and approve it by the id that is printed below it");
  return run;
}

/// The runs that a verdict names, each once. One that does not wait has only its id.
std::vector<json> runs_of_verdict(const member& self, const site_history& history,
                                  const run_verdict& verdict) {
  std::map<std::string, std::vector<json>> known;
  std::set<std::string> content_ids;
  for (const auto& [id, group] : pending_groups(self, history.decisions())) {
    known[id] = known[content_id(group)] = group;
    content_ids.insert(content_id(group));
  }
  for (const auto& one : pending_runs(self)) known[one.at("id")].assign(1, one);
  for (const auto& one : history.runs()) {
    if (!one.deleted) known.try_emplace(one.id, 1, json{{"id", one.id}});
  }
  std::vector<json> runs;
  for (const auto& start : verdict.runs) {
    require(start.size() >= 6 && messages::is_lowercase_hex(start, start.size()),
            "'" + start + "' is not a run (accepted: at least 6 digits of its id)");
    const auto matches = [&](const auto& one) { return one.first.starts_with(start); };
    const auto count = std::ranges::count_if(known, matches);
    if (count == 0 && verdict.seen)
      throw decision_conflict("this request has been decided, or has changed, since it was shown");
    require(count == 1, "no single run or sweep here has an id that begins with " + start +
                            "; see `starling site pending`");
    const auto& [id, group] = *std::ranges::find_if(known, matches);
    const bool needs_check = verdict.approves && !verdict.seen && !content_ids.contains(id);
    for (const auto& one : group) {
      const json run = needs_check ? run_as_shown(self, one) : one;
      if (std::ranges::count(runs, run) == 0) runs.push_back(run);
    }
  }
  return runs;
}

decision_effect effect_on_run(const json& run, bool approves, const site_decisions& decisions) {
  return decisions.effect_of(run.at("id"), approves, run.value("needs", std::set<std::string>()));
}

/// `runs`: those that the verdict names.
void require_no_conflict(const std::vector<json>& runs, const run_verdict& verdict,
                         const site_decisions& decisions) {
  std::set<std::uint64_t> entries;
  std::string contradicted;
  bool is_repeated = true;
  for (const auto& run : runs) {
    const auto effect = effect_on_run(run, verdict.approves, decisions);
    is_repeated = is_repeated && effect == decision_effect::repeats;
    if (effect != decision_effect::contradicts) continue;
    const auto& earlier = decisions.latest.at(run.at("id"));
    if (std::ranges::count(verdict.overrules, earlier.entry) == 0)
      contradicted += (contradicted.empty() ? "run " : "; run ") + short_id(run.at("id")) +
                      " was " + decision_text(earlier);
    entries.insert(earlier.entry);
  }
  if (!is_repeated && verdict.seen && *verdict.seen != group_state(runs, decisions))
    throw decision_conflict(contradicted.empty() ? "this request has changed since it was shown"
                                                 : contradicted);
  if (!contradicted.empty()) throw decision_conflict(contradicted, entries);
}

/// `given`: the needs that are approved, to which an approval adds its own.
std::vector<json> entries_of_decision(const json& run, bool approves, const steward_act& act,
                                      const site_history& history, std::set<std::string>& given) {
  const std::string id = run.at("id");
  const auto project_name =
      history.of(id).project.empty() ? run.value("project", "") : history.of(id).project;
  auto fields = act.fields();
  if (approves) {
    std::set<std::string> needs{"run-" + id};
    for (const auto& need : run.value("needs", names())) {
      if (given.insert(need).second) needs.insert(need);
    }
    fields.update({{"needs", needs},
                   {"disclosure", run.value("disclosure", "")},
                   {"scope", run.value("scope", "")}});
    return std::vector<json>(1, record_entry("approval", id, project_name, fields));
  }
  auto code = code_approvals(history.decisions());
  std::erase_if(code, [&](const auto& one) { return one.run != id; });
  auto entries = revocations_of(code, fields);
  entries.insert(entries.begin(), record_entry("denial", id, project_name, fields));
  return entries;
}

}  // namespace

names decide(const member& self, const run_verdict& verdict, const steward_act& act) {
  site_record record(self);
  read_history(self, record);  // takes in what an earlier release has kept beside the record
  names repeated;
  record.append_decided([&](const site_history& history) {
    const auto& decisions = history.decisions();
    require(!verdict.approves || !decisions.has_gap, gap_problem);
    const auto runs = runs_of_verdict(self, history, verdict);
    require_no_conflict(runs, verdict, decisions);
    std::set<std::string> given;
    for (const auto& one : decisions.approved) given.insert(one.first);
    std::vector<json> entries;
    for (const auto& run : runs) {
      if (effect_on_run(run, verdict.approves, decisions) == decision_effect::repeats) {
        repeated.push_back("run " + short_id(run.at("id")) + " was already " +
                           decision_text(decisions.latest.at(run.at("id"))));
      } else {
        std::ranges::move(entries_of_decision(run, verdict.approves, act, history, given),
                          std::back_inserter(entries));
      }
    }
    return entries;
  });
  return repeated;
}

}  // namespace starling::deploy::federation
