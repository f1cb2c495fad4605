#include "actors/buckets/bucket_summary.hpp"

#include <string>

#include "actors/buckets/bucket_layout.hpp"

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

}  // namespace starling::actors
