#include "actors/network/host/courier/evidence_keeper.hpp"

namespace starling::actors {

namespace {

/// Whether a proposal was refused for what it says, not for when or by whom.
bool judged(messages::refusal why) {
  switch (why) {
    case messages::refusal::wrong_shape:
    case messages::refusal::non_finite:
    case messages::refusal::outvoted:
    case messages::refusal::clipped:
    case messages::refusal::suspected:
    case messages::refusal::quarantined:
    case messages::refusal::false_claim:
    case messages::refusal::not_credible:
      return true;
    default:
      return false;
  }
}

/// What no honest member tells, whatever the others say; empty for what was only not believed.
std::string_view proven(messages::refusal why) {
  switch (why) {
    case messages::refusal::wrong_shape:
    case messages::refusal::non_finite:
    case messages::refusal::false_claim:
    case messages::refusal::double_vote:
      return to_string(why);
    default:
      return {};
  }
}

}  // namespace

std::vector<std::pair<std::size_t, courier_order>> orders_about(const member_report& by,
                                                                const plan& shared,
                                                                const host_settings& settings) {
  std::vector<std::pair<std::size_t, courier_order>> orders;
  for (const auto& one : by.refused) {
    // An aggregator whose round has failed says so with an empty update.
    const bool failed_branch = one.peer.value >= shared.graph->nodes() &&
                               one.why == messages::refusal::wrong_shape && one.measured == 0;
    const bool counts = (settings.on_evidence && judged(one.why)) ||
                        (shared.options.hosts.ban_after > 0 && !proven(one.why).empty());
    if (!counts || failed_branch || one.peer.value >= shared.graph->members()) continue;
    orders.emplace_back(shared.home->host_of(one.peer),
                        update_refused{one.peer, by.member, by.round, proven(one.why)});
  }
  for (const auto node : by.disputed)
    orders.emplace_back(shared.home->host_of(node), list_disputed{node, by.round});
  return orders;
}

void evidence_keeper::hear(const messages::dispatch& what, signed_update proof,
                           signed_update list_proof) {
  if (const auto* letter = std::get_if<messages::letter>(&what)) {
    if (!proof.payload.empty()) witness_.hear(*letter, std::move(proof));
    if (!list_proof.payload.empty())
      report_conflict(lists_.receive(*letter, std::move(list_proof)));
  } else if (!proof.payload.empty()) {
    witness_.hear(std::get<messages::outline>(what), std::move(proof));
  }
}

void evidence_keeper::refuse(const update_refused& what) {
  if (!peer_.settings.on_evidence) return;
  if (const auto shown = witness_.refuse(what.from, what.to, what.round))
    peer_.settings.on_evidence(what, *shown);
}

void evidence_keeper::forward_list(const list_disputed& which) {
  const auto list = lists_.forward(which.from, which.round);
  for (std::size_t i = 0; list && i < peer_.run->home->hosts(); ++i) {
    if (i != peer_.host) peer_.io->to_courier(i, list_in_transit{peer_.host, *list});
  }
}

void evidence_keeper::route_list(messages::forwarded_list what) {
  const auto& shared = *peer_.run;
  const auto message = list_in(what);
  if (!message || message->from.value >= shared.graph->members()) {
    return count(shared.between_hosts->misaddressed);
  }
  const auto signer = shared.home->host_of(message->from);
  peer_.io->to_courier(signer, list_in_transit{signer, std::move(what)});
}

void evidence_keeper::compare_list(const messages::forwarded_list& what) {
  if (const auto found = lists_.compare(what))
    unconfirmed_.emplace(examine_list(found->second).value().at, *found);
  note_alive(alive_at_);
}

void evidence_keeper::note_alive(messages::wall_time at) {
  alive_at_ = at;
  while (!unconfirmed_.empty() && unconfirmed_.begin()->first <= at)
    report_conflict(unconfirmed_.extract(unconfirmed_.begin()).mapped());
}

void evidence_keeper::report_conflict(const std::optional<list_witness::conflict>& found) {
  if (!found) return;
  peer_.report("has signed two different shard lists for node " +
                   std::to_string(found->from.value) + " in round " +
                   std::to_string(found->round.value),
               run_cause::host_accused);
  for (const auto* proof : {&found->first, &found->second}) {
    const auto list = examine_list(*proof);
    if (!list || !peer_.settings.on_evidence) continue;
    peer_.settings.on_evidence({found->from, list->to, found->round, two_lists_offence}, *proof);
  }
}

}  // namespace starling::actors
