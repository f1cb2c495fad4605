#include "deploy/library/start_exchange_driver.hpp"

#include <chrono>
#include <future>
#include <stdexcept>
#include <utility>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/task/optimizing.hpp"
#include "actors/network/calls/runtime/endpoint_driver.hpp"
#include "actors/network/calls/start_exchange.hpp"

namespace starling::deploy {

namespace {

actors::call_ending run_start_exchange(const actors::endpoint_place& place,
                                       actors::endpoint_options options, actors::payload own,
                                       const std::atomic<bool>& interrupt) {
  if (own.size() > actors::payload_max) {
    throw std::invalid_argument("the initial parameters have " + std::to_string(own.size()) +
                                " bytes (accepted: at most 2 GiB)");
  }
  const bool compares_data = place.host->sharing == actors::data_sharing::comparing;
  auto promise = std::make_shared<std::promise<actors::call_ending>>();
  auto ending = promise->get_future();
  const actors::endpoint_driver endpoint(
      place, std::make_shared<actors::start_exchange>(std::move(options), std::move(own)),
      compares_data ? actors::host_activity::data_comparison
                    : actors::host_activity::start_exchange,
      [promise](actors::call_effects& effects) mutable {
        if (effects.ended && promise) std::exchange(promise, nullptr)->set_value(*effects.ended);
      });
  while (ending.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready) {
    if (interrupt) return {"interrupted"};
  }
  return ending.get();
}

}  // namespace

std::shared_ptr<const actors::host_settings> host_settings_for(const host_flags& host,
                                                               actors::plan& run,
                                                               const news_listener& on_news) {
  auto settings = own_host(host, run, on_news);
  if (settings) return *std::move(settings);
  const auto& [flag, key, why, cause] = settings.error();
  throw invalid_swarm(flag.empty() ? key : flag, why, cause);
}

agreed_start exchange_start(const swarm_options& options, host_flags host, actors::payload own,
                            const std::atomic<bool>& interrupt, const news_listener& on_news) {
  host.connects_to_all = true;
  host.evidence.clear();  // the run claims this folder
  const auto run = std::make_shared<actors::plan>(actors::plan_without_data(options));
  // A host that is already running must find its own rule here.
  if (std::holds_alternative<rule::mean>(options.aggregation.rule) &&
      actors::optimises(options, {}))
    actors::choose_best(run->options, {});
  const actors::endpoint_place place{run, host_settings_for(host, *run, on_news)};
  auto terms = place.options();
  if (actors::quorum_of(*run).needs_majority())
    terms.majority = actors::majority_of_hosts(run->options);
  auto ending = run_start_exchange(place, std::move(terms), std::move(own), interrupt);
  if (!ending.error.empty())
    throw attributed_error<std::runtime_error>({run_cause::hosts_missing}, ending.error);
  agreed_start agreed{std::move(ending.start), {}};
  for (const auto number : ending.absent) agreed.absent.push_back(options.hosts.list[number].name);
  return agreed;
}

actors::call_ending compare_start(actors::plan place, host_flags host, start_offer offer,
                                  const std::atomic<bool>& interrupt, const news_listener& on_news,
                                  const std::function<void(const actors::plan&)>& on_waiting) {
  host.connects_to_all = true;
  host.evidence.clear();  // the run claims this folder
  auto settings = std::make_shared<actors::host_settings>(*host_settings_for(host, place, on_news));
  if (!offer.data_digest.empty()) settings->sharing = actors::data_sharing::comparing;
  settings->data_digest = std::move(offer.data_digest);
  on_waiting(place);
  const actors::endpoint_place where{std::make_shared<const actors::plan>(std::move(place)),
                                     std::move(settings)};
  auto options = where.options();
  options.quorum = 0;
  auto ending =
      run_start_exchange(where, std::move(options), std::move(offer.parameters), interrupt);
  if (!ending.error.empty() && !interrupt)
    throw attributed_error<std::runtime_error>({run_cause::hosts_missing}, ending.error);
  return ending;
}

}  // namespace starling::deploy
