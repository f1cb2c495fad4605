// The agreement's part in `hosts.agree_on_model`: peers combine the models of all nodes, and in
// any topology the hosts pool their figures of the result.

#include <algorithm>
#include <cmath>
#include <limits>
#include <sstream>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/jury/defence.hpp"
#include "actors/core/task/crowd.hpp"
#include "actors/network/agreement/node_models.hpp"
#include "actors/network/agreement/run_agreement.hpp"
#include "messages/text/listed.hpp"

namespace starling::actors {

using messages::time_point;

void run_agreement::offer_node_models(std::span<const messages::tensor> models) {
  offer_ = {models_.hold_bundle(bundle_of(models)), models.size()};
}

bool run_agreement::wants_swarm_model(std::size_t host) const {
  return hosts_[host].report && offer_in(*hosts_[host].report);
}

/// Those that would sign a record without the swarm's model. Guests sign nothing that counts.
std::vector<std::string> run_agreement::hosts_without_key() const {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const auto& host = plan_->options.hosts.list[i];
    if (!host.is_seat() && hosts_[i].report && !wants_swarm_model(i)) names.push_back(host.name);
  }
  return names;
}

bool run_agreement::aims_at_one_model() const {
  if (one_model_ || !agrees_on_model(*plan_)) return one_model_;
  const auto names = hosts_without_key();
  if (names.empty() || !plan_->heals()) return names.empty();
  // Up to f hosts cannot prevent the model by leaving the key out.
  std::size_t nodes = 0;
  for (const auto& host : plan_->options.hosts.list) {
    if (std::ranges::count(names, host.name) > 0) nodes += std::max<std::size_t>(host.nodes, 1);
  }
  return nodes <=
         plan_->live.rules->at({plan_->options.rounds.max})->byzantine(plan_->graph->nodes());
}

/// This host's own size, or else the median claim.
std::uint64_t run_agreement::model_bytes() const {
  if (!own_.model.empty()) return own_.model.bytes().size();
  std::vector<std::uint64_t> claimed;
  for (const auto& one : candidates()) claimed.push_back(hosts_[one.host].report->size);
  std::ranges::sort(claimed);
  return claimed.empty() ? 0 : claimed[claimed.size() / 2];
}

void run_agreement::fetch_swarm_model(time_point now) {
  if (combines_node_models(*plan_)) return fetch_bundles(now);
  const auto all = candidates();
  if (plan_->best_wins()) {
    for (const auto& one : all) fetch(one.record->model_hash, now);
    return;
  }
  // All nodes have got one aggregate: the root's, or the one that they have voted for.
  const auto& of_root = hosts_[plan_->home->root()].report;
  if (plan_->graph->aggregators() > 0 && of_root && !of_root->record.model_hash.empty()) {
    record_.model_hash = of_root->record.model_hash;
    record_.best_round = std::min(of_root->record.best_round, record_.rounds);
  } else if (const auto backed = backed_record(all, liars_among(*plan_, all), false)) {
    record_.model_hash = backed->model_hash;
  }
  if (!record_.model_hash.empty()) fetch(record_.model_hash, now);
}

/// With `aggregation.verify.best`, another host's claim counts only if it holds here.
void run_agreement::choose_best_point() {
  std::vector<std::pair<double, std::string>> claims;
  for (const auto& one : candidates()) {
    const auto& report = hosts_[one.host].report;
    if (report && wants_swarm_model(one.host) && std::isfinite(report->loss.value()))
      claims.emplace_back(report->loss.value(), one.record->model_hash);
  }
  std::ranges::sort(claims);
  for (const auto& [value, hash] : claims) {
    const auto point = models_.find(hash);
    if (point.empty() || point.precision() != messages::precision::float64 ||
        !plan_->objective->space().contains(point.doubles()))
      continue;
    const bool is_known = hash == own_.model_hash && value == own_.loss;
    const bool holds =
        is_known || !plan_->options.aggregation.verify.best ||
        plan_->objective->evaluate(point.doubles()) <= value + 1e-9 * std::abs(value);
    if (!holds) continue;
    best_point_ = {.parameters = point, .hash = hash, .loss = value};
    record_.model_hash = hash;
    return;
  }
}

void run_agreement::fetch_bundles(time_point now) {
  combines_nodes_ = true;
  progress_told_ = now;
  for (const auto& one : candidates()) {
    const auto offer = offer_in(*hosts_[one.host].report).value_or(bundle_offer{});
    if (offer.count == 0 || offer.count > one.weight) continue;
    offers_.push_back(offer);
    auto sources = reachable_neighbours();
    if (plan_->home->is_sparse()) prefer_nearer(plan_->home->links(), one.host, sources);
    if (std::erase(sources, one.host) > 0) sources.push_front(one.host);
    models_.fetch_bundle(offer.hash, offer.count, model_bytes(), std::move(sources), now);
  }
}

