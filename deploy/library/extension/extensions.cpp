#include "deploy/library/extension/extensions.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "actors/core/plan/registry.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/library/service/registry.hpp"
#include "optimizers/registry.hpp"

namespace starling {

namespace {

deploy::extension_list& installed() {
  static deploy::extension_list all;
  return all;
}

}  // namespace

extensions& extensions::add(deploy::extension made) {
  all_.push_back(std::make_shared<const deploy::extension>(std::move(made)));
  return *this;
}

extensions& extensions::component(const programs::component_type& type) {
  registrations_.push_back(deploy::modules().add_component(type));
  return *this;
}

extensions& extensions::program_operator(const programs::operator_type& type) {
  registrations_.push_back(deploy::modules().add_operator(type));
  return *this;
}

void extensions::need_objective(const swarm_options& options, bool needed) {
  const bool there = !std::holds_alternative<objective::none>(options.objective) ||
                     options.own.contains("objective");
  if (there == needed) return;
  throw invalid_swarm("strategy.kind", needed ? "a swarm optimizer needs an objective"
                                              : "it learns a model; with an objective a swarm "
                                                "optimizer looks for the least value");
}

void extensions::install() const {
  auto table = deploy::library_keys();
  deploy::add_to_table(table, all_);
  const auto chain = std::ranges::find(table, "hosts.compression", &deploy::key::path);
  for (const auto& [codec, sentence] : codecs_) {
    messages::register_codec(codec);
    if (chain != table.end()) chain->sentence += " " + codec.name + ": " + sentence + ".";
  }
  for (const auto& registration : registrations_) registration();
  deploy::use_keys(std::move(table));
  installed() = all_;
  for (const auto& one : all_) {
    if (one->make_rule) {
      aggregation::register_rule_with_settings(one->name, one->usual, one->make_rule);
    }
  }
}

}  // namespace starling

namespace starling::deploy {

actors::plug_ins plug_ins_for(const swarm_options& options, actors::plug_ins own) {
  if (options.script.enabled() && !own.strategies && !options.split.enabled()) {
    throw invalid_swarm("script.file",
                        "only a run starts scripts (accepted: `starling run`, `node` and `sweep`, "
                        "and `train` in Python or C++)");
  }
  if (!options.data_name.empty() && !own.strategies && !own.data &&
      std::holds_alternative<dataset::digits>(options.data)) {
    throw invalid_swarm("data.name",
                        "this names the data set of a federation's sites\nhint: to "
                        "rehearse the file, add --data " +
                            options.data_name + "=FOLDER");
  }
  const auto* program = std::get_if<strategy::process>(&options.strategy);
  if (program != nullptr && !options.own.contains("strategy") && !own.strategies) {
    own.strategies = actors::modules().process_members(options);
  }
  const auto* module = std::get_if<model::torchscript>(&options.model);
  if (module != nullptr && !options.own.contains("model") && !own.learned && !own.make_learned) {
    own.make_learned = [what = *module](const optimizers::dataset& train) {
      const auto loaded = optimizers::modules().load_torch_model(what, train);
      if (!loaded) throw invalid_swarm(loaded.error().key, loaded.error().why);
      return *loaded;
    };
  }
  const auto* network = std::get_if<model::network>(&options.model);
  if (network != nullptr && !network->embedder.empty() && !own.embedder) {
    own.embedder = optimizers::modules().onnx_embedder(network->embedder);
  }
  std::size_t found = 0;
  for (const auto& kind : installed()) {
    const auto* settings = settings_of(*kind, options);
    if (settings == nullptr || !kind->plug) continue;
    kind->plug(*settings, options, own);
    ++found;
  }
  if (found < options.own.size()) {
    throw invalid_swarm(options.own.begin()->first,
                        "the program has no kind '" + options.own.begin()->second.name + "'");
  }
  return own;
}

}  // namespace starling::deploy
