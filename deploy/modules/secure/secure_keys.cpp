#include "aggregation/secure/bucket_terms.hpp"

#include "deploy/config/key_registry.hpp"
#include "deploy/config/retired_keys.hpp"

namespace starling::deploy {

std::vector<key> secure_aggregation_keys() {
  const auto members = [](std::uint64_t smallest) {
    constexpr std::uint64_t most = aggregation::bucket_size_max;
    return or_word(whole<std::size_t>(smallest, most), "auto",
                   "auto, or " + std::to_string(smallest) + " … " + std::to_string(most));
  };
  return {
      make_key(
          {"secure_aggregation.enabled", set_by::anybody, hold::all_hosts, scope::programs_too},
          flag(),
          "Put the nodes in fixed buckets and mask their updates. The aggregation rule "
          "then gets one mean per bucket. With `mean` and no privacy, nodes keep their weights. "
          "Otherwise all weigh the same.",
          [](auto& o) { return &o.secure_aggregation.enabled; }),
      make_key(
          {"secure_aggregation.bucket_size", set_by::anybody, hold::all_hosts, scope::training},
          members(2), "The most members s of a bucket. `auto` is 4.",
          [](auto& o) { return &o.secure_aggregation.bucket_size; }),
      make_key({"secure_aggregation.threshold", set_by::anybody, hold::all_hosts, scope::training},
               members(2),
               "The members t that a bucket needs until its sum is unmasked. `auto` is the "
               "smallest t with 2t > s + c and t − c ≥ 2.",
               [](auto& o) { return &o.secure_aggregation.threshold; }),
      make_key({"secure_aggregation.colluders", set_by::anybody, hold::all_hosts, scope::training},
               members(0),
               "The members c of a bucket that may collude with the aggregator. `auto` is 1.",
               [](auto& o) { return &o.secure_aggregation.colluders; }),
      make_key({"secure_aggregation.range", set_by::anybody, hold::all_hosts, scope::training},
               or_word(real<double>({1e-9, 1e9}), "auto", "auto, or a positive number"),
               "A run fails if a parameter changes by more than this in a round. Sums that carry "
               "weights hold far more. A smaller range is rounded more finely. `auto` is 64.",
               [](auto& o) { return &o.secure_aggregation.range; }),
      retired_optional_switch(
          {wide_statistics_path, set_by::anybody, hold::all_hosts, scope::training})};
}

void register_secure(key_registry& into) {
  into.secure_aggregation = secure_aggregation_keys;
}

}  // namespace starling::deploy
