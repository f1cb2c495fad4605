#include "deploy/report/diagnosis/diagnosis.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <numeric>
#include <span>
#include <utility>
#include <variant>

#include "actors/core/task/validation_split.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/key.hpp"
#include "deploy/report/diagnosis/imbalance.hpp"
#include "deploy/report/figures/figures.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::deploy {
namespace {

using messages::refusal;

/// "strategy.learning_rate (0.1)".
std::string with_value(const char* path, const swarm_options& options) {
  const key* one = find_key(path);
  const auto value = one == nullptr ? std::nullopt : one->write(options);
  return path + (value ? " (" + *value + ')' : std::string());
}

/// What honest nodes sent that was no number.
std::uint64_t honest_without_numbers(const run_result& result) {
  std::uint64_t sum = 0;
  for (const auto& [peer, counts] : result.refused_by_peer) {
    const bool lies = std::ranges::find(result.adversaries, peer) != result.adversaries.end();
    if (!lies) sum += counts[static_cast<std::size_t>(refusal::non_finite)];
  }
  return sum;
}

bool is_finite(const messages::tensor& model) {
  return model.precision() != messages::precision::float32 ||
         std::ranges::all_of(model.values(), [](float x) { return std::isfinite(x); });
}

/// The losses that were measured, in the order of the rounds.
std::vector<double> losses_of(const run_result& result) {
  std::vector<double> all;
  for (const auto& r : result.per_round) {
    if (!std::isnan(r.loss)) all.push_back(r.loss);
  }
  return all;
}

/// How to bring inputs to one size, where that has not been done.
std::vector<std::string> scaled(const swarm_options& options) {
  const key* scale = find_key("data.scale");
  const auto how = scale == nullptr ? std::nullopt : scale->write(options);
  if (how != "none") return {};
  return {"set data.scale to standard, which brings the columns to one size"};
}

/// What would let a rule withstand the adversaries; empty where it is set up for that already.
std::string against_adversaries(const swarm_options& options) {
  const auto& rule = options.aggregation.rule;
  const auto count = std::max(options.adversaries.count, options.adversaries.nodes.size());
  const std::string attackers =
      grouped(count) + " of " + grouped(options.nodes) + " nodes are Byzantine";
  const bool averages = aggregation::traits_of(rule).is_plain_mean;
  const bool too_low = aggregation::uses_byzantine(rule) &&
                       aggregation::byzantine_max(options.aggregation, options.nodes) < count;
  if (count == 0 || (!averages && !too_low)) return {};
  const std::size_t needed = 2 * count + 1;
  if (options.nodes < needed) return attackers + ", and no rule withstands half of them or more";
  std::string advice =
      attackers + (averages
                       ? " and aggregation.rule mean includes their updates: use trimmed_mean with"
                       : ", more than the rule is set to withstand: set");
  advice += " aggregation.byzantine " + std::to_string(count);
  const bool star = std::holds_alternative<topology::star>(options.topology);
  if (options.rounds.mode == round_mode::asynchronous) {
    if (!star) return advice + ", and synchronous rounds (rounds.mode)";
    if (options.rounds.buffer >= needed) return advice;
    return advice + ", and raise " + with_value("rounds.buffer", options) + " to at least " +
           std::to_string(needed);
  }
  const bool all_meet = (star || std::holds_alternative<topology::mesh>(options.topology)) &&
                        options.rounds.quorum >= 1 && options.rounds.sample >= 1;
  if (all_meet) return advice;
  return advice + ", which needs " + std::to_string(needed) +
         " updates in each aggregation (topology.kind, rounds.quorum, rounds.sample)";
}

std::vector<std::string> calmer(const swarm_options& options, const std::string& rate) {
  if (auto defence = against_adversaries(options); !defence.empty()) return {std::move(defence)};
  std::vector<std::string> advice{"lower " + rate};
  std::ranges::move(scaled(options), std::back_inserter(advice));
  return advice;
}

diagnosis grown(const run_result& result, const swarm_options& options,
                const std::vector<double>& losses, const std::string& rate) {
  const bool stopped = !result.succeeded() && result.stopped_by != stop_reason::interrupted;
  const bool lost = (stopped && honest_without_numbers(result) > 0) || !is_finite(result.model) ||
                    (!losses.empty() && std::isinf(losses.back()));
  if (lost) {
    return {"the model grew beyond every number by round " + grouped(result.rounds),
            calmer(options, rate), true};
  }
  constexpr double growth = 1'000;
  if (losses.size() < 2 || losses.back() < growth * std::max(losses.front(), 1.0)) return {};
  return {"the loss grew from " + describe(measure::real, losses.front()) + " to " +
              describe(measure::real, losses.back()),
          calmer(options, rate), true};
}

diagnosis diagnose_policy(const run_result& result, const swarm_options& options,
                          const std::string& rate) {
  if (auto wrong = grown(result, options, {}, rate); wrong.found()) return wrong;
  const auto initial = result.metrics.find("initial_return");
  const auto error = result.metrics.find("return_standard_error");
  const bool is_flat =
      initial != result.metrics.end() && result.accuracy != 1 &&
      -result.loss <= initial->second + (error == result.metrics.end() ? 0 : 2 * error->second);
  if (!result.succeeded() || (result.accuracy != 0 && !is_flat)) return {};
  auto advice = against_adversaries(options);
  if (advice.empty())
    advice = "raise " + with_value("rounds.max", options) + ", or try another " + rate;
  if (result.accuracy != 0)
    return {"the return did not improve by two standard errors on the untrained policy's " +
                describe(measure::real, initial->second),
            {std::move(advice)}};
  return {"the policy succeeded in no evaluation episode", {std::move(advice)}};
}

/// Why a model may have learned nothing, as its figures have it.
std::vector<std::string> likeliest(const run_result& result, const swarm_options& options,
                                   const guessing& blind, const std::vector<double>& losses,
                                   const std::string& rate) {
  std::vector<std::string> advice;
  if (blind.commonest == 1 && blind.trains_on_several) {
    return {"the other classes have so few examples that none is held out: raise " +
            with_value("data.test_fraction", options)};
  }
  if (blind.commonest == 1) {
    return {"all held-out examples have one label: name another column with data.label"};
  }
  if (blind.numeric_label) {
    return {"the label has " + grouped(blind.classes) +
            " different numbers, and each was taken for a class; to predict a quantity, set "
            "data.regression: true"};
  }
  const bool believes_all = aggregation::traits_of(options.aggregation.rule).is_plain_mean;
  const std::string defence = against_adversaries(options);
  if (!defence.empty()) advice.push_back(defence);
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;
  for (const auto& r : result.per_round) {
    accepted += r.accepted;
    refused += r.rejected();
  }
  if (refused > accepted / 2 && !believes_all) {
    advice.push_back(std::string("most updates were rejected or excluded: ") +
                     (defence.empty() ? "lower aggregation.byzantine, or " : "") +
                     "take another aggregation.rule");
  }
  if (!defence.empty()) return advice;  // the attack explains the loss, not the learning rate
  const double undecided = std::log(static_cast<double>(blind.classes));
  const double moved = losses.size() < 2 ? 0 : losses.front() - losses.back();
  // A high loss that hardly changes is the initial model's, not the result of steps too large.
  const bool steady =
      losses.size() > 1 && std::ranges::min(losses) > 0.99 * std::ranges::max(losses);
  if (!losses.empty() && losses.back() > 1.2 * undecided && !steady) {
    const auto more = calmer(options, rate);
    advice.insert(advice.end(), more.begin(), more.end());
  } else if (losses.size() > 1 && moved > 0.01 * losses.front() &&
             result.stopped_by != stop_reason::no_improvement) {
    advice.push_back("the loss still falls: raise " + with_value("rounds.max", options));
  } else {
    std::ranges::move(scaled(options), std::back_inserter(advice));
    advice.push_back("try another " + rate + ", ten times higher or lower");
    advice.push_back("look whether the labels belong to the inputs");
  }
  return advice;
}

bool has_numeric_label(const optimizers::dataset& examples, const swarm_options& options) {
  constexpr std::size_t digits = 10;
  const auto is_number = [](const std::string& name) {
    return name.find_first_not_of("0123456789+-.,eE") == name.npos;
  };
  return std::holds_alternative<dataset::csv>(options.data) &&
         examples.class_names.size() > digits &&
         std::ranges::all_of(examples.class_names, is_number);
}

guessing guessing_of_quantity(const optimizers::data_split& data, const swarm_options& options) {
  const auto asked = options.evaluation.samples;
  const auto test = actors::evaluated_part(data, options).test;
  const auto targets =
      std::span(test->targets).first(std::min(asked > 0 ? asked : SIZE_MAX, test->size()));
  const auto& trained = data.train->targets;
  guessing out{.examples = targets.size()};
  out.is_one_site = std::ranges::any_of(
      data.members, [](const auto& site) { return site.train + site.test == 0; });
  // A standardised target has the mean 0 over all sites.
  const bool is_centred = out.is_one_site && data.target.offset != 0;
  const double mean = is_centred || trained.empty()
                          ? 0
                          : std::accumulate(trained.begin(), trained.end(), 0.0) /
                                static_cast<double>(trained.size());
  double squares = 0;
  for (const float y : targets) squares += (y - mean) * (y - mean);
  out.loss_of_mean = squares / (2 * static_cast<double>(targets.size()));
  return out;
}

diagnosis diagnose_quantity(const run_result& result, const swarm_options& options,
                            const guessing& blind, const std::string& rate) {
  constexpr std::uint64_t examples_min = 5;
  if (result.succeeded() && result.held_out && !blind.is_one_site && blind.examples > 0 &&
      blind.examples < examples_min) {
    return {"the test set is too small to compare the model with the mean, with " +
                grouped(blind.examples) + " examples",
            {"add rows, or raise " + with_value("data.test_fraction", options)}};
  }
  if (!result.succeeded() || !result.held_out || blind.examples < examples_min ||
      !(blind.loss_of_mean > 0) || !(result.loss >= blind.loss_of_mean))
    return {};
  const double ratio = std::sqrt(result.loss / blind.loss_of_mean);
  if (ratio > 1.1) {
    return {"the model is worse than always predicting the mean: its error is " + fixed(ratio, 1) +
                " times as large" + (blind.is_one_site ? " on this host's rows" : ""),
            calmer(options, rate)};
  }
  return {"the model learned nothing: it is no better than always predicting the mean",
          {"look whether the labels belong to the inputs", "try another " + rate}};
}

/// The settings that trade accuracy for the recall of a class, as advice to change them.
std::vector<std::string> class_preferences(const held_out_figures& f,
                                           const swarm_options& options) {
  std::vector<std::string> advice;
  if (f.threshold > 0) advice.push_back("change " + with_value("evaluation.threshold", options));
  const auto how = optimizers::local_optimizer(options.strategy);
  if (how && optimizers::work_of(*how).class_weights.any()) {
    advice.emplace_back("change strategy.class_weights");
  }
  return advice;
}

/// Guessing makes the recalls add up to 1, whichever class it prefers. Two standard errors more?
bool recalls_beat_guessing(const held_out_figures& f) {
  double classes = 0;
  double recalls = 0;
  double inverse_sizes = 0;
  for (const auto& label : f.labels) {
    if (label.examples == 0) continue;
    ++classes;
    recalls += static_cast<double>(label.right) / static_cast<double>(label.examples);
    inverse_sizes += 1 / static_cast<double>(label.examples);
  }
  return classes > 1 && recalls > 1 + 2 * std::sqrt(inverse_sizes * (classes - 1)) / classes;
}

/// Whether the AUC of the positive class is two standard errors above the 0.5 of guessing.
bool ranking_beats_guessing(const held_out_figures& f) {
  if (f.positive >= f.labels.size()) return false;
  const auto& label = f.labels[f.positive];
  if (label.examples == 0 || label.examples >= f.examples) return false;
  const auto all = static_cast<double>(f.examples);
  const auto positives = static_cast<double>(label.examples);
  return label.auc > 0.5 + 2 * std::sqrt((all + 1) / (12 * positives * (all - positives)));
}

}  // namespace

