#include <thread>

#include "actors/federation/format/deletion.hpp"
#include "deploy/server/federation/client/researcher_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

namespace {

bool will_confirm_soon(const json& sites, const std::string& name) {
  return std::any_of(sites.begin(), sites.end(), [&](const json& site) {
    return site.at("name") == name && site.at("connected") == true;
  });
}

}  // namespace

std::map<std::string, bool> researcher::erase(const std::string& id, const std::string& reason) {
  require(reason.size() <= 500, "a reason has at most 500 bytes");
  json state;
  try {
    state = run(id);
  } catch (const http_error& error) {
    if (error.status != 410) throw;
    state = hub_.ask("GET", "runs/" + id + "/deletion");
  }
  const std::string whole = state.at("id");
  require(whole.starts_with(id), "the hub has answered with another run");
  std::map<std::string, bool> confirmed;
  if (state.contains("plan")) {
    for (const auto& site : run_plan::read(state.at("plan")).sites) confirmed[site] = false;
  }
  state = run(whole, "delete",
              signed_json("deletion 1", {{"plan", whole}, {"reason", reason}}, *self_.key));
  const auto known = hub_.ask("GET", "sites");
  const auto members = hub_.merge_rosters(known);
  for (const auto end = transports::now() + std::chrono::seconds(5);;) {
    bool awaits = false;
    for (const auto& [site, receipt] : state.value("receipts", std::map<std::string, json>())) {
      confirmed[site] = !receipt.is_null() && read_receipt(receipt, site, members) == whole;
      awaits = awaits || (!confirmed[site] && will_confirm_soon(known.at("sites"), site));
    }
    if (!awaits || transports::now() > end) return confirmed;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    state = hub_.ask("GET", "runs/" + whole + "/deletion");
  }
}

}  // namespace starling::deploy::federation
