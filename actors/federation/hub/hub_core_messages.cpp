#include "actors/federation/hub/hub_core.hpp"

#include <algorithm>

#include "actors/federation/format/run_results.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

// What sites tell the hub. After a restore they know more than it does.

void hub_core::on(hub_events::message_heard& heard) {
  const auto site = site_at(heard.session);
  if (site.empty()) return;
  std::visit(
      [&]<class Message>(Message& message) {
        if constexpr (std::is_same_v<Message, recovered_message>) {
          recover(site, std::move(message), std::move(heard.stored));
        } else if constexpr (std::is_same_v<Message, receipt_message>) {
          take_receipt(site, message, heard.stored);
        } else {
          hear(site, std::move(message));
        }
      },
      heard.message);
}

void hub_core::on(const hub_events::message_malformed& malformed) {
  ++rejected_;
  warn("a message of " + site_at(malformed.session) + " is rejected: " + malformed.why);
}

void hub_core::hear(const std::string& /*site*/, const roster_message& rosters) {
  for (const auto& document : rosters.documents) {
    std::ignore = roster::read(document, authority_);
    out_.emplace_back(hub_effects::merge_roster{document});
  }
}

void hub_core::hear(const std::string& /*site*/, const spending_message& spending) {
  spending_message news;
  for (const auto& document : spending.documents) {
    auto claim = spending_claim::read(document);
    // One of an earlier key is known here already, or it cannot be told from a forgery.
    const auto member = roster_.members.find(claim.site);
    if (member != roster_.members.end() && member->second.peer == claim.signer &&
        spending_.add(std::move(claim)))
      news.documents.push_back(document);
  }
  if (news.documents.empty()) return;
  out_.emplace_back(hub_effects::store_spending{spending_.documents()});
  for (const auto& entry : sessions_) tell(entry.first, news);
}

void hub_core::hear(const std::string& site, site_offer offer) {
  require(offer.datasets.size() <= 256, "a site offers at most 256 data sets");
  for (const auto& dataset : offer.datasets) require_name(dataset.first);
  require(as_text(offer).size() <= offer_bytes_max, "an offer has at most 512 KiB");
  const auto& peer = sessions_.at(site).peer;
  auto& known = queue_.offers[peer];
  if (offer.record_head.is_null()) offer.record_head = known.record_head;
  if (known != offer) {
    known = std::move(offer);
    out_.emplace_back(hub_effects::store_offer{peer, known});
  }
  if (known.is_outdated()) return drop(site, site + ' ' + outdated_peer_text);
  queue_.connect(site, known.parallel_runs);
}

void hub_core::hear(const std::string& site, run_status status) {
  auto* run = queue_.find(status.id);
  if (run == nullptr || !run->order.is_active() || !run->involves(site)) return;
  auto& order = run->order;
  if (!status.denial.is_null()) {
    const auto time_of = [&](const json& denial) {
      return run->plan.signed_by_site("denial 1", site, denial).at("at").get<wall_time>();
    };
    require(as_text(status.denial).size() <= 1024, "invalid status");
    const auto time = time_of(status.denial);
    if (!order.denials.contains(site) || time > time_of(order.denials[site])) {
      order.denials[site] = status.denial;
      run->changed = true;
    }
  }
  if (!status.stop.is_null()) {
    const auto earlier = verified_json("stop 1", status.stop);
    require(status.stop.at("key") == signed_json("stop 1", json::object(), *key_).at("key") &&
                earlier.at("plan") == order.id,
            "the hub has not stopped this run");
    if (earlier.at("resumes") < order.resumes) return;
    order.resumes = earlier.at("resumes");
    return stop(*run, "before the hub was restored, as " + site + " remembers");
  }
  if (status.attempt == order.attempt) run->take(site, std::move(status));
}

void hub_core::hear(const std::string& site, const finished_message& finished) {
  sessions_.at(site).listed = finished;
  auto ids = finished.runs;
  std::erase_if(ids, [this](const auto& id) { return queue_.find(id) != nullptr; });
  out_.emplace_back(
      hub_effects::look_up_results{site, std::move(ids), finished.others, finished.deleted});
}

void hub_core::on(const hub_events::results_missed& missed) {
  if (!missed.runs.empty() || !missed.receipts.empty())
    tell(missed.site, wanted_message{missed.runs, missed.receipts});
  for (const auto& request : missed.deletions) tell(missed.site, deletion_message{request});
}

void hub_core::recover(const std::string& site, recovered_message result,
                       std::optional<run_record> stored) {
  const auto plan = run_plan::read(result.plan);
  require(plan.federation == authority_ && result.status.state == site_state::finished,
          "that is no result of this federation");
  require(roster_.has_had(plan.researcher, plan.signer), "the plan's signer is not in the roster");
  auto* queued = queue_.find(plan.id);
  if (queued != nullptr && queued->order.is_active()) return;  // the site answers its order
  auto run = queued != nullptr ? *queued : std::move(stored).value_or(run_record());
  if (run.order.id.empty()) {
    run.order.id = plan.id;
    run.order.plan = result.plan;
    run.order.state = run_state::failed;
    run.plan = plan;
    run.reason =
        "the hub was restored without this run, and too few sites have returned its result";
  }
  const auto sites =
      plan.signed_by_site("site result 1", site, result.status.result).at("sites").get<names>();
  run.take(site, std::move(result.status));
  if (run.order.state != run_state::finished) {
    run.order.sites = sites;
    if (run.has_result()) run.enter(run_state::finished, "");
  }
  run.recovered = run.changed = true;
  (queued != nullptr ? *queued : queue_.runs.emplace_back()) = std::move(run);
}

}  // namespace starling::actors::federation
