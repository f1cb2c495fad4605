#include "actors/core/plan/update_tally.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/metrics/host_metrics_driver.hpp"
#include "actors/network/host_data_driver.hpp"
#include "actors/network/membership/host_quorum.hpp"
#include "deploy/library/host_list_files_driver.hpp"
#include "deploy/library/own_host_driver.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/modules/network/deployment_view.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::deploy {

namespace {

void show_connections(run_state& state, const actors::plan& run) {
  state.show_metrics(std::make_shared<actors::host_metrics>(run.between_hosts));
}

void prepare_host(run_state& state, swarm_options to_run, actors::plug_ins own) {
  const auto& wishes = state.wishes;
  if (!wishes.host->data.empty() && strategy::as<strategy::reinforcement>(state.options.strategy)) {
    throw invalid_swarm("--data", "a reinforcement learner reads no training data");
  }
  if (state.options.script.enabled() ||
      (wishes.host->data.empty() && !actors::hosts_have_own_data(state.options))) {
    state.ready = actors::prepare(std::move(to_run), std::move(own));
    return;
  }
  static const std::atomic<bool> never{false};
  auto agreed = agree_as_host(*wishes.host, state.options,
                              wishes.interrupt ? *wishes.interrupt : never, wishes.on_news,
                              [&](const actors::plan& place) { show_connections(state, place); });
  if (!agreed) throw_host_error(agreed.error());
  own.data = std::move(agreed->examples);
  state.ready = actors::prepare(std::move(to_run), std::move(own));
  agreed->move_into(state.ready.run);
  state.host = std::move(agreed->settings);
}

/// Adds what a restarted host needs to the checkpoints, and watches for a new list.
void prepare_restarts(run_state& state) {
  auto& run = state.ready.run;
  if (state.host->notices && state.options.checkpoint.automatic) {
    std::vector<std::byte> bytes(messages::encoded_size(*state.host->notices));
    static_cast<void>(messages::encode(*state.host->notices, std::span(bytes)));
    run.checkpoint_notes["notices"] = messages::to_hex(bytes);
  }
  if (!run.lists || run.split || run.program) return;
  const auto& flags = *state.wishes.host;
  auto settings = std::make_shared<actors::host_settings>(*state.host);
  settings->read_lists = list_watcher(flags, state.options, state.wishes.on_news);
  settings->on_new_list = [tell = flags.on_new_list](const auto& /*lists*/,
                                                     std::vector<std::string> absent) {
    if (tell) tell(std::move(absent));
  };
  state.host = std::move(settings);
}

void tally_updates(actors::plan& run) {
  if (run.split || run.program || run.search || !run.home) return;
  using link = actors::update_tally::link;
  run.counters->updates = std::make_shared<actors::update_tally>(run.home);
  run.counters->updates->link_to = [links = run.between_hosts](std::size_t number) {
    const auto& host = links->each[number];
    if (!host.direct || (host.seat && host.connected == 0)) return link::indirect;
    if (host.connected == 0) return link::closed;
    return host.transferring != 0 ? link::transferring : link::idle;
  };
}

class hosts_service final : public run_service {
 public:
  explicit hosts_service(run_state& state)
      : view_(state.ready.run, state.ready.data.members),
        wishes_(&state.wishes),
        lists_(state.ready.run.lists) {
    view_.describe(state.report.result);
  }
  void start(actors::run_settings& settings) override {
    settings.on_round = view_.completing(std::move(settings.on_round));
    if (!lists_) return;
    settings.on_round = [this, next = std::move(settings.on_round)](const round_report& r) {
      if (const auto lists = std::exchange(lists_, nullptr))
        wishes_->tell(run_news::kind::problem, record_running_list(*wishes_->host, *lists),
                      {run_cause::write_failed});
      next(r);
    };
  }
  void finish(run_result& result) override { view_.complete(result); }

 private:
  deployment_view view_;
  const run_wishes* wishes_;
  std::shared_ptr<const actors::host_lists> lists_;  ///< Until the first round has closed.
};

std::unique_ptr<run_service> join_hosts(run_state& state) {
  if (!state.host) {
    // Hosts compare the defence that was asked for, which they know before they have a plan.
    auto& defence = state.ready.run.options.aggregation;
    const auto chosen = defence;
    if (std::holds_alternative<rule::automatic>(state.options.aggregation.rule))
      defence = state.options.aggregation;
    auto mine = own_host(*state.wishes.host, state.ready.run, state.wishes.on_news);
    defence = chosen;
    if (!mine) throw_host_error(mine.error());
    state.host = *std::move(mine);
    show_connections(state, state.ready.run);
  }
  prepare_restarts(state);
  tally_updates(state.ready.run);
  return make_service<hosts_service>(state);
}

}  // namespace

void register_network(registry& into) {
  into.prepare_host = prepare_host;
  into.join_hosts = join_hosts;
}

}  // namespace starling::deploy
