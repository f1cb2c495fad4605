#include "optimizers/datasets/table/row_draws.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <map>
#include <memory>
#include <numeric>
#include <utility>
#include <variant>

#include "messages/types/blake3.hpp"
#include "messages/types/random.hpp"

namespace starling::optimizers {

namespace {

/// Returns where each node's part of [0, 1) ends, for parts in Dirichlet(alpha) proportions.
std::vector<double> dirichlet_bounds(double alpha, std::size_t nodes, std::uint64_t seed) {
  messages::random_source random(seed);
  std::vector<double> bounds(nodes);
  double total = 0;
  for (double& bound : bounds) {
    total += random.gamma(alpha);
    bound = total;
  }
  if (total > 0) {
    for (double& bound : bounds) bound /= total;
  } else {  // a tiny alpha: one node has it all
    std::fill(bounds.begin() + static_cast<std::ptrdiff_t>(random.below(nodes)), bounds.end(), 1.0);
  }
  return bounds;
}

}  // namespace

std::vector<double> row_draws(const dataset& rows, std::size_t first, std::size_t count,
                              std::uint64_t seed, std::string_view purpose) {
  std::map<std::pair<std::array<std::byte, 32>, std::uint32_t>, std::uint64_t> seen;
  std::vector<double> draws;
  draws.reserve(count);
  for (std::size_t row = first; row < first + count; ++row) {
    const auto hash = messages::blake3(std::as_bytes(rows.input(row)));
    const auto target = std::bit_cast<std::uint32_t>(rows.targets[row]);
    std::uint64_t word = 0;
    std::memcpy(&word, hash.data(), sizeof word);
    const std::uint64_t copies = seen[{hash, target}]++;
    const auto bits = messages::substream(seed, purpose, word, target, copies);
    draws.push_back(static_cast<double>(bits >> 11U) * 0x1.0p-53);
  }
  return draws;
}

dataset select_rows(const dataset& whole, std::span<const std::uint32_t> rows) {
  dataset part;
  part.name = whole.name;
  part.features = whole.features;
  part.classes = whole.classes;
  part.class_names = whole.class_names;
  part.feature_names = whole.feature_names;
  part.target_name = whole.target_name;
  part.shape = whole.shape;
  part.inputs.reserve(rows.size() * whole.features);
  for (const std::uint32_t row : rows) {
    const auto input = whole.input(row);
    part.inputs.insert(part.inputs.end(), input.begin(), input.end());
    part.targets.push_back(whole.targets[row]);
  }
  return part;
}

data_split split_by_row(const dataset& whole, double test_fraction, std::uint64_t seed) {
  const auto draws = row_draws(whole, 0, whole.size(), seed, "held out");
  std::vector<std::uint32_t> order(whole.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, {}, [&](std::uint32_t row) { return draws[row]; });
  const auto held_out = static_cast<std::size_t>(
      std::ranges::count_if(draws, [&](double draw) { return draw < test_fraction; }));
  const std::span<const std::uint32_t> rows(order);
  return {std::make_shared<dataset>(select_rows(whole, rows.subspan(held_out))),
          std::make_shared<dataset>(select_rows(whole, rows.first(held_out)))};
}

messages::result<shares, data_error> partition_by_row(const dataset& train, std::size_t first,
                                                      std::size_t count,
                                                      const starling::partition::options& scheme,
                                                      std::size_t nodes, std::uint64_t seed) {
  const auto* by_class = std::get_if<starling::partition::dirichlet>(&scheme);
  const auto* by_size = std::get_if<starling::partition::quantity_skew>(&scheme);
  const bool even = std::holds_alternative<starling::partition::iid>(scheme);
  if (nodes == 0 || !(even || by_size != nullptr || (by_class != nullptr && train.classes > 0))) {
    return messages::failure{
        data_error{.expected = "iid, quantity_skew, or dirichlet for data with classes",
                   .found = "another partition"}};
  }
  std::map<std::size_t, std::vector<double>> bounds_by_class;
  const auto node_of = [&](double draw, float target) {
    if (even) return static_cast<std::size_t>(draw * static_cast<double>(nodes));
    const std::size_t label = by_class != nullptr ? static_cast<std::size_t>(target) : 0;
    auto& bounds = bounds_by_class[label];
    if (bounds.empty()) {
      bounds = dirichlet_bounds(by_class != nullptr ? by_class->alpha : by_size->alpha, nodes,
                                messages::substream(seed, "proportions", label));
    }
    return static_cast<std::size_t>(std::ranges::upper_bound(bounds, draw) - bounds.begin());
  };
  shares divided(nodes);
  auto row = static_cast<std::uint32_t>(first);
  for (const double draw : row_draws(train, first, count, seed, "node")) {
    divided[std::min(node_of(draw, train.targets[row]), nodes - 1)].push_back(row);
    ++row;
  }
  return divided;
}

}  // namespace starling::optimizers