std::string to_string(const diagnosis& what) {
  std::string text = what.finding;
  for (const auto& one : what.advice) text += (&one == &what.advice.front() ? ": " : "; or ") + one;
  return text;
}

guessing guessing_of(const optimizers::data_split& data, const swarm_options& options) {
  if (data.train && data.test && data.test->classes == 0 && data.test->size() > 0)
    return guessing_of_quantity(data, options);
  if (!data.test || data.test->classes < 2 || data.test->size() == 0) return {};
  std::vector<std::uint64_t> counts(data.test->classes);
  // The accuracy on a text is over all of its tokens, not only those that end a piece.
  const bool text =
      std::holds_alternative<dataset::text>(options.data) && !data.test->inputs.empty();
  const auto& labels = text ? data.test->inputs : data.test->targets;
  for (const float label : labels) {
    const auto place = static_cast<std::size_t>(std::max(label, 0.0F));
    if (place < counts.size()) ++counts[place];
  }
  const std::size_t all = labels.size();
  const std::size_t asked = options.evaluation.samples * (all / data.test->size());
  const auto elsewhere = [](const auto& site) { return site.train + site.test == 0; };
  const bool several =
      data.train && std::ranges::adjacent_find(data.train->targets, std::not_equal_to()) !=
                        data.train->targets.end();
  return {data.test->classes,
          asked == 0 ? all : std::min(asked, all),
          static_cast<double>(std::ranges::max(counts)) / static_cast<double>(all),
          std::ranges::any_of(data.members, elsewhere),
          several,
          has_numeric_label(*data.test, options)};
}

