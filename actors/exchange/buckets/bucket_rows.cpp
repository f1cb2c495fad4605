#include "actors/exchange/buckets/bucket_rows.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_sum.hpp"
#include "actors/exchange/buckets/bucket_words.hpp"

namespace starling::actors {

using messages::contribution;

namespace {

using bucket_contributions = std::vector<const contribution*>;

std::map<std::size_t, bucket_contributions> by_bucket(const bucket_layout& layout,
                                                      std::span<const contribution> all) {
  std::map<std::size_t, bucket_contributions> buckets;
  for (const auto& one : all) {
    if (layout.contains(one.sender)) buckets[layout.bucket_of(one.sender)].push_back(&one);
  }
  return buckets;
}

/// Contributions of another size than `size` count as zeros.
std::vector<double> parameter_sum(const bucket_contributions& members, std::size_t size) {
  std::vector<double> sum(size);
  for (const auto* member : members) {
    const auto values = member->parameters.values();
    if (values.size() != size) continue;
    for (std::size_t i = 0; i < size; ++i) sum[i] += static_cast<double>(values[i]);
  }
  return sum;
}

/// Above the size of any bucket.
constexpr std::uint64_t announced_radix = 512;

}  // namespace

messages::sample_count announced_samples(std::uint64_t weight, std::size_t updates) {
  return {(weight - updates) * announced_radix + updates};
}

std::vector<contribution> announced_bucket_means(const plan& run,
                                                 std::span<const contribution> announced,
                                                 messages::round_number round) {
  const bool is_weighted = sums_carry_weights(run, round);
  std::vector<contribution> rows;
  for (const auto& entry : by_bucket(*run.buckets, announced)) {
    const auto& copies = entry.second;
    const auto terms = run.buckets->terms(entry.first);
    const contribution* chosen = nullptr;
    std::ptrdiff_t most = 0;
    for (const auto* one : copies) {
      const auto updates = is_weighted ? one->samples.value % announced_radix : one->samples.value;
      if (updates < terms.threshold || updates > terms.size) continue;
      const auto agreeing = std::ranges::count_if(copies, [one](const contribution* other) {
        return other->samples == one->samples && other->parameters == one->parameters;
      });
      if (agreeing <= most) continue;
      most = agreeing;
      chosen = one;
      if (2 * static_cast<std::size_t>(most) > copies.size()) break;
    }
    if (chosen == nullptr) continue;
    const auto updates = chosen->samples.value % announced_radix;
    const auto weight = chosen->samples.value / announced_radix + updates;
    rows.push_back(bucket_row(run, entry.first, chosen->parameters, weight));
    rows.back().samples = {updates};
  }
  return rows;
}

std::vector<contribution> honest_bucket_means(const plan& run,
                                              std::span<const contribution> honest) {
  std::vector<contribution> rows;
  for (const auto& [bucket, members] : by_bucket(*run.buckets, honest)) {
    const auto lies = [&](messages::node_id node) { return run.lies(node); };
    if (std::ranges::any_of(run.buckets->members(bucket), lies)) continue;
    const auto sum = parameter_sum(members, members.front()->parameters.size());
    auto mean = messages::tensor::uninitialised(sum.size());
    const auto values = mean.mutate();
    const auto count = static_cast<double>(members.size());
    for (std::size_t i = 0; i < sum.size(); ++i) values[i] = static_cast<float>(sum[i] / count);
    rows.push_back(bucket_row(run, bucket, std::move(mean), members.size()));
  }
  return rows;
}

messages::tensor update_for_bucket_mean(const plan& run, messages::node_id liar,
                                        std::span<const messages::node_id> liars,
                                        std::span<const contribution> honest,
                                        const messages::tensor& target) {
  const auto& layout = *run.buckets;
  const auto bucket = layout.bucket_of(liar);
  const auto mates = by_bucket(layout, honest)[bucket];
  const auto here = std::ranges::count_if(
      liars, [&](messages::node_id other) { return layout.bucket_of(other) == bucket; });
  const auto lying = static_cast<double>(std::max<std::ptrdiff_t>(here, 1));
  const double survivors = lying + static_cast<double>(mates.size());
  const auto sum = parameter_sum(mates, target.size());
  const auto wanted = target.values();
  auto update = messages::tensor::uninitialised(target.size());
  const auto values = update.mutate();
  for (std::size_t i = 0; i < sum.size(); ++i) {
    values[i] = static_cast<float>((survivors * static_cast<double>(wanted[i]) - sum[i]) / lying);
  }
  return update;
}

}  // namespace starling::actors
