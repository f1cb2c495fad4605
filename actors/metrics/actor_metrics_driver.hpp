#pragma once

#include <vector>

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include "actors/core/spawn/actor_counts_driver.hpp"

namespace starling {

/// The metrics `starling_actor_…` of all swarms and services in this process, by kind of actor.
/// Messages are timed only while such an object exists. Thread-safe.
class actor_metrics final : public prometheus::Collectable {
 public:
  [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  actors::actor_timing timing_;
};

}  // namespace starling