std::string success_rate_warning(const run_result& result, const swarm_options& options) {
  const bool has_no_rate =
      result.reinforcement && !std::isnan(result.loss) && std::isnan(result.accuracy);
  if (!has_no_rate || options.rounds.until_accuracy <= 0) return {};
  return "rounds.until_accuracy had no effect, because the environment reports no success; use "
         "rounds.until_return";
}

diagnosis diagnose(const run_result& result, const swarm_options& options, const guessing& blind,
                   bool has_external_members) {
  const bool particles = result.model.precision() == messages::precision::float64;
  if (particles || result.rounds == 0) return {};
  if (result.agents.size() == options.nodes && result.samples == 0) {
    return {"nothing was trained, because no agent contributed an update",
            {"check each agent's port, f_port, keys and samples",
             "raise " + with_value("rounds.deadline", options)}};
  }
  const auto rate = has_external_members ? "learning rate in the members"
                                         : with_value("strategy.learning_rate", options);
  if (result.reinforcement) return diagnose_policy(result, options, rate);
  const auto losses = losses_of(result);
  if (auto wrong = grown(result, options, losses, rate); wrong.found()) return wrong;
  if (blind.classes == 0) return diagnose_quantity(result, options, blind, rate);
  if (!result.succeeded() || blind.classes < 2 || std::isnan(result.accuracy)) return {};
  if (const auto& figures = result.held_out) {
    if (auto missed = diagnose_imbalance(*figures, options); missed.found()) return missed;
    if (learned_despite_imbalance(*figures)) return {};
  }
  if (blind.commonest == 1 && blind.is_one_site) return {};
  const double equal = 1 / static_cast<double>(blind.classes);
  const double chance = std::isnan(blind.commonest) ? equal : std::max(equal, blind.commonest);
  // Two standard errors of what guessing gives.
  const auto examples = static_cast<double>(std::max<std::uint64_t>(blind.examples, 1));
  const double spread = blind.examples == 0 ? 0 : 2 * std::sqrt(chance * (1 - chance) / examples);
  if (result.accuracy > chance + spread) return {};
  if (const auto& figures = result.held_out) {
    auto preferences = class_preferences(*figures, options);
    if (!preferences.empty() && recalls_beat_guessing(*figures)) return {};
    if (!preferences.empty() && ranking_beats_guessing(*figures)) {
      const auto& label = figures->labels[figures->positive];
      return {"the model tells '" + printable(label.name) + "' apart at an AUC of " +
                  fixed(label.auc, 2) + ", but its decisions are no better than guessing",
              std::move(preferences)};
    }
  }
  const bool even_perfect_is_guessing = chance + spread >= 1;
  const bool looks_better =
      result.accuracy > chance && (result.accuracy > chance + 0.1 ||
                                   (result.held_out && ranking_beats_guessing(*result.held_out)));
  if (chance < 1 && (even_perfect_is_guessing || looks_better)) {
    return {"the test set is too small to tell " + describe(measure::fraction, result.accuracy) +
                " from guessing, with " + grouped(blind.examples) + " examples",
            {"add rows, or raise " + with_value("data.test_fraction", options)}};
  }
  return {"the model learned nothing: " + describe(measure::fraction, result.accuracy) +
              " is no better than always naming one class",
          likeliest(result, options, blind, losses, rate)};
}

}  // namespace starling::deploy
