#include "deploy/server/federation/site/steward_driver.hpp"

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "deploy/server/federation/site/run_process_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"

namespace starling::deploy::federation {

site_file read_site_file(const member& self) {
  const auto document = parse_document_file(self.folder / "site.yaml", "a site's file");
  if (!document) throw std::invalid_argument(to_string(document.error()));
  return site_file::read(*document, self.folder / "site.yaml");
}

site_offer offer_of(const member& self, const site_file& file) {
  site_offer offer{{}, file.policy.parallel_runs};
  for (const auto& [name, data] : file.datasets) {
    const auto ledger = actors::ledger_file(ledger_of(self, name)).read();
    if (!ledger) throw std::runtime_error(ledger.error().message);
    offer.datasets[name] = {
        data.epsilon,
        ledger->entries.empty()
            ? 0
            : std::min(1e9, optimizers::epsilon_spent(ledger->entries, file.policy.delta))};
  }
  return offer;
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
  if (!approve)
    return write_file(self.folder / "denied" / id, reason.empty() ? "no reason was given" : reason);
  needs.push_back("run-" + id);
  for (const auto& need : needs) write_file(self.folder / "approved" / need, id + '\n');
  fs::remove(self.folder / "denied" / id);
}

}  // namespace starling::deploy::federation
