#include "actors/network/agreement/agreement_outcome.hpp"

#include <algorithm>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/plan/quorum.hpp"
#include "actors/privacy/privacy_account_driver.hpp"

namespace starling::actors {

namespace {

void append_listed(std::string& list, const std::string& item) {
  list.append(list.empty() ? "" : ", ").append(item);
}

/// Asynchronous rounds wait for nobody, so small differences are normal. A site with more nodes is
/// in more rounds.
bool lags_behind(const plan& run, const std::vector<site_record>& sites, std::size_t site) {
  if (run.options.rounds.mode != round_mode::asynchronous) return false;
  const auto& hosts = run.options.hosts.list;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    if (hosts[i].nodes <= hosts[site].nodes && 4 * sites[site].rounds < 3 * sites[i].rounds)
      return true;
  }
  return false;
}

void warn_of_sites(const plan& run, const signed_result& agreed, run_result& result) {
  const auto& rounds = run.options.rounds;
  const bool needs_all = rounds.mode != round_mode::asynchronous && rounds.quorum >= 1 &&
                         rounds.sample >= 1 && run.graph->kind() != "pairs";
  const auto& sites = agreed.record.sites;
  const auto most = std::ranges::max(sites, {}, &site_record::rounds).rounds;
  std::string fewer;
  std::string dissenters;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const auto& host = run.options.hosts.list[i];
    const bool missed_most = rounds.sample >= 1 ? 2 * sites[i].rounds < most : sites[i].rounds == 0;
    const bool missed =
        sites[i].rounds < most && (needs_all || missed_most || lags_behind(run, sites, i));
    if (!host.is_site() || (sites[i].state != "absent" && !missed)) continue;
    append_listed(fewer, host.name + " (" + std::to_string(sites[i].rounds) + " of " +
                             std::to_string(agreed.record.rounds) + " rounds" +
                             (sites[i].state == "absent" ? ", absent at the end)" : ")"));
  }
  for (const auto& name : agreed.dissenters) append_listed(dissenters, name);
  if (!fewer.empty())
    result.warn(run_cause::fewer_sites, "the run went on with fewer sites: " + fewer);
  if (!dissenters.empty())
    result.warn(run_cause::no_agreement, "hosts have signed for another model: " + dissenters);
}

/// The record of a split model also counts the rounds in which only a site itself used its update.
void warn_of_isolation(const plan& run, const host_table& hosts, run_result& result) {
  if (run.graph->aggregators() > 0 || run.buckets) return;  // a bucket's mean hides its senders
  const auto reports = hosts.statements(&host_table::entry::report);
  std::string isolated;
  const auto& sites = result.agreed->record.sites;
  for (const auto& site : reports) {
    const auto accepted_by = [&](const host_statement& one) {
      return one.record->sites[site.host].rounds > 0;
    };
    const bool is_unused =
        hosts.counts_usage()
            ? site.weight > 0 && sites[site.host].rounds == 0
            : accepted_by(site) && std::ranges::count_if(reports, accepted_by) == 1;
    if (reports.size() > 1 && is_unused)
      append_listed(isolated, run.options.hosts.list[site.host].name);
  }
  if (isolated.empty()) return;
  result.warn(run_cause::fewer_sites,
              "no other host that finished has used any update of: " + isolated +
                  "\nhint: use synchronous rounds with a higher rounds.quorum");
}

void warn_of_withdrawals(const plan& run, const host_table& hosts, run_result& result) {
  std::string names;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (hosts.weight(i) > 0 && hosts[i].report && hosts[i].withdrawn)
      append_listed(names, run.options.hosts.list[i].name);
  }
  if (names.empty()) return;
  result.warn(
      run_cause::no_agreement,
      "hosts have finished training but not signed this result, and their logs say why: " + names);
}

}  // namespace

