#include "actors/core/plan/update_tally.hpp"
#include "actors/core/reports/public_figures.hpp"
#include "actors/metrics/activity_metrics_driver.hpp"
#include "actors/metrics/checkpoint_metrics_driver.hpp"
#include "actors/metrics/collector_driver.hpp"
#include "actors/metrics/device_metrics_driver.hpp"
#include "actors/metrics/swarm_metrics_driver.hpp"
#include "actors/system/user_state_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/state/token_file_driver.hpp"
#include "messages/threads/first_failure.hpp"
#include "messages/threads/thread_driver.hpp"
#include "transports/channel/now_driver.hpp"
#include "transports/http/guard.hpp"

namespace starling::deploy {

namespace {

struct scrape_token {
  std::string text;              ///< Empty: the metrics are open.
  std::filesystem::path file{};  ///< Empty unless it is the user's stored one.
};

scrape_token token_of_metrics(const std::string& address, const std::string& given) try {
  if (!given.empty() || transports::names_loopback(address)) return {given};
  const auto folder = actors::user_state_folder();
  if (folder.empty()) throw std::runtime_error("neither XDG_STATE_HOME nor HOME names a folder");
  const auto file = folder / user_metrics_token_file;
  return {stored_token(file), file};
} catch (const std::runtime_error& error) {
  throw invalid_swarm("--metrics", "beyond loopback, metrics need a token, and none can be kept: " +
                                       std::string(error.what()) +
                                       "\nhint: give --metrics-token-file, or set XDG_STATE_HOME");
}

std::shared_ptr<actors::swarm_metrics> open_metrics(const std::string& swarm,
                                                    const run_wishes& wishes) {
  std::shared_ptr<actors::swarm_metrics> metrics;
  if (wishes.metrics) {
    const auto token = token_of_metrics(*wishes.metrics, wishes.metrics_token);
    auto listening = actors::swarm_metrics::listen(*wishes.metrics, token.text);
    if (!listening) throw invalid_swarm("--metrics", listening.error());
    metrics = *std::move(listening);
    if (wishes.on_news)
      wishes.on_news({.text = "metrics on port " + std::to_string(metrics->page().port())});
    if (wishes.on_news && !token.file.empty())
      wishes.on_news({.text = "the metrics need the token in " + token.file.string()});
  }
  if (!wishes.collector) return metrics;
  if (!metrics) metrics = std::make_shared<actors::swarm_metrics>();
  if (!wishes.collector->add(swarm, metrics->collectable(), metrics)) {
    throw invalid_swarm("swarm.name", "the collector already has a running swarm named '" + swarm +
                                          "'\nhint: give each swarm its own name");
  }
  return metrics;
}

class metrics_service final : public run_service {
 public:
  explicit metrics_service(run_state& state)
      : state_(state), metrics_(open_metrics(state.options.name, state.wishes)) {
    state.show_metrics = [this](const auto& more) { metrics_->show(more); };
    set_ready(false);
  }

  ~metrics_service() override {
    if (is_running_) {  // it has thrown
      run_result failed;
      failed.stopped_by = stop_reason::node_failed;
      metrics_->ended(failed);
    }
    if (awaits_scrape_) metrics_->page().await_scrape();
  }

  void finish(run_result& result) override {
    is_running_ = false;
    sampler_ = {};
    if (sampler_failure_.has_happened()) {
      state_.wishes.tell(run_news::kind::problem, "the metrics of phases have stopped early");
    }
    metrics_->ended(result);
    awaits_scrape_ = state_.wishes.metrics && result.stopped_by != stop_reason::interrupted;
  }

  void start(actors::run_settings& settings) override {
    is_running_ = true;
    awaits_scrape_ = state_.wishes.metrics.has_value();
    if (!settings.virtual_time) show_activity(state_.ready.run);
    if (settings.on_checkpoint) metrics_->show(checkpoints_);
    if (state_.ready.run.device) {
      device_ = std::make_shared<actors::device_metrics>(state_.ready.run);
      metrics_->show(device_);
    }
    settings.on_round = [this, next = std::move(settings.on_round),
                         counters = state_.ready.run.counters](const round_report& r) {
      const bool hidden = state_.options.privacy.hides_test_set();
      metrics_->show_totals(*counters);
      metrics_->closed(hidden ? actors::without_local_figures(r) : r, counters->restarts.load());
      if (activity_) activity_->close_round();
      set_ready(true);
      if (next) next(r);
    };
  }
  void checkpoint_tried(bool written) override { checkpoints_->tried(written); }

 private:
  void show_activity(actors::plan& run) {
    run.counters->phases.clock = transports::now;
    if (const auto& updates = run.counters->updates) {
      updates->expect_scrapes(run.graph->members());
      if (!run.presence) run.presence = std::make_shared<actors::host_presence>(run.home->hosts());
    }
    activity_ = std::make_shared<actors::activity_metrics>(run);
    metrics_->show(activity_);
    sampler_ = messages::start_thread(
        messages::record_in(sampler_failure_),
        [activity = activity_](const std::stop_token& stop) { activity->sample_until(stop); });
  }

  void set_ready(bool ready) const {
    if (state_.wishes.metrics) metrics_->page().set_ready(ready);
  }

  run_state& state_;
  bool is_running_ = false;
  bool awaits_scrape_ = false;
  std::shared_ptr<actors::swarm_metrics> metrics_;
  std::shared_ptr<actors::checkpoint_metrics> checkpoints_ =
      std::make_shared<actors::checkpoint_metrics>();
  std::shared_ptr<actors::activity_metrics> activity_;
  std::shared_ptr<actors::device_metrics> device_;
  messages::first_failure sampler_failure_;
  std::jthread sampler_;
};

}  // namespace

void register_metrics(registry& into) {
  into.open_metrics = make_service<metrics_service>;
}

}  // namespace starling::deploy
