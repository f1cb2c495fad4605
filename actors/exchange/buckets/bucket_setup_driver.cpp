#include "actors/exchange/buckets/bucket_setup_driver.hpp"

#include <memory>
#include <string>

#include <sodium/randombytes.h>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "aggregation/secure/secure_session.hpp"

namespace starling::actors {

void add_buckets(plan& run) {
  run.buckets = std::make_shared<const bucket_layout>(run.options, *run.graph);
  run.groups = {run.buckets, &run.buckets->groups()};
  run.secure_keys = std::make_shared<bucket_keys>(run.graph->nodes(), [](std::span<std::byte> out) {
    randombytes_buf(out.data(), out.size());
  });
}

void settle_bucket_model(plan& run) {
  if (run.initial.empty()) run.initial = run.strategies({0})->parameters();
  const char* const key = "secure_aggregation.enabled";
  if (run.initial.empty() || run.initial.precision() != messages::precision::float32) {
    throw invalid_swarm(key,
                        "secure aggregation sums the changes of one common float32 model, and "
                        "these members do not start from one");
  }
  constexpr auto parameters_max = (aggregation::secure_dimension_max - 2) / 2;  // with weights
  if (run.initial.size() > parameters_max) {
    throw invalid_swarm(key, "secure aggregation sums at most " + std::to_string(parameters_max) +
                                 " parameters, and the model has " +
                                 std::to_string(run.initial.size()) +
                                 "; train fewer with strategy.trainable");
  }
  if (run.options.privacy.shared_noise && !run.shared_noise_unit) {
    throw invalid_swarm("privacy.shared_noise",
                        "shared noise needs Starling's own private training; set privacy.epsilon");
  }
}

}  // namespace starling::actors
