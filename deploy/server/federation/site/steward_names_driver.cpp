// A site's stewards: a file for each in `stewards`, with the hash of their token.
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/site/site_record_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

namespace {

void record_steward(const member& self, const std::string& name, const char* change) {
  site_record(self).append({record_entry(
      "steward", "", "", {{"by", process_user()}, {"name", name}, {"change", change}})});
}

}  // namespace

json steward_act::fields() const {
  require(reason.size() <= 500, "a reason has at most 500 bytes");
  return {{"by", by}, {"via", via}, {"reason", reason}};
}

steward_act act_of_account(const member& self, const std::string& steward,
                           const std::string& reason) {
  const auto known = names_in(self.folder / "stewards");
  if (!steward.empty()) require_name(steward);
  require(known.empty() || known.contains(steward),
          "--steward must say who decides (accepted: " +
              messages::listed(names(known.begin(), known.end())) + ')');
  return {steward.empty() ? process_user() : steward, "account " + process_user(), reason};
}

std::string add_steward(const member& self, const std::string& name) {
  require_name(name);
  auto token = fresh_id() + fresh_id();
  record_steward(self, name, "has a new token");
  write_file(self.folder / "stewards" / name, sha256(token));
  return token;
}

void remove_steward(const member& self, const std::string& name) {
  require_name(name);
  require(fs::remove(self.folder / "stewards" / name), "no steward is named " + name);
  record_steward(self, name, "is removed");
}

std::string steward_with(const member& self, const std::string& token) {
  for (const auto& name : names_in(self.folder / "stewards")) {
    if (read_file(self.folder / "stewards" / name) == sha256(token)) return name;
  }
  return {};
}

}  // namespace starling::deploy::federation
