#pragma once

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include "actors/split/running_split_driver.hpp"

namespace starling::deploy {

class stage_metrics final : public prometheus::Collectable {
 public:
  explicit stage_metrics(const std::shared_ptr<const actors::running_split>& of) : of_(of) {}

  [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override {
    const auto run = of_.lock();
    if (!run) return {};
    const auto stages = run->summaries();
    const auto family = [&](const std::string& name, const char* help, auto field) {
      using prometheus::MetricType;
      prometheus::MetricFamily out{
          name, help, name.ends_with("_total") ? MetricType::Counter : MetricType::Gauge, {}};
      for (const auto& one : stages) {
        auto& metric = out.metric.emplace_back();
        metric.label = {{"part", std::to_string(one.part)},
                        {"pipeline", std::to_string(one.pipeline)}};
        metric.counter.value = metric.gauge.value = static_cast<double>(one.*field);
      }
      return out;
    };
    return {
        family("starling_stage_blocks", "Transformer blocks that the stage holds.",
               &stage_summary::blocks),
        family("starling_stage_busy_seconds_total",
               "Time in forward passes, backward passes and optimizer steps.",
               &stage_summary::busy_seconds),
        family("starling_stage_idle_seconds_total",
               "All other time: waiting, aggregating and saving.", &stage_summary::idle_seconds),
        family("starling_stage_micro_batches_total",
               "Micro-batches of the rounds that the stage has trained.",
               &stage_summary::micro_batches),
        family("starling_stage_rounds_skipped_total",
               "Rounds that closed without the stage's training.", &stage_summary::rounds_skipped)};
  }

 private:
  std::weak_ptr<const actors::running_split> of_;
};

}  // namespace starling::deploy
