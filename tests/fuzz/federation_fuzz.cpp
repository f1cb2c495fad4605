#include <cstdint>
#include <cstdlib>

#include "actors/federation/format/pooled_scores.hpp"
#include "actors/federation/hub/hub_core.hpp"
#include "actors/federation/hub/run_query.hpp"
#include "actors/federation/site/site_core.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/library/process/event_lines.hpp"
#include "deploy/server/api/url_query.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/views.hpp"
#include "messages/text/hexadecimal.hpp"

namespace {

/// Neither core may throw for a message that its reader accepts.
void hear_at_both_ends(const starling::actors::json_value& message,
                       const std::shared_ptr<const starling::messages::identity>& key) {
  using namespace starling::actors::federation;
  const auto peer = starling::messages::to_hex(key->id().bytes());
  std::optional<hub_message> to_site;
  std::optional<site_message> to_hub;
  rejection_by([&] { to_site = hub_message_in(message); });
  rejection_by([&] { to_hub = site_message_in(message); });
  try {
    site_core site({"a", key, peer, {}, {}, {}, {}, {}, {}});
    if (to_site) std::ignore = site.step(site_events::message_heard{*to_site}, 0);
    hub_core hub({key, peer, {}, {}, {}});
    roster members;
    members.members["a"] = {peer, "site"};
    std::ignore = hub.step(hub_events::roster_changed{members}, 0);
    std::ignore = hub.step(hub_events::site_joined{1, peer, {}}, 0);
    if (to_hub) std::ignore = hub.step(hub_events::message_heard{1, *to_hub, {}}, 0);
  } catch (const std::exception&) {
    std::abort();
  }
}

}  // namespace

/// The input is a plan's statement, a session's message, a site's file or a host's events.
/// A plan that a site
/// accepts has no path and no command, and no input is fatal.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling;
  namespace fed = deploy::federation;
  const std::string text(reinterpret_cast<const char*>(data), size);
  fed::run_observer seen;
  for (const auto& event : deploy::event_reader().read(text)) seen.see(event);
  try {
    if (text.starts_with('?'))
      std::ignore = fed::run_query::read(deploy::parse_url_query(text.substr(1))).expression({});
    if (!text.starts_with('{')) {
      if (const auto document = deploy::parse_document(text, ""))
        fed::site_file::read(*document, "/site.yaml");
      return 0;
    }
    const auto given = actors::parse_object(text);
    if (given.contains("scores")) {
      fed::checked_results results;
      results.by_site = {{"a", given}, {"b", given}};
      fed::pool_scores({}, results);
      fed::result_tables(results);
    }
    if (given.contains("curve")) {
      fed::curves_html({{"", given.get<fed::run_status>().curve}}, "");
      return 0;
    }
    static const auto key = actors::identity_from(actors::entropy_from_seed(1));
    hear_at_both_ends(given, key);
    const auto plan = fed::run_plan::read(actors::signed_json("plan 1", given, *key));
    fed::site_view site{plan.sites[0], plan.federation, {}, {}, {}};
    site.file.datasets[plan.dataset];
    site.file.policy.researchers = {plan.researcher};
    site.file.policy.allow = {"training", "statistics"};
    site.file.policy.projects[plan.project] = {{plan.dataset}, site.file.policy.allow};
    site.members.projects[plan.project].set_member(plan.researcher, true, 1);
    site.members.members[plan.researcher] = {plan.signer, "researcher"};
    for (const auto& [name, peer] : plan.peers) site.members.members[name] = {peer, "site"};
    fed::review_plan(plan, site, {.files = [&] { return plan.nonce; }});
    const auto options = fed::options_of(plan);
    if (!options.privacy.ledger.empty() || !options.checkpoint.path.empty() ||
        std::holds_alternative<strategy::process>(options.strategy))
      std::abort();
  } catch (const std::exception&) {
    return 0;
  }
  return 0;
}
