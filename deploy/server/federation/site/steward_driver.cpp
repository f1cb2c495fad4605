#include "deploy/server/federation/site/steward_driver.hpp"

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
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

void scope_code_approvals(const member& self) {
  const auto folder = self.folder / "approved";
  for (const auto& name : names_in(folder)) {
    if (!name.starts_with("code-") || name.find('.') != std::string::npos) continue;
    const auto run = read_file(folder / name).substr(0, 40);
    const auto started = read_json(self.folder / "runs" / run / "run.json");
    if (started.contains("plan"))
      fs::rename(folder / name, folder / code_approval_of(run_plan::read(started.at("plan"))));
  }
}

std::vector<code_approval> code_approvals(const member& self) {
  constexpr std::size_t hash_at = 5, researcher_at = 70;
  scope_code_approvals(self);
  std::vector<code_approval> all;
  for (const auto& name : names_in(self.folder / "approved")) {
    if (!name.starts_with("code-") || std::ranges::count(name, '.') != 2 ||
        name.find('.') != researcher_at - 1)
      continue;
    const auto last = name.rfind('.');
    all.push_back({name.substr(hash_at, 64), name.substr(researcher_at, last - researcher_at),
                   name.substr(last + 1),
                   read_file(self.folder / "approved" / name).substr(0, 40)});
  }
  return all;
}

std::size_t revoke_code(const member& self, const std::string& hash, const std::string& researcher,
                        const std::string& dataset) {
  require(hash.size() >= 6 && messages::is_lowercase_hex(hash, hash.size()),
          "'" + hash + "' is not code (accepted: at least 6 digits of its hash)");
  auto all = code_approvals(self);
  std::erase_if(all, [&](const auto& one) {
    return !one.hash.starts_with(hash) || (!researcher.empty() && one.researcher != researcher) ||
           (!dataset.empty() && one.dataset != dataset);
  });
  for (const auto& one : all)
    fs::remove(self.folder / "approved" /
               ("code-" + one.hash + '.' + one.researcher + '.' + one.dataset));
  if (!all.empty()) actors::flush_directory(self.folder / "approved");
  return all.size();
}

json pending_runs(const member& self) {
  auto all = json::array();
  for (const auto& run : read_json(self.folder / "pending.json").value("runs", json::array())) {
    const auto id = run.value("id", "");
    const auto is_approved = [&](const json& need) {
      return fs::exists(self.folder / "approved" / need.get<std::string>());
    };
    if (!fs::exists(self.folder / "denied" / id) &&
        !std::all_of(run.at("needs").begin(), run.at("needs").end(), is_approved))
      all.push_back(run);
  }
  return all;
}

void decide(const member& self, const std::string& run, bool approve, const std::string& reason) {
  require(run.size() >= 6 && messages::is_lowercase_hex(run, run.size()),
          "'" + run + "' is not a run (accepted: at least 6 digits of its id)");
  require(reason.size() <= 500, "a reason has at most 500 bytes");
  std::map<std::string, names> found;  // with what they need
  for (const auto* known : {"runs", "denied"}) {
    std::error_code missing;
    for (const auto& entry : fs::directory_iterator(self.folder / known, missing))
      found[entry.path().filename()] = {};
  }
  for (const auto& one : read_json(self.folder / "pending.json").value("runs", json::array()))
    found[one.at("id")] = one.at("needs").get<names>();
  std::erase_if(found, [&](const auto& one) { return !one.first.starts_with(run); });
  require(found.size() == 1,
          "no single run here has an id that begins with " + run + "; see `starling site pending`");
  auto [id, needs] = *found.begin();
  if (!approve) {
    write_file(self.folder / "denied" / id, reason.empty() ? "no reason was given" : reason);
    for (const auto& code : code_approvals(self)) {
      if (code.run == id) revoke_code(self, code.hash, code.researcher, code.dataset);
    }
    return;
  }
  needs.push_back("run-" + id);
  for (const auto& need : needs) write_file(self.folder / "approved" / need, id + '\n');
  fs::remove(self.folder / "denied" / id);
}

}  // namespace starling::deploy::federation
