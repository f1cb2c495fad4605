#include "aggregation/catalogue/rules.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <utility>
#include <variant>

#include "aggregation/catalogue/rule_description.hpp"
#include "aggregation/robust/before/arc.hpp"
#include "aggregation/robust/before/bucketing.hpp"
#include "aggregation/robust/before/clipping.hpp"
#include "aggregation/robust/before/composed.hpp"
#include "aggregation/robust/before/nnm.hpp"
#include "aggregation/robust/best.hpp"
#include "aggregation/robust/coordinate_wise/meamed.hpp"
#include "aggregation/robust/coordinate_wise/median.hpp"
#include "aggregation/robust/coordinate_wise/phocas.hpp"
#include "aggregation/robust/coordinate_wise/trimmed_mean.hpp"
#include "aggregation/robust/distance_based/bulyan.hpp"
#include "aggregation/robust/distance_based/centered_clipping.hpp"
#include "aggregation/robust/distance_based/geometric_median.hpp"
#include "aggregation/robust/distance_based/krum.hpp"
#include "aggregation/robust/distance_based/mda.hpp"
#include "aggregation/robust/distance_based/monna.hpp"
#include "aggregation/robust/distance_based/multi_krum.hpp"
#include "aggregation/robust/mean.hpp"
#include "aggregation/robust/spectral/covariance_filter.hpp"
#include "aggregation/robust/spectral/dnc.hpp"
#include "aggregation/robust/spectral/smea.hpp"
#include "aggregation/robust/trust/fltrust.hpp"
#include "aggregation/robust/trust/foolsgold.hpp"
#include "aggregation/robust/trust/sign_guard.hpp"
#include "messages/assertion.hpp"

