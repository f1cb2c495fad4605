#include "actors/core/compatibility/unusual_values.hpp"

#include <algorithm>
#include <locale>
#include <sstream>
#include <string_view>
#include <variant>

#include "messages/compression/chain.hpp"

namespace starling::actors {

namespace {

/// A value, whether it is beyond what is plausible, and what to say then.
struct value_check {
  const char* key;
  double value;
  bool unusual;
  const char* consequence;
  const char* usual;
};
using value_checks = std::vector<value_check>;

/// `adaptive`: the step is about the rate itself, whatever the gradient's size.
value_check check_rate(const char* key, float rate, bool adaptive, float largest) {
  constexpr float smallest = 1e-8F;
  const bool tiny = rate > 0 && rate < smallest;
  return {key, static_cast<double>(rate), tiny || rate > largest,
          tiny ? "float32 parameters will hardly change" : "training is likely to diverge",
          adaptive ? "0.00001 to 0.03" : "0.001 to 1"};
}

template <class Optimizer>
void check_local_optimizer(const Optimizer& how, value_checks& checks) {
  if constexpr (requires { how.weight_decay; }) {
    constexpr bool adaptive = requires {
      how.beta2;
    };
    checks.push_back(
        check_rate("strategy.learning_rate", how.learning_rate, adaptive, adaptive ? 0.1F : 2.0F));
    checks.push_back({"strategy.weight_decay", static_cast<double>(how.weight_decay),
                      how.weight_decay > 1, "it will pull the parameters to zero", "0 to 0.1"});
    checks.push_back({"strategy.batch", static_cast<double>(how.work.batch),
                      how.work.batch >= 1'000,
                      "each step costs that many examples in time and memory", "8 to 512"});
  }
  if constexpr (requires { how.momentum; }) {
    checks.push_back({"strategy.momentum", static_cast<double>(how.momentum), how.momentum > 0.999F,
                      "old gradients will hardly fade", "0 to 0.99"});
  }
}

template <class Step>
void check_server_step(const Step& step, value_checks& checks) {
  constexpr bool adaptive = requires {
    step.epsilon;
  };
  checks.push_back(
      check_rate("server.learning_rate", step.learning_rate, adaptive, adaptive ? 1.0F : 4.0F));
}

void check_links(const swarm_options& options, value_checks& checks) {
  constexpr std::size_t neighbours_max = 64;
  const auto add = [&](const char* key, std::size_t neighbours) {
    checks.push_back({key, static_cast<double>(neighbours), neighbours > neighbours_max,
                      "each node sends its model that many times in every round", "1 to 8"});
  };
  if (const auto* gossip = std::get_if<starling::topology::gossip>(&options.topology)) {
    add("topology.fanout", gossip->fanout);
  }
  if (const auto* regular = std::get_if<starling::topology::regular>(&options.topology)) {
    add("topology.degree", regular->degree);
  }
}

template <class Data>
void check_split(const Data& data, value_checks& checks) {
  if constexpr (requires { data.test_fraction; }) {
    checks.push_back({"data.test_fraction", data.test_fraction, data.test_fraction > 0.5,
                      "most examples are held out and not trained on", "0.05 to 0.3"});
  }
}

void warn_of_trade_offs(const swarm_facts& facts, std::vector<std::string>& warnings) {
  constexpr int fully_connected_max = 32;
  const auto& o = facts.options;
  const auto* clipping = std::get_if<rule::centered_clipping>(&o.aggregation.rule);
  if (clipping != nullptr && clipping->derive_radius.value_or(!clipping->radius) &&
      facts.run.live.terms.heard.contains(1) && o.nodes > 1)
    warnings.emplace_back(
        "centered_clipping cannot derive its radius from a single update; set aggregation.radius");
  if (o.exchange.overlap && !o.exchange.flush)
    warnings.emplace_back(
        "the last round's training is never sent, because of exchange.overlap; set exchange.flush "
        "to true to send it, or to false to accept that");
  if (facts.run.graph->aggregators() == 1 && !o.hosts.through_root &&
      o.hosts.backup_roots.empty() && o.data_name.empty() &&
      std::ranges::count(o.hosts.list, "", &host_options::gateway) > fully_connected_max)
    warnings.emplace_back(
        "connecting each pair of so many hosts may outlast hosts.start_within; set "
        "hosts.through_root: true");
}

/// In a sparse update most coordinates are unchanged, so a rule that ranks each coordinate takes
/// the few changes for outliers.
bool rule_discards_sparse_changes(const swarm_facts& facts) {
  constexpr double kept_min = 0.5;
  if (facts.options.exchange.compression == "none") return false;
  const auto chain = messages::parse_chain(facts.options.exchange.compression);
  if (!chain || chain->sparse == messages::sparsifier::none || chain->kept >= kept_min)
    return false;
  const auto ranks_coordinates = [&](messages::round_number round) {
    const auto rule = facts.run.live.rules->at(round)->make();
    return rule->works_by_coordinate() && !rule->uses_weights();
  };
  return ranks_coordinates(messages::round_number{1}) ||
         std::ranges::any_of(facts.options.aggregation.changes,
                             [&](const auto& change) { return ranks_coordinates(change.round); });
}

bool trains_all_despite_adapters(const swarm_facts& facts) {
  const auto has_adapters = [](const auto& model) {
    if constexpr (requires { model.lora; }) return model.lora > 0;
    return false;
  };
  return facts.learns && facts.gradients && facts.work.trainable.empty() &&
         std::visit(has_adapters, facts.options.model);
}

}  // namespace

std::vector<std::string> unusual_value_warnings(const swarm_facts& facts) {
  const auto& options = facts.options;
  value_checks checks;
  // An objective function has its own scale, for which any rate may be right.
  if (facts.learns && facts.gradients) {
    std::visit([&](const auto& how) { check_local_optimizer(how, checks); }, options.strategy);
  }
  if (options.privacy.protects_rows() && facts.strategy_is<strategy::sgd>()) {
    // Clipped gradients are short, so private training needs larger rates.
    constexpr double private_rate_max = 20;
    std::erase_if(checks, [](const value_check& check) {
      return std::string_view(check.key) == "strategy.learning_rate" && check.value > 1 &&
             check.value <= private_rate_max;
    });
  }
  if (!facts.searches && !facts.own.server) {
    std::visit([&](const auto& step) { check_server_step(step, checks); }, options.server.step);
  }
  if (options.privacy.enabled()) {
    checks.push_back({"privacy.delta", options.privacy.delta, options.privacy.delta >= 0.01,
                      "the guarantee may fail with that probability", "0.0000001 to 0.0001"});
  }
  if (!facts.own.graph) check_links(options, checks);
  if (facts.learns) std::visit([&](const auto& data) { check_split(data, checks); }, options.data);
  std::vector<std::string> warnings;
  for (const auto& check : checks) {
    if (!check.unusual) continue;
    std::ostringstream text;
    text.imbue(std::locale::classic());
    text << check.key << " is " << check.value << ", which is unusual: " << check.consequence
         << " (usual: " << check.usual << ")";
    warnings.push_back(text.str());
  }
  if (rule_discards_sparse_changes(facts)) {
    warnings.emplace_back(
        "exchange.compression leaves most coordinates of an update unchanged, so this "
        "aggregation.rule discards the changes as outliers and the model may not learn; use int4 "
        "alone, or a rule that compares whole updates, such as multi_krum or geometric_median");
  }
  if (trains_all_despite_adapters(facts)) {
    warnings.emplace_back(
        "model.lora adds adapters, but all parameters are trained and sent; set "
        "strategy.trainable: [lora_] to train only the adapters");
  }
  if (options.exchange.fragments > options.rounds.max) {
    warnings.emplace_back(
        "exchange.fragments is above rounds.max, so some fragments are never exchanged");
  }
  warn_of_trade_offs(facts, warnings);
  return warnings;
}

}  // namespace starling::actors
