#include "actors/core/reports/public_figures.hpp"
#include "actors/metrics/checkpoint_metrics_driver.hpp"
#include "actors/metrics/collector_driver.hpp"
#include "actors/metrics/swarm_metrics_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

std::shared_ptr<actors::swarm_metrics> open_metrics(const std::string& swarm,
                                                    const run_wishes& wishes) {
  std::shared_ptr<actors::swarm_metrics> metrics;
  if (wishes.metrics) {
    auto listening = actors::swarm_metrics::listen(*wishes.metrics);
    if (!listening) throw invalid_swarm("--metrics", listening.error());
    metrics = *std::move(listening);
    if (wishes.on_news)
      wishes.on_news({.text = "metrics on port " + std::to_string(metrics->page().port())});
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
    metrics_->ended(result);
    awaits_scrape_ = state_.wishes.metrics && result.stopped_by != stop_reason::interrupted;
  }

  void start(actors::run_settings& settings) override {
    is_running_ = true;
    awaits_scrape_ = state_.wishes.metrics.has_value();
    if (!settings.virtual_time) state_.ready.run.counters->phases.clock = transports::now;
    if (settings.on_checkpoint) metrics_->show(checkpoints_);
    settings.on_round = [this, next = std::move(settings.on_round),
                         counters = state_.ready.run.counters](const round_report& r) {
      const bool hidden = state_.options.privacy.hides_test_set();
      metrics_->show_totals(*counters);
      metrics_->closed(hidden ? actors::without_local_figures(r) : r, counters->restarts.load());
      set_ready(true);
      if (next) next(r);
    };
  }
  void checkpoint_tried(bool written) override { checkpoints_->tried(written); }

 private:
  void set_ready(bool ready) const {
    if (state_.wishes.metrics) metrics_->page().set_ready(ready);
  }

  run_state& state_;
  bool is_running_ = false;
  bool awaits_scrape_ = false;
  std::shared_ptr<actors::swarm_metrics> metrics_;
  std::shared_ptr<actors::checkpoint_metrics> checkpoints_ =
      std::make_shared<actors::checkpoint_metrics>();
};

}  // namespace

void register_metrics(registry& into) {
  into.open_metrics = make_service<metrics_service>;
}

}  // namespace starling::deploy