namespace starling::aggregation {

namespace options = starling::rule;

namespace {

/// One rule of the library's own.
struct entry {
  std::string_view name;
  std::string_view sentence;
  bool (*holds)(const options::options&);
  std::unique_ptr<rule> (*make)(const options::options&);
  options::options (*describe)(std::size_t byzantine);
};

template <class Options, class Rule>
std::unique_ptr<rule> make(const options::options& o) {
  if constexpr (std::is_constructible_v<Rule, const Options&>) {
    return std::make_unique<Rule>(std::get<Options>(o));
  } else {
    return std::make_unique<Rule>();
  }
}

template <class Options>
options::options describe(std::size_t byzantine) {
  Options o;
  if constexpr (requires { o.byzantine_max; }) o.byzantine_max = byzantine;
  return o;
}

template <class Options, class Rule>
constexpr entry entry_of(std::string_view name, std::string_view sentence) {
  return {name, sentence,
          [](const options::options& o) { return std::holds_alternative<Options>(o); },
          make<Options, Rule>, describe<Options>};
}

constexpr std::array own_rules = {
    entry_of<options::mean, mean>(
        "mean", "the mean weighted by number of examples (FedAvg); tolerates no Byzantine node"),
    entry_of<options::median, median>("median", "the coordinate-wise median"),
    entry_of<options::trimmed_mean, trimmed_mean>(
        "trimmed_mean",
        "the coordinate-wise mean without the `byzantine` largest and smallest values"),
    entry_of<options::meamed, meamed>(
        "meamed", "the coordinate-wise mean of the n - byzantine values closest to the median"),
    entry_of<options::phocas, phocas>(
        "phocas",
        "the coordinate-wise mean of the n - byzantine values closest to the trimmed mean"),
    entry_of<options::krum, krum>(
        "krum", "Krum: the single update that is closest to its nearest neighbours"),
    entry_of<options::multi_krum, multi_krum>(
        "multi_krum", "Multi-Krum: the mean of the `chosen` updates with the best Krum scores"),
    entry_of<options::geometric_median, geometric_median>(
        "geometric_median", "the point that minimises the sum of distances to all updates (RFA)"),
    entry_of<options::centered_clipping, centered_clipping>(
        "centered_clipping",
        "the previous aggregate plus the mean difference from it, each clipped to `radius`"),
    entry_of<options::mda, mda>(
        "mda",
        "minimum-diameter averaging: the mean of the n - byzantine updates of smallest diameter"),
    entry_of<options::monna, monna>(
        "monna", "MoNNA: the mean of the n - byzantine updates closest to the trusted update"),
    entry_of<options::covariance_filter, covariance_filter>(
        "covariance_filter",
        "the mean, with less weight for outliers along the direction of largest variance"),
    entry_of<options::dnc, dnc>(
        "dnc",
        "divide and conquer: the mean without spectral outliers, found on sampled coordinates"),
    entry_of<options::smea, smea>(
        "smea", "SMEA: the mean of the n - byzantine updates with the smallest covariance"),
    entry_of<options::sign_guard, sign_guard>(
        "sign_guard",
        "SignGuard: the mean of the updates whose norms and signs match the majority"),
    entry_of<options::foolsgold, foolsgold>(
        "foolsgold", "FoolsGold: the mean, with less weight for updates that resemble each other"),
    entry_of<options::fltrust, fltrust>(
        "fltrust",
        "FLTrust: the mean weighted by similarity to the trusted update, each "
        "rescaled to its norm"),
    entry_of<options::bulyan, bulyan>(
        "bulyan",
        "Bulyan: repeated Krum selection, then the mean of the values closest to the median"),
    entry_of<options::best, best>(
        "best",
        "the update with the lowest score; swarm optimizers need it and use it in "
        "place of `mean`"),
};

constexpr std::array<std::string_view, 4> before_names = {"nnm", "bucketing", "clipping", "arc"};

std::string listed(std::string sentence, const std::vector<std::string>& names) {
  std::string_view separator = " ";
  for (const std::string& name : names) {
    sentence += separator;
    sentence += name;
    separator = ", ";
  }
  return sentence;
}

using settled_factory = std::function<std::unique_ptr<rule>(const std::any& settings)>;

/// Rules that programs brought along.
struct registry {
  std::mutex mutex;
  std::map<std::string, settled_factory, std::less<>> factories;
};

registry& registered_rules() {
  static auto* const instance = new registry;  // outlives every static that might use it
  return *instance;
}

settled_factory registered_factory(std::string_view name) {
  registry& known = registered_rules();
  const std::lock_guard lock(known.mutex);
  const auto it = known.factories.find(name);
  return it == known.factories.end() ? settled_factory() : it->second;
}

std::string unknown(std::string_view name) {
  return listed("there is no rule '" + std::string(name) + "'; there are", rule_names());
}

}  // namespace

void register_rule(std::string name, rule_factory factory) {
  register_rule_with_settings(std::move(name), {},
                              [make = std::move(factory)](const std::any&) { return make(); });
}

void register_rule_with_settings(std::string name, std::any usual, settled_factory factory) {
  if (usual.has_value()) {
    factory = [usual = std::move(usual), make = std::move(factory)](const std::any& settings) {
      return make(settings.has_value() ? settings : usual);
    };
  }
  registry& known = registered_rules();
  const std::lock_guard lock(known.mutex);
  known.factories.insert_or_assign(std::move(name), std::move(factory));
}

messages::result<std::unique_ptr<rule>, std::string> make_rule(const options::options& o) {
  for (const entry& own : own_rules) {
    if (own.holds(o)) return own.make(o);
  }
  if (std::holds_alternative<options::automatic>(o)) {
    return messages::failure{std::string("the rule auto needs a swarm to choose for; name a rule")};
  }
  const auto& [name, byzantine, settings] = std::get<options::registered>(o);
  const auto factory = registered_factory(name);
  if (!factory) return messages::failure{unknown(name)};
  auto made = factory(settings);
  if (made == nullptr) {
    return messages::failure{"the factory registered for rule '" + name + "' made none"};
  }
  return made;
}

std::vector<std::string> rule_names() {
  std::vector<std::string> names;
  for (const entry& own : own_rules) names.emplace_back(own.name);
  registry& known = registered_rules();
  const std::lock_guard lock(known.mutex);
  for (const auto& [name, factory] : known.factories) {
    bool shadowed = false;
    for (const entry& own : own_rules) shadowed = shadowed || own.name == name;
    if (!shadowed) names.push_back(name);
  }
  return names;
}

messages::result<options::options, std::string> rule_options_by_name(std::string_view name,
                                                                     std::size_t byzantine) {
  for (const entry& own : own_rules) {
    if (own.name == name) return own.describe(byzantine);
  }
  if (!registered_factory(name)) return messages::failure{unknown(name)};
  return options::options(options::registered{std::string(name), byzantine});
}

std::string rule_name(const options::options& o) {
  for (const entry& own : own_rules) {
    if (own.holds(o)) return std::string(own.name);
  }
  if (std::holds_alternative<options::automatic>(o)) return "auto";
  return std::get<options::registered>(o).name;
}

messages::result<std::unique_ptr<rule>, std::string> make_rule(const aggregation_options& o) {
  auto last = make_rule(o.rule);
  if (!last || o.before.empty()) return last;
  if (o.bucket == 0 && std::ranges::count(o.before, before::bucketing) > 0)
    return messages::failure{std::string("bucketing needs an aggregation.bucket of at least 1")};
  std::vector<std::unique_ptr<pre_step>> before;
  for (const auto step : o.before) before.push_back(make_pre_step(step, o));
  return std::unique_ptr<rule>(
      std::make_unique<composed>(std::move(before), std::move(last).value()));
}

std::unique_ptr<pre_step> make_pre_step(before which, const aggregation_options& o) {
  switch (which) {
    case before::nnm:
      return std::make_unique<nnm>();
    case before::bucketing:
      return std::make_unique<bucketing>(o.bucket);
    case before::clipping:
      return std::make_unique<clipping>(o.norm_max);
    case before::arc:
      break;
  }
  return std::make_unique<arc>();
}

std::span<const std::string_view> pre_step_names() {
  return before_names;
}

std::size_t byzantine_max(const options::options& o) {
  return std::visit(
      [](const auto& rule_options) -> std::size_t {
        if constexpr (requires { rule_options.byzantine_max; }) return rule_options.byzantine_max;
        return 0;
      },
      o);
}

std::size_t byzantine_max(const aggregation_options& o, std::size_t n) {
  if (o.byzantine_ratio > 0) {
    return static_cast<std::size_t>(o.byzantine_ratio * static_cast<double>(n) + 1e-9);
  }
  return byzantine_max(o.rule);
}

rule_traits traits_of(const options::options& o) {
  for (const entry& own : own_rules) {
    if (own.holds(o)) return own.make(o)->traits();
  }
  return {};
}

bool uses_byzantine(const options::options& o) {
  return traits_of(o).uses_byzantine;
}

rule_description description_of(const options::options& kind) {
  for (const entry& one : own_rules) {
    if (one.holds(kind)) return {std::string(one.name), std::string(one.sentence)};
  }
  if (std::holds_alternative<options::registered>(kind))
    return {"registered", "a custom rule that the program has registered under `name`"};
  STARLING_ASSERT(std::holds_alternative<options::automatic>(kind),
                  "a rule is missing from the catalogue");
  return {"auto",
          "a defence against `byzantine` nodes, chosen for this swarm; the "
          "default where only `byzantine` is set"};
}

}  // namespace starling::aggregation
