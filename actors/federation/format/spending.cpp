#include "actors/federation/format/spending.hpp"

#include <algorithm>
#include <cmath>

namespace starling::actors::federation {

namespace {

auto same_kind_as(const optimizers::gaussian_steps& one) {
  return [&one](const optimizers::gaussian_steps& other) {
    return one.noise == other.noise && one.sample_rate == other.sample_rate;
  };
}

}  // namespace

std::vector<optimizers::gaussian_steps> missing_steps(const ledger_state& held,
                                                      const ledger_state& claimed) {
  std::vector<optimizers::gaussian_steps> missing;
  for (auto entry : claimed.entries) {
    const auto own = std::ranges::find_if(held.entries, same_kind_as(entry));
    if (own != held.entries.end()) entry.steps -= std::min(entry.steps, own->steps);
    if (entry.steps > 0) missing.push_back(entry);
  }
  return missing;
}

spending_claim spending_claim::read(const json& document) {
  require(as_text(document).size() <= 96 << 10, "a statement of spending has at most 96 KiB");
  const auto statement = verified_json("spending 1", document);
  spending_claim claim{statement.at("site"),
                       statement.at("dataset"),
                       {statement.at("spent"), {}},
                       statement.at("signer"),
                       document,
                       statement.value("shares", std::map<std::string, double>())};
  require_name(claim.site);
  require_name(claim.dataset);
  for (const auto& entry : statement.at("steps"))
    claim.ledger.entries.push_back({entry.at(0), entry.at(1), entry.at(2)});
  return claim;
}

spending_claim spending_claim::sign(const std::string& site, const std::string& dataset,
                                    const ledger_state& ledger, const messages::identity& key,
                                    const std::map<std::string, double>& shares) {
  auto steps = json::array();
  for (const auto& one : ledger.entries)
    steps.push_back(json::array({one.noise, one.sample_rate, one.steps}));
  const json statement{{"site", site},
                       {"dataset", dataset},
                       {"spent", ledger.spent},
                       {"steps", steps},
                       {"shares", shares}};
  return {site, dataset, ledger, {}, signed_json("spending 1", statement, key), shares};
}

spending_book::spending_book(const std::vector<json>& stored) {
  for (const auto& document : stored) add(spending_claim::read(document));
}

bool spending_book::add(spending_claim claim) {
  if (missing_steps(claimed(claim.site, claim.dataset), claim.ledger).empty()) return false;
  require(claims_.contains(claim.site) || claims_.size() < members_max,
          "spending is known of too many sites");
  auto& datasets = claims_[claim.site];
  require(datasets.contains(claim.dataset) || datasets.size() < 256,
          "a site has spent on at most 256 data sets");
  auto& known = datasets[claim.dataset];
  std::erase_if(known,
                [&](const auto& one) { return missing_steps(claim.ledger, one.ledger).empty(); });
  require(known.size() < 8, "more than 8 ledgers of one data set contradict each other");
  known.push_back(std::move(claim));
  return true;
}

ledger_state spending_book::claimed(const std::string& site, const std::string& dataset) const {
  ledger_state most;
  if (!claims_.contains(site) || !claims_.at(site).contains(dataset)) return most;
  for (const auto& claim : claims_.at(site).at(dataset)) {
    most.spent = std::max(most.spent, claim.ledger.spent);
    for (const auto& more : missing_steps(most, claim.ledger)) {
      const auto known = std::ranges::find_if(most.entries, same_kind_as(more));
      known == most.entries.end() ? most.entries.push_back(more) : void(known->steps += more.steps);
    }
  }
  return most;
}

std::map<std::string, double> spending_book::shares_at(const std::string& site,
                                                       const roster& members) const {
  std::map<std::string, double> most;
  if (!claims_.contains(site)) return most;
  for (const auto& dataset : claims_.at(site)) {
    for (const auto& claim : dataset.second) {
      if (!members.has_had(site, claim.signer)) continue;
      for (const auto& [name, spent] : claim.shares) most[name] = std::max(most[name], spent);
    }
  }
  return most;
}

std::vector<json> spending_book::documents() const {
  std::vector<json> all;
  for (const auto& site : claims_) {
    for (const auto& dataset : site.second) {
      for (const auto& claim : dataset.second) all.push_back(claim.document);
    }
  }
  return all;
}

std::vector<spending_message> spending_book::messages() const {
  std::vector<spending_message> all;
  for (auto& document : documents()) {
    if (all.empty() || all.back().documents.size() == 8) all.emplace_back();
    all.back().documents.push_back(std::move(document));
  }
  return all;
}

}  // namespace starling::actors::federation