std::deque<std::size_t> run_agreement::reachable_neighbours() {
  if (is_neighbour_.empty()) is_neighbour_ = neighbour_hosts(*plan_);
  // A host that is lost, or does not take part, may leave the topology in pieces.
  bool asks_all =
      plan_->home->is_sparse() || plan_->graph->aggregators() > 0 || !hosts_without_key().empty();
  for (std::size_t i = 0; i < hosts_.size(); ++i)
    asks_all = asks_all ||
               (i != here_ && hosts_.weight(i) > 0 && !(hosts_[i].connected && hosts_[i].report));
  std::deque<std::size_t> found;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if ((is_neighbour_[i] || asks_all) && hosts_[i].connected && hosts_.is_reachable(i))
      found.push_back(i);
  }
  return found;
}

/// A slow link anywhere holds up the bundles behind it, and the signature of its host.
void run_agreement::tell_progress(time_point now) {
  if (!combines_nodes_ || models_.chunks_taken() == hosts_[here_].chunks ||
      now < progress_told_ + plan_->options.hosts.finish_within / 4)
    return;
  progress_told_ = now;
  hosts_.send({agreement_message::progress, models_.chunks_taken()});
}

void run_agreement::hear_progress(const agreement_message& message, time_point now) {
  const auto chunks_max = 2 * (plan_->graph->nodes() + 1) * (model_bytes() / model_chunk_bytes + 1);
  if (running() || message.number > chunks_max) return;
  models_.await_relays(now);
  // Those who fetch wait for this host's signature, so its wait for reports must end before theirs.
  if (due_ && phase_ != phase::reporting)
    due_ = std::max(*due_, now + plan_->options.hosts.finish_within);
}

/// As `progress::judge_models` does in one process: the same models in the same order.
bool run_agreement::combine_bundles() {
  std::vector<messages::tensor> all;
  for (const auto& offer : offers_) {
    const auto bundle = models_.find_bundle(offer.hash);
    if (!bundle.empty() && bundle.bytes().size() == offer.count * model_bytes())
      unpack_bundle(bundle, offer.count, all);
  }
  const messages::round_number round{record_.best_round > 0 ? record_.best_round : record_.rounds};
  const auto liars = plan_->liars_tolerated(round);
  const auto eligible = nodes_of_sites(plan_->options);  // a ratio is of these
  const auto f = liars > 0 ? plan_->live.rules->at(round)->byzantine(eligible) : 0;
  if (all.size() <= 2 * f) {
    failure_ = "the swarm's model needs the models of " + std::to_string(2 * f + 1) +
               " nodes, and this host has " + std::to_string(all.size());
    return false;
  }
  record_.model_hash = models_.hold(robust_mean_of(all, liars));
  combined_ = {record_.model_hash, all.size()};
  return true;
}

messages::tensor run_agreement::model_to_evaluate() const {
  return phase_ == phase::evaluating ? models_.find(record_.model_hash) : messages::tensor();
}

void run_agreement::share_figures(const figures& measured, time_point now) {
  constexpr int steps_for_evaluation = 6;  // it takes longer than any message
  agreement_message message{.what = agreement_message::figures,
                            .size = measured.examples,
                            .text = record_.model_hash,
                            .loss = measured.loss,
                            .accuracy = measured.accuracy};
  std::vector<bool> present;
  for (const auto& site : record_.sites) present.push_back(site.state == "finished");
  hosts_.protect_figures(message, present);
  hosts_.send(std::move(message));
  due_ = now + steps_for_evaluation * plan_->options.hosts.finish_within;
  phase_ = phase::pooling;
}

bool run_agreement::owes_figures(std::size_t host) const {
  const auto& other = hosts_[host];
  if (other.figures || goes_on(host) || (hosts_.weight(host) == 0 && root_ != host)) return false;
  // A host that has just connected is about to repeat its report and its signature.
  if (!other.signature) return !other.overdue && record_.sites[host].state == "finished";
  return wants_swarm_model(host) && other.signature->record.model_hash == record_.model_hash;
}

void run_agreement::await_figures(time_point now) {
  for (std::size_t i = 0; i < hosts_.size() && now < due_ && !aborted_; ++i) {
    // In a short run, two leaves may only ever hear each other through the root.
    const bool is_there =
        hosts_.is_reachable(i) || (hosts_.is_awaited(i) && !plan_->presence->gone(i));
    if (is_there && owes_figures(i)) return;
  }
  phase_ = phase::done;
}

