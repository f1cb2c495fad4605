#pragma once

#include "actors/federation/format/run_results.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::federation_tests {

namespace fed = actors::federation;

inline std::shared_ptr<const messages::identity> member_key(const std::string& name) {
  return actors::identity_from(actors::entropy_from_seed(static_cast<std::uint64_t>(name[0])));
}

inline fed::run_plan plan_of_three(const std::string& nonce = "") {
  fed::run_plan plan;
  plan.researcher = "lab";
  plan.dataset = "patients";
  plan.nonce = nonce;
  plan.sites = {"a", "b", "c"};
  plan.minimum = 3;
  for (const auto& site : plan.sites)
    plan.peers[site] = messages::to_hex(member_key(site)->id().bytes());
  return fed::run_plan::read(actors::signed_json("plan 1", plan, *member_key("lab")));
}

inline fed::json signed_model(const fed::run_plan& plan, const std::string& site,
                              char model = '0') {
  fed::site_result result;
  result.plan = plan.id;
  result.sites = plan.sites;
  result.files["model.safetensors"] = {std::string(64, model)};
  return actors::signed_json("site result 1", result, *member_key(site));
}

inline fed::roster_entry entry_of(const std::string& name, const char* role,
                                  std::int64_t time = 1) {
  return {messages::to_hex(member_key(name)->id().bytes()), role, time};
}

}  // namespace starling::federation_tests
