#include "actors/exchange/buckets/bucket_summary.hpp"

#include <string>

#include "actors/core/plan/bucket_layout.hpp"

namespace starling::actors {

namespace {

std::string protection_text(const plan& run) {
  const auto terms = bucket_terms_of(run.options);
  auto text = "only means of " + std::to_string(terms.threshold) + " or more updates are seen";
  if (terms.colluders_max > 0) {
    text += ", and of " + std::to_string(terms.threshold - terms.colluders_max) + " or more if " +
            std::to_string(terms.colluders_max) + " in a bucket " +
            (terms.colluders_max == 1 ? "colludes" : "collude");
  }
  if (!run.options.privacy.enabled()) return text + "; the means have no differential privacy";
  if (run.options.privacy.protects_members())
    return text + "; members clip to a fixed norm, and the root is trusted to add the noise";
  return text + (run.options.privacy.shared_noise ? "; the members share the noise"
                                                  : "; each member adds its own noise");
}

}  // namespace

secure_aggregation_summary summarise_buckets(const plan& run) {
  const auto& counted = *run.counters;
  return {.protection = protection_text(run),
          .buckets = run.buckets->count(),
          .sums = counted.buckets_summed,
          .missing = counted.buckets_missing,
          .dropouts = counted.bucket_dropouts,
          .values_clipped = counted.bucket_values_clipped,
          .packets_rejected = counted.bucket_packets_rejected};
}

std::string clipping_failure(const plan& run) {
  return std::to_string(run.counters->bucket_values_clipped) +
         " values of updates are too large for a secure sum: raise secure_aggregation.range, or "
         "lower the learning rate";
}

std::vector<std::string> bucket_warnings(const plan& run) {
  const auto& counted = *run.counters;
  std::vector<std::string> warnings;
  if (2 * counted.bucket_updates_coarse > counted.bucket_updates) {
    warnings.emplace_back(
        "secure aggregation has rounded away a tenth or more of most updates: lower "
        "secure_aggregation.range");
  }
  if (const std::uint64_t count = counted.bucket_updates_non_finite; count > 0) {
    warnings.push_back("updates that were left out of secure sums for a NaN or an infinity: " +
                       std::to_string(count));
  }
  if (counted.bucket_repeats_refused > 0) {
    warnings.emplace_back(
        "this host did not unmask some sums: an earlier start had summed their rounds with other "
        "members, or its .sums file cannot be written; resume from a later checkpoint, or start a "
        "new run with another swarm.seed");
  }
  return warnings;
}

}  // namespace starling::actors
