#include <unistd.h>

#include "actors/system/bounded_child_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "optimizers/datasets/columns/column_table.hpp"
#include "transports/channel/now_driver.hpp"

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

void check_hub(const member& self, check_list& list) {
  std::int64_t offset = 0;
  const bool reached = list.add(
      "connection",
      "start the hub, and allow outgoing connections to " + self.url + ", or set https_proxy", [&] {
        const auto time =
            hub_client(self).ask("GET", "time").at("milliseconds").get<std::int64_t>();
        offset = milliseconds_since_1970() / 1000 - time / 1000;
        return self.url + " answers";
      });
  if (auto& last = list.findings.back();
      !reached && (last.text.find("certificate") != std::string::npos ||
                   last.text.find("ca.pem") != std::string::npos)) {
    last.subject = "certificate";
    last.remedy = "check this machine's date; if a proxy ends TLS, add its CA to " +
                  (self.folder / "ca.pem").string();
  }
  if (!reached) return;
  list.findings.push_back({"certificate", "the hub's is valid"});
  list.findings.push_back(
      {"clock", std::to_string(offset) + " s from the hub's",
       std::abs(offset) < 30 ? "" : "synchronise both clocks, for example with NTP"});
  list.add("membership", "ask the federation's authority to admit this site, or for a new ticket",
           [&] {
             const auto members =
                 roster::read(hub_client(self).ask("GET", "sites").at("roster"), self.authority);
             return self.name + " is in roster " + std::to_string(members.version);
           });
}

std::string check_data(const site_dataset& data) {
  require(::access(data.path.c_str(), R_OK) == 0, data.path.string() + " cannot be read");
  if (data.kind != "csv" || fs::is_directory(data.path)) return data.path.string();
  auto settings = data.format;
  settings.update({{"data.kind", "csv"}, {"data.path", data.path.string()}});
  const auto table =
      optimizers::column_table::open(std::get<dataset::csv>(options_in(settings).data));
  if (!table) throw std::invalid_argument(optimizers::to_string(table.error()));
  std::vector<optimizers::column_request> requests{{"1", {}, true}};
  for (const auto& name : data.columns) requests.push_back({name, {}, true});
  for (const auto& factor : data.factors) requests.push_back({factor.begin().key()});
  const auto cells = table->read(requests);
  if (!cells) throw std::invalid_argument(optimizers::to_string(cells.error()));
  return std::to_string(cells->rows) + " rows, " + std::to_string(table->names().size()) +
         " columns";
}

std::string check_python(const fs::path& python) {
  require(!python.empty(), "policy.python is not set");
  actors::bounded_child child({python, "-c", "import starling._site_run"});
  child.talk(transports::now() + std::chrono::minutes(1), [] { return false; });
  require(child->ended() == 0, python.string() + " cannot import this release of starling");
  return python.string();
}

}  // namespace

std::vector<site_finding> check_site(const member& self) {
  check_list list;
  check_hub(self, list);
  site_file file;
  list.add("policy", "edit " + (self.folder / "site.yaml").string(), [&] {
    file = read_site_file(self);
    require(file.policy.allow == names{"jobs"} ||
                (!file.datasets.empty() && !file.policy.researchers.empty() &&
                 !file.policy.allow.empty()),
            "it denies every run: datasets, policy.researchers or policy.allow is empty");
    return file.policy.automatic ? "automatic approval" : "manual approval";
  });
  for (const auto& entry : file.datasets)
    list.add("data " + entry.first, "correct the file, or its path, kind and format in site.yaml",
             [&] { return check_data(entry.second); });
  list.add("ledgers", "restore the ledger from a backup", [&] {
    offer_of(self, file);
    return "readable";
  });
  if (std::ranges::count(file.policy.allow, "code") > 0)
    list.add("python", "set policy.python to the path of an interpreter that has starling",
             [&] { return check_python(file.policy.python); });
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
