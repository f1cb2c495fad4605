#include "actors/core/aggregator/update_buffer.hpp"

#include <cmath>
#include <utility>

namespace starling::actors {

void update_buffer::publish(messages::round_number first, messages::tensor model) {
  models_.emplace_front(first, std::move(model));
  if (models_.size() > options_->rounds.staleness_max + 1) models_.pop_back();
}

std::optional<update_buffer::version> update_buffer::called_with(
    messages::round_number round) const {
  for (std::size_t age = 0; age < models_.size(); ++age) {
    if (models_[age].first <= round) return version{models_[age].second, age};
  }
  return std::nullopt;
}

void update_buffer::add(messages::contribution answer, const version& from,
                        std::span<const std::size_t> statistics) {
  if (from.staleness > 0) {
    const double exponent =
        options_->aggregation.weights.staleness ? options_->rounds.staleness_exponent : 0;
    const auto weight = static_cast<float>(std::pow(1 + from.staleness, -exponent));
    const auto present = models_.front().second.values();
    const auto base = from.model.empty() ? present : from.model.values();
    const auto measured = statistics.empty() ? messages::tensor() : answer.parameters;
    const auto to = answer.parameters.mutate();
    for (std::size_t i = 0; i < to.size(); ++i) to[i] = present[i] + weight * (to[i] - base[i]);
    for (const auto i : statistics)
      to[i] = present[i] + weight * (measured.values()[i] - present[i]);
    if (weight < 1) answer.behind = from.staleness;
  }
  place& own = held_[answer.sender];
  ++answers_;
  if (++own.answers > 1) {
    const float share = 1 / static_cast<float>(own.answers);
    const auto before = own.mean.parameters.values();
    const auto to = answer.parameters.mutate();
    for (std::size_t i = 0; i < std::min(to.size(), before.size()); ++i)
      to[i] = share * to[i] + (1 - share) * before[i];
  }
  own.mean = std::move(answer);
}

std::vector<messages::contribution> update_buffer::take() {
  std::vector<messages::contribution> all;
  for (auto& [sender, own] : std::exchange(held_, {})) {
    if (own.mean.parameters.all_finite()) all.push_back(std::move(own.mean));
  }
  answers_ = 0;
  return all;
}

}  // namespace starling::actors
