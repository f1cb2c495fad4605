#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/compatibility/table.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/simulator/feature_settings.hpp"
#include "actors/simulator/pipelines/watched_stages.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/simulate/small_swarm_reader.hpp"
#include "deploy/gateway/agent_lines_driver.hpp"
#include "optimizers/core/data/load.hpp"
#include "tests/simulation/pair_client.hpp"
#include "tests/simulation/pair_features.hpp"
#include "tests/support/places.hpp"

// How pairs_test.cpp turns settings into runs.

namespace pair_matrix {

using namespace starling;

using settings = actors::feature_settings;
using actors::merge_settings;
using actors::split_at;

/// A topology and one or two features.
using pair_case = std::vector<const feature*>;

inline std::string name_of(const pair_case& one) {
  std::string name;
  for (const feature* f : one) name.append(name.empty() ? "" : ",").append(f->name);
  return name;
}

inline std::optional<settings> settings_of(const pair_case& one,
                                           const feature* switched_off = nullptr) {
  std::vector<std::string_view> lists;
  for (const feature* f : one) {
    lists.push_back(f->needs);
    if (f != switched_off) lists.push_back(f->settings);
  }
  return merge_settings(lists);
}

inline bool selected(const pair_case& one) {
  const char* filter = std::getenv("STARLING_PAIRS");
  return std::ranges::all_of(split_at(filter != nullptr ? filter : "", ","), [&](const auto& name) {
    return std::ranges::any_of(one, [&](const feature* f) { return f->name == name; });
  });
}

inline std::string as_flags(const settings& all) {
  std::ostringstream text;
  for (const auto& [key, value] : all) text << " --set '" << key << '=' << value << '\'';
  return text.str();
}

/// `small_swarm_file` with these settings; none where a key does not belong to the kind that
/// another chose. A search runs on islands unless a setting asks for a shared one.
inline std::optional<swarm_options> options_of(settings all) {
  all.erase("clients");
  for (auto& [key, value] : all) {
    if (key.ends_with(".path") || key.ends_with(".folder")) {
      value = (support::source_folder() / value).string();
    }
  }
  auto options = deploy::small_swarm_reader().read(all);
  if (options && options->has_shared_search() && !options->needs_shared_search() &&
      all.emplace("objective.shared", "false").second)
    options = deploy::small_swarm_reader().read(all);
  return options;
}

inline void add_clients(actors::plug_ins& own, const swarm_options& o, bool supporting) {
  const auto* fedprox = std::get_if<strategy::fedprox>(&o.strategy);
  const bool flips = supporting && std::holds_alternative<attack::label_flip>(o.adversaries.how);
  own.clients_apply_fedprox = own.clients_flip_labels = supporting;
  own.clients_apply_scaffold = own.clients_clip_rows = supporting;
  own.strategies = [mu = fedprox != nullptr ? static_cast<float>(fedprox->mu) : 0.0F,
                    honest = o.nodes - (flips ? o.adversaries.count : 0)](messages::node_id node) {
    return std::make_unique<client>(node, messages::tensor(8), mu, node.value >= honest);
  };
}

inline actors::plug_ins plug_ins_of(const swarm_options& o, const settings& all) {
  actors::plug_ins own;
  const std::string clients = all.contains("clients") ? all.at("clients") : "";
  own.external_clients = !clients.empty();
  if (o.split.enabled())
    own.split = std::make_shared<actors::split_inputs>(
        actors::split_inputs{.store = actors::stage_store_in_memory()});
  if (clients == "on_model") {
    own.learner = [](const optimizers::learning_task& task, const auto& learner) {
      return std::make_unique<client>(learner.node, task.start, 0.0F, false);
    };
  } else if (own.external_clients) {
    own.initial = messages::tensor(8);
  }
  if (!own.initial.empty() || std::holds_alternative<strategy::process>(o.strategy)) {
    add_clients(own, o, clients == "supporting");
  } else if (deploy::keys_set(o, "data.kind").empty() && !all.contains("environment.kind")) {
    // Drawing the digits would take longer than the run.
    const auto& digits = std::get<dataset::digits>(o.data);
    static std::map<std::tuple<std::size_t, std::size_t, double>, optimizers::data_split> drawn;
    auto& data = drawn[{digits.samples, digits.side, digits.test_fraction}];
    if (!data.train) data = optimizers::load(o.data, 7).value();
    own.data = data;
  }
  return own;
}

inline constexpr std::uint64_t checkpoint_every = 3;

/// What came of some settings.
struct outcome {
  enum class kind : unsigned char {
    foreign_key,  ///< The table of keys rejects it: a key does not belong to the chosen kind.
    rejected,     ///< The compatibility table does.
    invalid,      ///< Something else does.
    ran,
  };
  kind what = kind::foreign_key;
  std::string rejection{};
  std::set<std::string> without_effect{};  ///< The keys that the table warns of.
  swarm_options options{};
  actors::plug_ins own{};
  run_result result{};
  std::vector<actors::checkpoint> checkpoints{};
};

inline run_result run_plan(actors::plan run, std::vector<actors::checkpoint>& checkpoints) {
  deploy::attach_agents(run, [](const std::string&, bool) {});
  actors::run_settings how;
  how.virtual_time = true;
  how.on_checkpoint = [&](const actors::checkpoint& one) { checkpoints.push_back(one); };
  return actors::run_in_process(std::move(run), how);
}

inline outcome run_settings(const settings& all, bool with_checkpoints) {
  outcome out;
  auto options = options_of(all);
  if (!options) return out;
  out.options = *std::move(options);
  if (with_checkpoints) out.options.checkpoint.every = checkpoint_every;
  const auto& own = out.own = plug_ins_of(out.options, all);
  actors::run_context context;
  context.keys_set = [&](std::string_view keys) { return deploy::keys_set(out.options, keys); };
  try {
    auto run = actors::prepare(out.options, own).run;
    for (const auto& one :
         actors::find_conflicts(actors::ineffective_combinations(), {run, own, context})) {
      out.without_effect.insert(one.key);
      for (auto& key : split_at(one.setting, ", ")) out.without_effect.insert(std::move(key));
    }
    out.result = run_plan(std::move(run), out.checkpoints);
    out.what = outcome::kind::ran;
  } catch (const actors::incompatible_settings& e) {
    out.what = outcome::kind::rejected;
    out.rejection = e.what();
  } catch (const invalid_swarm& e) {
    // The automatic defence is chosen before the table applies, and explains its own rejections.
    const std::string_view why = e.what();
    const bool by_defence =
        why.starts_with("tolerating") || why.starts_with("particles need no Byzantine bound");
    out.what = by_defence ? outcome::kind::rejected : outcome::kind::invalid;
    out.rejection = e.what();
  }
  return out;
}

/// The run that goes on from a checkpoint which the first had written when it was killed.
inline run_result resumed(const outcome& first, const actors::checkpoint& last) {
  auto own = first.own;
  own.resumed = std::make_shared<const actors::checkpoint>(last);
  std::vector<actors::checkpoint> later;
  return run_plan(actors::prepare(first.options, own).run, later);
}

/// The bits of the final models.
inline std::string final_models(const run_result& r) {
  messages::content_hash hash;
  hash.add(r.model.bytes());
  for (const auto& one : r.personal) hash.add(one.model.bytes());
  return hash.hex();
}

/// Equal for two runs only if they do not differ in this respect.
inline std::string fingerprint(const run_result& r, effect respect) {
  std::ostringstream text;
  text << final_models(r) << std::hexfloat;
  for (const auto& round : r.per_round) text << ' ' << round.loss;
  if (respect == effect::model) return text.str();
  text << r.trace_hash << r.bytes_sent << ' ' << r.samples << ' ' << r.claims_checked << ' '
       << r.best_round << ' ' << r.accuracy << ' ' << r.backdoor_success << r.detail;
  for (const auto& round : r.per_round) text << ' ' << total(round.refused) << round.accuracy;
  if (r.swarm_model) text << r.swarm_model->hash;
  for (const auto& site : r.sites) text << ' ' << site.loss;
  for (const auto& [peer, reputation] : r.reputation) text << ' ' << reputation;
  return text.str();
}

}  // namespace pair_matrix