void run_agreement::take_agreed_model(run_result& result) const {
  if (!one_model_ && !own_.model.empty() && own_.model_hash != record_.model_hash)
    result.host_model = {own_.model, own_.model_hash, result.loss, result.accuracy};
  result.model = models_.find(record_.model_hash);
  result.best_round = record_.best_round;
  if (!one_model_ && plan_->best_wins()) {
    // Where the hosts have had to choose once more, this one has checked another point.
    result.loss = best_point_.hash == record_.model_hash
                      ? best_point_.loss
                      : plan_->objective->evaluate(result.model.doubles());
    if (plan_->evaluate && result.host_model)
      result.accuracy = result.accuracy_min = plan_->evaluate(result.model).accuracy;
  }
  if (is_stopping()) return;  // each host continues after its own last round
  result.stopped_by = static_cast<stop_reason>(record_.stopped_by);
  result.rounds = record_.rounds;
  std::erase_if(result.per_round, [&](const auto& one) { return one.round > result.rounds; });
}

void run_agreement::add_swarm_model(run_result& result) const {
  if (record_.model_hash.empty()) {
    const auto others = hosts_without_key();
    return result.warn(run_cause::no_agreement,
                       "each host keeps only its own model, because hosts.agree_on_model is not "
                       "set at " +
                           (others.empty() ? "another host" : messages::listed(others)) +
                           "; set it there too");
  }
  constexpr double unknown = std::numeric_limits<double>::quiet_NaN();
  agreed_model agreed{result.model, record_.model_hash, unknown, unknown};
  if (plan_->best_wins()) agreed.loss = result.loss;
  if (pools_final_figures(*plan_)) add_pooled_figures(agreed, result);
  result.swarm_model = std::move(agreed);
  std::size_t nodes = 0;
  for (std::size_t i = 0; i < hosts_.size(); ++i) nodes += hosts_.weight(i);
  if (combined_.hash == record_.model_hash && combined_.count < nodes)
    result.warn(run_cause::fewer_sites, "the swarm's model is made of the models of " +
                                            std::to_string(combined_.count) + " of " +
                                            std::to_string(nodes) + " nodes");
}

std::vector<std::string> run_agreement::sites_outside(const std::vector<bool>& included) const {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (hosts_.weight(i) > 0 && !included[i]) names.push_back(plan_->options.hosts.list[i].name);
  }
  return names;
}

void run_agreement::add_total_figures(agreed_model& agreed, run_result& result) const {
  const auto all = hosts_.totals()->of_result(plan_->liars_tolerated({record_.rounds}));
  if (std::isnan(all.mean.loss) && std::isnan(all.mean.accuracy)) return;
  agreed.loss = all.mean.loss;
  agreed.accuracy = all.mean.accuracy;
  agreed.examples = all.mean.examples;
  for (std::size_t i = 0; i < hosts_.size(); ++i)
    agreed.hosts += all.included[i] && hosts_.weight(i) > 0 ? 1 : 0;
  if (const auto silent = sites_outside(all.included); !silent.empty())
    result.warn(run_cause::fewer_sites,
                "the figures of the swarm's model lack those of " + messages::listed(silent));
}

void run_agreement::add_pooled_figures(agreed_model& agreed, run_result& result) const {
  if (hosts_.totals() != nullptr) return add_total_figures(agreed, result);
  constexpr std::uint64_t examples_claimed_max = std::uint64_t{1} << 40U;
  evaluation_pool pool(hosts_.size());
  std::vector<std::string> silent;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const auto& said = hosts_[i].figures;
    if (hosts_.weight(i) == 0 && root_ != i) continue;
    if (!said || said->text != record_.model_hash) {
      silent.push_back(plan_->options.hosts.list[i].name);
    } else if (said->size > 0) {
      pool.add(i, 0, {said->loss.value(), said->accuracy.value(), said->size});
      ++agreed.hosts;
      agreed.examples += std::min(said->size, examples_claimed_max);
    }
  }
  const auto liars = std::min<std::size_t>(plan_->liars_tolerated({record_.rounds}),
                                           (std::max<std::uint64_t>(agreed.hosts, 1) - 1) / 2);
  const auto all = pool.pooled(0, std::vector(hosts_.size(), true), liars);
  agreed.loss = all.loss;
  agreed.accuracy = all.accuracy;
  // Honest hosts with uneven data are bounded too, and that must not pass for the plain mean.
  const auto plain = pool.pooled(0, std::vector(hosts_.size(), true), 0);
  const auto differs = [](double a, double b) { return std::abs(a - b) > 0.01 * std::abs(a); };
  if (differs(all.loss, plain.loss) || differs(all.accuracy, plain.accuracy)) {
    std::ostringstream text;
    text << "the defence has bounded the hosts' figures of the swarm's model; if all hosts are "
            "honest, its loss is "
         << plain.loss;
    if (!std::isnan(plain.accuracy)) text << " and its accuracy " << plain.accuracy;
    result.warn(run_cause::result_warning, text.str());
  }
  if (!silent.empty())
    result.warn(run_cause::fewer_sites,
                "the figures of the swarm's model lack those of " + messages::listed(silent));
}

}  // namespace starling::actors
