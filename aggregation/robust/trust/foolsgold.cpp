#include "aggregation/robust/trust/foolsgold.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <utility>
#include <vector>

namespace starling::aggregation {

namespace {

/// For each the largest cosine with another, at least 0.
std::vector<double> largest(const std::vector<double>& cosines, std::size_t n) {
  std::vector<double> all(n);
  for (std::size_t i = 0; i < n; ++i) {
    for (std::size_t j = 0; j < n; ++j) {
      if (j != i) all[i] = std::max(all[i], cosines[i * n + j]);
    }
  }
  return all;
}

/// For each the largest cosine that is left when honest ones are pardoned.
std::vector<double> pardoned(std::vector<double> cosines, std::size_t n) {
  const std::vector<double> v = largest(cosines, n);
  for (std::size_t i = 0; i < n; ++i) {
    for (std::size_t j = 0; j < n; ++j) {
      if (v[j] > v[i]) cosines[i * n + j] *= v[i] / v[j];
    }
  }
  return largest(cosines, n);
}

double logit_weight(double share) {
  const double a = share >= 1 ? 0.99 : share;
  return a > 0 ? std::clamp(std::log(a / (1 - a)) + 0.5, 0.0, 1.0) : 0.0;
}

}  // namespace

foolsgold::history& foolsgold::of(gathering& heard, std::size_t row) {
  return histories_[heard.contribution(heard.owners(row).front()).sender];
}

void foolsgold::remember(gathering& heard) {
  ++round_;
  for (std::size_t i = 0; i < heard.size(); ++i) {
    history& known = of(heard, i);
    if (known.sum.size() != heard.dimension()) known.sum = messages::tensor(heard.dimension());
    known.sum = heard.matrix_of({heard.row(i)})
                    .add_changes(std::move(known.sum), std::array{1.0}, heard.origin());
    known.round = round_;
  }
  while (histories_.size() > std::max(senders_max, heard.size())) {
    histories_.erase(std::min_element(
        histories_.begin(), histories_.end(),
        [](const auto& a, const auto& b) { return a.second.round < b.second.round; }));
  }
}

/// The round, then of each sender: its number, when it was last heard, its sum. All sums are of one
/// length, which follows from that of the whole and how many there are.
std::optional<std::vector<std::byte>> foolsgold::memory() const {
  std::vector<std::byte> out;
  const auto add = [&out](std::span<const std::byte> part) {
    out.insert(out.end(), part.begin(), part.end());
  };
  const auto add_number = [&add](std::uint64_t n) { add(std::as_bytes(std::span(&n, 1))); };
  add_number(round_);
  add_number(histories_.size());
  for (const auto& [sender, known] : histories_) {
    add_number(sender.value);
    add_number(known.round);
    add(known.sum.bytes());
  }
  return out;
}

bool foolsgold::recall(std::span<const std::byte> memory) {
  constexpr std::size_t word = sizeof(std::uint64_t);
  const auto take = [&memory] {
    std::uint64_t n = 0;
    std::memcpy(&n, memory.data(), word);
    memory = memory.subspan(word);
    return n;
  };
  if (memory.size() < 2 * word) return false;
  round_ = take();
  const auto count = take();
  histories_.clear();
  if (count == 0) return memory.empty();
  const auto each = memory.size() / count;
  const bool whole =
      each >= 2 * word && each * count == memory.size() && (each - 2 * word) % sizeof(float) == 0;
  if (!whole) return false;
  for (std::uint64_t i = 0; i < count; ++i) {
    const messages::node_id sender{static_cast<std::uint32_t>(take())};
    auto& known = histories_[sender];
    known.round = take();
    known.sum = messages::tensor((each - 2 * word) / sizeof(float));
    if (known.sum.size() > 0) {
      std::memcpy(known.sum.mutate().data(), memory.data(), each - 2 * word);
    }
    memory = memory.subspan(each - 2 * word);
  }
  return true;
}

messages::result<messages::combination, rule_error> foolsgold::decide(gathering& heard) {
  const std::size_t n = heard.size();
  remember(heard);
  std::vector<messages::tensor> each(n);
  for (std::size_t i = 0; i < n; ++i) each[i] = of(heard, i).sum;
  const row_matrix sums = heard.matrix_of(std::move(each));
  const auto likeness = pardoned(sums.cosines(sums.squared_distances_to({})), n);
  const double unlike = 1 - *std::min_element(likeness.begin(), likeness.end());
  // Where ln(a / (1 - a)) + 1/2 reaches 0, and where it reaches 1.
  const double least_share = 1 / (1 + std::exp(0.5));
  const double full_share = 1 - least_share;
  std::vector<double> weights(n);
  for (std::size_t i = 0; i < n; ++i) {
    weights[i] = unlike > 0 ? logit_weight((1 - likeness[i]) / unlike) : 0;
    if (!(weights[i] > 0)) {
      heard.judge(i, messages::refusal::outvoted, likeness[i], 1 - least_share * unlike);
    } else if (weights[i] < 1) {
      heard.judge(i, messages::refusal::clipped, likeness[i], 1 - full_share * unlike);
    }
  }
  if (unlike > 0) return heard.averaged(weights);  // the one most unlike the others has weight
  heard.weigh(weights);
  const bool somewhere = !heard.origin().empty();
  return heard.combined(somewhere ? heard.origin() : messages::tensor(heard.dimension()), {});
}

}  // namespace starling::aggregation
