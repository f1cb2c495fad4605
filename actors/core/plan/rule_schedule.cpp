#include "actors/core/plan/rule_schedule.hpp"

#include <algorithm>
#include <utility>

#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {

using messages::round_number;

std::optional<unfit_rule> refuse_rule(const rule_in_force& rule, const rule_terms& terms,
                                      const std::string& byzantine_key) {
  const auto made = rule.make();
  for (const std::size_t n : terms.heard) {
    auto why = aggregation::refuse_illegal(*made, n, rule.byzantine(n));
    if (!why) continue;
    const std::string what =
        terms.whole
            ? ""
            : " (here n is the number of updates in one aggregation, from the quorum to all)";
    return unfit_rule{byzantine_key, *std::move(why) + what};
  }
  if (made->needs_trusted() && !terms.trusting) {
    return unfit_rule{"aggregation.trusted",
                      rule.name + " needs a trusted node in a star or hierarchy"};
  }
  if (!made->uses_weights() && !terms.weighed_by.empty()) {
    return unfit_rule{
        terms.weighed_by,
        rule.name + " ignores weights; mean, geometric_median and centered_clipping use them"};
  }
  return std::nullopt;
}

messages::result<rule_in_force, std::string> in_force(const aggregation_options& options) {
  auto made = aggregation::make_rule(options);
  if (!made) return messages::failure{made.error()};
  const bool plain = aggregation::traits_of(options.rule).is_plain_mean && options.before.empty() &&
                     options.by_loss.drop == 0 && options.detect == detector::none;
  const auto* custom = std::get_if<rule::registered>(&options.rule);
  const bool unknown =
      custom != nullptr && custom->byzantine_max == 0 && options.byzantine_ratio == 0;
  const bool defends = !plain && !unknown && !(*made)->chooses_by_score();
  return rule_in_force{std::string((*made)->name()),
                       [options] { return std::move(*aggregation::make_rule(options)); },
                       [options](std::size_t n) { return aggregation::byzantine_max(options, n); },
                       {},
                       defends,
                       nullptr,
                       plain && options.weights.samples};
}

rule_schedule::rule_schedule(rule_in_force first) {
  first.from = round_number{0};
  rules_ =
      std::make_shared<const list>(list{std::make_shared<const rule_in_force>(std::move(first))});
}

std::shared_ptr<const rule_in_force> rule_schedule::at(round_number r) const {
  const auto rules = rules_.load();
  const auto after =
      std::find_if(rules->begin(), rules->end(), [r](const auto& rule) { return rule->from > r; });
  return *std::prev(after);
}

std::vector<round_number> rule_schedule::starts() const {
  std::vector<round_number> rounds;
  const auto rules = rules_.load();
  for (const auto& rule : *rules) rounds.push_back(rule->from);
  return rounds;
}

void rule_schedule::change(rule_in_force next) {
  changed_ = true;
  auto rules = *rules_.load();
  std::erase_if(rules, [&next](const auto& rule) { return rule->from >= next.from; });
  rules.push_back(std::make_shared<const rule_in_force>(std::move(next)));
  rules_ = std::make_shared<const list>(std::move(rules));
}

std::size_t rule_in_force::claims_doubted(std::size_t n) const {
  if (!defends || n == 0) return 0;
  const auto f = byzantine(n);
  return f > 0 ? f : (n - 1) / 2;
}

std::size_t silent_senders_max(const rule_in_force& rule, const aggregation::rule& made,
                               std::size_t senders) {
  const auto f = rule.byzantine(senders);
  const auto needed = std::max(2 * f + 1, made.contributions_min(f));
  return std::min(f, senders - std::min(senders, needed));
}

std::size_t byzantine_among(const rule_in_force& rule, const aggregation::rule& made,
                            const rule_terms& terms, std::size_t heard) {
  const auto least = rule.byzantine(heard);
  auto f = rule.byzantine(std::max(heard, terms.heard.empty() ? 0 : *terms.heard.rbegin()));
  while (f > least && (made.contributions_min(f) > heard || made.too_costly(heard, f))) --f;
  return f;
}

}  // namespace starling::actors
