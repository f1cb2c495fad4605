#include "actors/core/checkpoint/saved_rules.hpp"

#include <iomanip>
#include <limits>
#include <sstream>

#include "actors/core/plan/plug_ins.hpp"
#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {
namespace {

constexpr const char* rules_note = "rules";
constexpr const char* stated_radius_note = "stated radius";

[[noreturn]] void reject_saved_rule(const std::string& why) {
  throw invalid_swarm("--resume", "the checkpoint's aggregation rule: " + why);
}

/// Calls `exchange(number, largest)` for all that `in_force` reads, but the rule's name.
void exchange_rule_numbers(aggregation_options& how,
                           const std::function<void(double&, double)>& exchange) {
  const auto number = [&]<class T>(T& value,
                                   double largest = std::is_integral_v<T>
                                                        ? 1e15
                                                        : std::numeric_limits<double>::max()) {
    auto real = static_cast<double>(value);
    exchange(real, largest);
    value = static_cast<T>(real);
  };
  auto steps = how.before.size();
  number(steps, 64);
  how.before.resize(steps);
  for (auto& step : how.before) number(step, static_cast<double>(before::arc));
  number(how.bucket);
  number(how.norm_max);
  number(how.byzantine_ratio, 0.5);
  number(how.by_loss.drop);
  number(how.detect, static_cast<double>(detector::spectral));
  std::visit(
      [&](auto& rule) {
        if constexpr (requires { rule.byzantine_max; }) number(rule.byzantine_max);
        if constexpr (requires { rule.chosen; }) number(rule.chosen);
        if constexpr (requires { rule.iterations; }) number(rule.iterations, 1e6);
        if constexpr (requires { rule.smoothing; }) number(rule.smoothing);
        if constexpr (requires { rule.coordinates; }) number(rule.coordinates);
        if constexpr (requires { rule.filter; }) number(rule.filter, 1000);
        if constexpr (requires { rule.radius; }) {
          int derives = rule.radius ? 0 : 2;  // 2: neither key is set
          if (rule.derive_radius) derives = int{*rule.derive_radius};
          double radius = rule.radius_max();
          number(radius);
          number(derives, 2);
          if (derives < 2) rule.derive_radius = derives == 1;
          if (radius != rule.radius_max()) rule.radius = radius;
        }
      },
      how.rule);
}

}  // namespace

void note_rules(const plan& run, checkpoint& into) {
  if (!run.live.rules) return;
  std::ostringstream text;
  text.imbue(std::locale::classic());
  text << std::setprecision(std::numeric_limits<double>::max_digits10) << run.revised_rules;
  for (const auto start : run.live.rules->starts()) {
    const auto requested = run.live.rules->at(start)->requested;
    if (!requested) continue;
    auto how = *requested;
    const auto* own = std::get_if<rule::registered>(&how.rule);
    text << '\n'
         << start.value << ' ' << std::quoted(aggregation::rule_name(how.rule)) << ' '
         << (own != nullptr && own->settings.has_value());
    exchange_rule_numbers(
        how, [&](double& value, double largest) { text << ' ' << std::min(value, largest); });
  }
  into.notes[rules_note] = text.str();
  const auto* clipping = std::get_if<rule::centered_clipping>(&run.options.aggregation.rule);
  if (clipping != nullptr && clipping->has_default_values() && clipping->radius)
    into.notes[stated_radius_note] = "yes";
}

bool has_revised_rules(const checkpoint& from) {
  return from.note(rules_note).starts_with('1');
}

std::string restore_radius(aggregation_options& how, const checkpoint* from) {
  using rule::centered_clipping;
  auto* clipping = std::get_if<centered_clipping>(&how.rule);
  if (from == nullptr || clipping == nullptr || !clipping->has_default_values()) return {};
  const bool revised = has_revised_rules(*from);
  const bool stated = from->notes.contains(stated_radius_note);
  if (!revised || stated == clipping->radius.has_value()) return {};
  clipping->radius = stated ? std::optional(centered_clipping::default_radius) : std::nullopt;
  return std::string("aggregation.radius: the run continues as its checkpoint began, with ") +
         (stated ? "a fixed radius of 10" : "a derived radius of at most 10");
}

void restore_rules(plan& run, const checkpoint* from) {
  run.revised_rules = from == nullptr;
  if (from == nullptr || !from->notes.contains(rules_note)) return;
  std::istringstream text(from->note(rules_note));
  text.imbue(std::locale::classic());
  if (!(text >> run.revised_rules)) reject_saved_rule("it is damaged");
  while (!(text >> std::ws).eof()) {
    messages::round_number start;
    std::string name;
    bool had_settings = false;
    if (!(text >> start.value >> std::quoted(name) >> had_settings) || start.value == 0 ||
        !run.live.terms.fixed_by.empty())
      reject_saved_rule("it is damaged");
    const auto named = aggregation::rule_options_by_name(name, 0);
    if (!named) reject_saved_rule(named.error());
    aggregation_options how{.rule = *named};
    exchange_rule_numbers(how, [&](double& value, double largest) {
      if (!(text >> value) || value < 0 || value > largest) reject_saved_rule("it is damaged");
    });
    auto next = in_force(how);
    if (!next) reject_saved_rule(next.error());
    if (const auto unfit = refuse_rule(*next, run.live.terms, "")) reject_saved_rule(unfit->why);
    if (had_settings)
      run.warn(run_cause::result_warning,
               "the rule " + name +
                   " continues with the settings that it was registered with, because a checkpoint "
                   "cannot hold those of a change; change it again");
    next->from = start;
    next->requested = std::make_shared<const aggregation_options>(std::move(how));
    run.live.rules->change(*std::move(next));
  }
}

}  // namespace starling::actors
