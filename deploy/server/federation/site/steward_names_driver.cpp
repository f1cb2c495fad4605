// A site's stewards. The record has the hash of each one's token.
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/site/site_record_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

namespace {

json steward_entry(const std::string& name, const char* change) {
  return record_entry("steward", "", "",
                      {{"by", process_user()}, {"name", name}, {"change", change}});
}

}  // namespace

json steward_act::fields() const {
  require(reason.size() <= 500, "a reason has at most 500 bytes");
  return {{"by", by}, {"via", via}, {"reason", reason}};
}

steward_act act_of_account(const member& self, const std::string& steward,
                           const std::string& reason) {
  names known;
  for (const auto& one : decisions_of(self).stewards) known.push_back(one.first);
  if (!steward.empty()) require_name(steward);
  require(known.empty() || std::ranges::count(known, steward) > 0,
          "--steward must say who decides (accepted: " + messages::listed(known) + ')');
  return {steward.empty() ? process_user() : steward, "account " + process_user(), reason};
}

std::string add_steward(const member& self, const std::string& name) {
  require_name(name);
  auto token = fresh_id() + fresh_id();
  auto entry = steward_entry(name, "has a new token");
  entry["token_hash"] = sha256(token);
  site_record(self).append({entry});
  return token;
}

void remove_steward(const member& self, const std::string& name) {
  require_name(name);
  require(decisions_of(self).stewards.contains(name), "no steward is named " + name);
  site_record(self).append({steward_entry(name, "is removed")});
}

std::string steward_with(const site_decisions& decisions, const std::string& token) {
  for (const auto& [name, hash] : decisions.stewards) {
    if (hash == sha256(token)) return name;
  }
  return {};
}

}  // namespace starling::deploy::federation
