#include "actors/core/jury/loss_trial.hpp"

#include <algorithm>
#include <limits>

#include "optimizers/core/server/server_step.hpp"

namespace starling::actors {

namespace {

/// The loss of the mean of all but `left_out`, which may be null. Summed anew: taking a huge update
/// out of a sum would not give the others back.
double loss_without(const std::vector<messages::contribution>& heard,
                    const messages::contribution* left_out, const optimizers::evaluator& judge) {
  messages::tensor mean(heard.front().parameters.size());
  const auto to = mean.mutate();
  double weights = 0;
  for (const auto& c : heard) weights += &c == left_out ? 0 : c.weight;
  for (const auto& c : heard) {
    if (&c == left_out) continue;
    const auto share = static_cast<float>(c.weight / weights);
    const auto from = c.parameters.values();
    for (std::size_t i = 0; i < to.size(); ++i) to[i] += share * from[i];
  }
  return std::min(std::numeric_limits<double>::max(), judge(mean).loss);
}

/// Of those that make no difference the largest goes: two huge ones hide each other.
std::vector<refused_proposal> leave_out_in_turn(std::vector<messages::contribution>& heard,
                                                const optimizers::evaluator& judge,
                                                std::size_t drop) {
  std::vector<refused_proposal> dropped;
  double with = loss_without(heard, nullptr, judge);
  while (dropped.size() < drop && heard.size() > 1) {
    std::vector<std::pair<double, float>> without;
    for (const auto& c : heard) {
      const auto [low, high] = std::ranges::minmax(c.parameters.values());
      without.emplace_back(loss_without(heard, &c, judge), std::min(low, -high));
    }
    const auto least = std::ranges::min_element(without);
    const auto who = heard.begin() + (least - without.begin());
    dropped.push_back({who->sender, messages::refusal::outvoted, with, least->first});
    with = least->first;
    heard.erase(who);
  }
  return dropped;
}

}  // namespace

std::vector<refused_proposal> drop_by_loss(std::vector<messages::contribution>& heard,
                                           const messages::tensor& origin,
                                           const optimizers::evaluator& judge,
                                           const loss_options& how) {
  if (heard.size() < 2 || how.drop == 0) return {};
  if (how.leave_one_out) return leave_out_in_turn(heard, judge, how.drop);
  static const auto towards = optimizers::make_server_step(server::plain{});
  constexpr double worst = std::numeric_limits<double>::max();
  optimizers::server_memory none;
  std::vector<refused_proposal> all;
  for (const auto& c : heard) {
    const auto tried = towards->next({origin, c.parameters, how.step}, none);
    double loss = judge(tried).loss;
    const auto from = origin.values();
    const auto to = tried.values();
    for (std::size_t i = 0; how.penalty > 0 && i < to.size(); ++i) {
      const double change = to[i] - from[i];
      loss += how.penalty * change * change;
    }
    all.push_back({c.sender, messages::refusal::outvoted, loss < worst ? loss : worst});
  }
  std::ranges::stable_sort(all, std::greater<>(), &refused_proposal::measured);
  const std::size_t count = std::min(how.drop, all.size() - 1);
  const double limit = all[count].measured;
  all.resize(count);
  for (auto& dropped : all) {
    dropped.limit = limit;
    std::erase_if(heard, [&](const auto& c) { return c.sender == dropped.peer; });
  }
  return all;
}

}  // namespace starling::actors