std::string lack_of_support(const plan& run, const host_table& hosts, const agreed_record& record) {
  std::size_t agreeing = 0;
  std::size_t dissenting = 0;
  std::size_t silent = 0;
  std::optional<bool> first_agrees;
  const auto confirms = [&](std::size_t i) {
    const auto& said = hosts[i].signature;
    return !hosts[i].withdrawn && said && said->record.model_hash == record.model_hash;
  };
  // A host that has left may have returned to those that do not confirm, if there are any.
  bool unanimous = true;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const bool has_left = hosts[i].withdrawn || (hosts[i].stopped && !needs_majority(run));
    unanimous = unanimous && (hosts.weight(i) == 0 || has_left || confirms(i));
  }
  if (unanimous) return {};
  // These settings ask that a part of the swarm goes on by itself.
  const auto& rounds = run.options.rounds;
  const bool parts_go_on =
      !needs_majority(run) && (rounds.quorum <= 0.5 || rounds.mode == round_mode::asynchronous);
  std::string others;
  bool is_any_slow = false;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (hosts.weight(i) == 0) continue;
    const bool said = hosts[i].signature && !hosts[i].withdrawn;
    const bool agrees = confirms(i);
    if (!first_agrees) first_agrees = agrees;
    if (!agrees) append_listed(others, run.options.hosts.list[i].name);
    // A host that is only slow belongs to this part, and must not end with another model.
    if (!agrees && !said && parts_go_on && !hosts.is_reachable(i)) continue;
    is_any_slow = is_any_slow || (!agrees && !said && hosts.is_reachable(i));
    auto& side = agrees ? agreeing : said ? dissenting : silent;
    side += hosts.weight(i);
  }
  const auto liars = run.liars_tolerated({rounds.max});
  const weighted_quorum sides{
      .weights = {agreeing, dissenting + silent},
      .tie = first_agrees.value_or(true) ? tie_rule::passes : tie_rule::fails};
  const bool leads = sides.is_met({true, false});
  if (leads && (liars == 0 || dissenting <= liars)) return {};
  return "too few hosts have confirmed the model of this host; missing: " + others +
         (is_any_slow ? "; a connected host has not answered in time: on slow links, remove "
                        "rounds.deadline or raise hosts.finish_within"
                      : "");
}

void add_record(const plan& run, const host_table& hosts, const agreed_record& record,
                run_result& result) {
  result.run_id = record.run_id;
  auto& agreed = result.agreed.emplace(signed_result{record});
  const bool is_signed = hosts[run.home->here()].signature.has_value();
  for (std::size_t i = 0; is_signed && i < hosts.size(); ++i) {
    const auto& host = run.options.hosts.list[i];
    const auto& said = hosts[i].signature;
    if (!said || signer_of_record(said->record, said->text) != host.peer) continue;
    if (said->record == record) agreed.signatures.push_back({host.name, said->text});
    if (said->record.model_hash != record.model_hash) agreed.dissenters.push_back(host.name);
  }
  if (!is_signed && !result.succeeded() && run.root_elsewhere())
    agreed.record.sites.clear();  // only the root counts them
  if (result.succeeded()) {
    if (!run.search) warn_of_sites(run, agreed, result);  // no point is lost with a host
    warn_of_isolation(run, hosts, result);
    warn_of_withdrawals(run, hosts, result);
    if (const auto removed = hosts.removed().text(); !removed.empty())
      result.warn(run_cause::sites_changed,
                  "the record omits removed sites that have also trained the model: " + removed);
  }
  if (!run.privacy) return;
  std::string rested;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto& report = hosts[i].report;
    if (report && has_spent_budget(*report)) append_listed(rested, run.options.hosts.list[i].name);
  }
  if (!rested.empty())
    result.warn(run_cause::privacy_warning,
                "their privacy budget ran out, so some rounds have no training of: " + rested);
  auto [epsilon, history] = hosts.largest_privacy(record.rounds);
  if (!is_signed) agreed.record.epsilon = epsilon;
  if (const double spent = hosts.own_report(result).record.epsilon.value();
      is_signed && spent > record.epsilon.value())
    result.warn(run_cause::privacy_warning,
                "this host's nodes trained again after its report, as for a restarted root; the "
                "signed epsilon covers the model, and with those updates epsilon is " +
                    optimizers::exact_text(spent));
  auto& privacy = result.privacy.emplace(run.privacy->summary());
  privacy.epsilon = agreed.record.epsilon.value();
  privacy.delta = run.options.privacy.delta;
  privacy.history = std::move(history);
  if (run.nodes_here() > 0) return;
  const auto& planned = run.privacy->planned();
  privacy.steps = planned.round.steps * std::min(planned.rounds, record.rounds);
}

}  // namespace starling::actors
