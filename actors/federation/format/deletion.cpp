#include "actors/federation/format/deletion.hpp"

#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

deletion_request deletion_request::read(const json& document) {
  require(as_text(document).size() <= 4096, "a request to delete has at most 4 KiB");
  const auto statement = verified_json("deletion 1", document);
  deletion_request request{statement.at("plan"), statement.at("signer"),
                           statement.value("reason", "").substr(0, 500)};
  require(messages::is_lowercase_hex(request.run, 40), "a run's id is invalid");
  return request;
}

std::string deletion_request::author(const roster& members) const {
  for (const auto& entry : members.members) {
    if (entry.second.role != "site" && members.has_had(entry.first, signer)) return entry.first;
  }
  return {};
}

void deletion_request::require_right(const roster& members, const std::string& project_name,
                                     const std::string& owner, wall_time submitted) const {
  const auto name = author(members);
  const auto has_had_key = [&] {
    return members.has(name, signer, "researcher") || members.members.at(name).changed >= submitted;
  };
  const auto has_left_since = [&] {
    const auto found = members.projects.find(project_name);
    return found != members.projects.end() && found->second.removed.contains(name) &&
           found->second.removed.at(name) >= submitted;
  };
  require(!name.empty() && has_had_key() &&
              (members.shares_run(name, project_name, owner) || has_left_since()),
          "only a member of its project can have run " + short_id(run) + " deleted");
}

deleted_run deleted_run::of(const run_plan& plan, const json& request) {
  deleted_run run{plan.id, request, plan.project, plan.researcher};
  for (const auto& site : plan.sites) run.receipts[site];
  return run;
}

json sign_receipt(const std::string& run, wall_time at, const messages::identity& site) {
  return signed_json("deletion receipt 1", {{"plan", run}, {"at", at}}, site);
}

std::string read_receipt(const json& document, const std::string& site, const roster& members) {
  require(as_text(document).size() <= 1024, "a receipt has at most 1 KiB");
  const auto statement = verified_json("deletion receipt 1", document);
  require(members.has_had(site, statement.at("signer")), site + " has not signed its receipt");
  return statement.at("plan");
}

}  // namespace starling::actors::federation
