#include "actors/core/plan/update_tally.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/membership/host_quorum.hpp"
#include "deploy/library/host_list_files_driver.hpp"
#include "deploy/library/own_host_driver.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/modules/network/deployment_view.hpp"
#include "deploy/modules/network/host_preparation.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::deploy {

namespace {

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
  complete_host(state);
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
