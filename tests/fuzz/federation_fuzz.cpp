#include <cstdint>
#include <cstdlib>

#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/run_output.hpp"
#include "deploy/server/federation/plan/views.hpp"

/// The input is a plan's statement, a status, a site's file or a host's log. A plan that a site
/// accepts has no path and no command, and no input is fatal.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling;
  namespace fed = deploy::federation;
  const std::string text(reinterpret_cast<const char*>(data), size);
  fed::host_log(false).read(text);
  try {
    if (!text.starts_with('{')) {
      if (const auto document = deploy::parse_document(text, ""))
        fed::site_file::read(*document, "/site.yaml");
      return 0;
    }
    const auto given = actors::parse_object(text);
    if (given.contains("curve")) {
      fed::curves_html({{"", given.get<fed::run_status>().curve}}, "");
      return 0;
    }
    static const auto key = actors::identity_from(actors::entropy_from_seed(1));
    const auto plan = fed::run_plan::read(actors::signed_json("plan 1", given, *key));
    fed::site_view site{plan.sites[0], plan.federation, {}, {}, {}};
    site.file.datasets[plan.dataset];
    site.file.policy.researchers = {plan.researcher};
    site.file.policy.allow = {"training", "statistics"};
    site.members.members[plan.researcher] = {plan.signer, "researcher"};
    for (const auto& [name, peer] : plan.peers) site.members.members[name] = {peer, "site"};
    fed::review_plan(plan, site, [&] { return plan.nonce; });
    const auto options = fed::options_of(plan);
    if (!options.privacy.ledger.empty() || !options.checkpoint.path.empty() ||
        std::holds_alternative<strategy::process>(options.strategy))
      std::abort();
  } catch (const std::exception&) {
    return 0;
  }
  return 0;
}
