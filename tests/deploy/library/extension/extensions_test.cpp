#include "deploy/library/extension/extensions.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <stdexcept>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/reference.hpp"
#include "deploy/config/swarm_file.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/search/problems/catalogue.hpp"
#include "optimizers/search/swarm/catalogue.hpp"

using namespace starling;
namespace setting = starling::setting;

namespace {

/// Installed for one test.
struct installed {
  explicit installed(const extensions& what) { what.install(); }
  installed(const installed&) = delete;
  installed& operator=(const installed&) = delete;
  ~installed() { extensions().install(); }
};

messages::result<deploy::swarm_file, deploy::config_error> read(const std::string& text) {
  return deploy::read_swarm_text(text, "swarm.yaml", ".");
}

std::string refusal_of(const std::string& text) {
  const auto file = read(text);
  return file ? "" : to_string(file.error());
}

struct net {
  std::size_t width = 12;
  std::vector<std::size_t> layers{3};
};

/// Layers of the library's, `width` units in between.
std::shared_ptr<const optimizers::model> make_net(const net& with, const optimizers::dataset& d) {
  return *optimizers::make_model(model::mlp{{d.features, with.width, d.classes}}, d);
}

extensions with_net() {
  extensions mine;
  mine.model<net>("my_net", "one hidden layer",
                  {setting::whole("width", &net::width, 1, 100, "Hidden units."),
                   setting::of("layers", deploy::list(deploy::whole<std::size_t>(1, 9), 1, 3),
                               &net::layers, "Not those of mlp.")},
                  make_net);
  return mine;
}

/// The first that was heard, so many times as strong.
struct first_one final : aggregation::rule {
  explicit first_one(double s = 1) : strength(s) {}
  [[nodiscard]] std::string_view name() const override { return "first_one"; }
  [[nodiscard]] std::size_t contributions_min(std::size_t f) const override { return f + 1; }
  messages::result<messages::combination, aggregation::rule_error> decide(
      aggregation::gathering& heard) override {
    const std::size_t first = 0;
    return heard.combined(heard.row(first), std::span(&first, 1));
  }
  double strength;
};

}  // namespace

TEST_CASE("a swarm file names a model of the program's own, with its keys") {
  const installed mine(with_net());
  const auto file = read(
      "model: {kind: my_net, width: 20}\n"
      "data: {kind: digits, samples: 100, side: 4}\n"
      "swarm: {nodes: 2}\ntopology: {kind: ring}\nrounds: {max: 1}");
  REQUIRE(file);
  const auto ready = actors::prepare(file->options, deploy::plug_ins_for(file->options));
  CHECK(ready.learned->dimension() == 16 * 20 + 20 + 20 * 10 + 10);
  const auto text = deploy::to_yaml(file->options);
  CHECK(text.find("model:\n  kind: my_net\n  layers: [3]\n  width: 20\n") != text.npos);
  const auto again = read(text);
  REQUIRE(again);
  CHECK(deploy::to_yaml(again->options) == text);
}

TEST_CASE("a key of a kind of one's own is refused as others are, with its place") {
  const installed mine(with_net());
  CHECK(refusal_of("model:\n  kind: my_net\n  width: 101") ==
        "swarm.yaml:3:10: model.width: 101 is out of range (accepted: 1 … 100)");
  CHECK(refusal_of("model: {kind: my_net, widht: 3}").find("did you mean model.width?") !=
        std::string::npos);
  CHECK(refusal_of("model: {kind: my_net, hidden: tanh}") ==
        "swarm.yaml:1:23: model.hidden: belongs to model.kind mlp, not to my_net (accepted: kind, "
        "layers, width)");
  CHECK(refusal_of("model: {kind: mlp, width: 3}") ==
        "swarm.yaml:1:20: model.width: belongs to model.kind my_net, not to mlp (accepted: kind, "
        "layers, hidden)");
  CHECK(refusal_of("model: {kind: my_nte}").find("did you mean my_net?") != std::string::npos);
  CHECK(refusal_of("model: {kind: my_net, layers: [10]}")
            .find("model.layers[0]: 10 is out of range (accepted: 1 … 9)") != std::string::npos);
  CHECK(refusal_of("model: {kind: mlp, layers: [784, 10]}").empty());
}

TEST_CASE("an override may choose another kind, and leaves the old one's keys out") {
  const installed mine(with_net());
  const std::vector<deploy::override_value> sets{*deploy::parse_set("model.kind=softmax")};
  const auto file =
      deploy::read_swarm_text("model: {kind: my_net, width: 20}", "swarm.yaml", ".", sets);
  REQUIRE(file);
  CHECK(file->options.own.empty());
  CHECK(std::holds_alternative<model::softmax>(file->options.model));
}

TEST_CASE("the reference and the keys of the environment know kinds of the program's own") {
  const installed mine(with_net());
  const auto text = deploy::reference_markdown();
  CHECK(text.find("| `my_net` | one hidden layer |") != text.npos);
  CHECK(text.find("| `width` | integer | 1 … 100 | `12` | my_net | Hidden units. |") != text.npos);
  const char* const environment[] = {"STARLING_MODEL_WIDTH=7", nullptr};
  CHECK(deploy::environment_overrides(environment));
}

TEST_CASE("a rule of one's own withstands as many liars as it is asked to, behind other steps") {
  struct settings {
    double strength = 2;
  };
  extensions all;
  all.rule<settings>("first_one", "the first",
                     {setting::number("strength", &settings::strength, 0, 10, "How much.")},
                     [](const settings& s) { return std::make_unique<first_one>(s.strength); });
  const installed mine(all);
  const auto file = read(
      "topology: {kind: mesh}\n"
      "aggregation: {rule: first_one, byzantine: 2, before: [nnm], strength: 3,\n"
      "  changes: [{round: 5, rule: first_one}]}");
  REQUIRE(file);
  const auto& rule = file->options.aggregation.rule;
  CHECK(aggregation::byzantine_max(rule) == 2);
  const auto strength = [](const rule::options& of) {
    const auto made = *aggregation::make_rule(of);
    return dynamic_cast<const first_one&>(*made).strength;
  };
  CHECK(strength(rule) == 3);
  CHECK(strength(*aggregation::rule_options_by_name("first_one", 2)) == 2);
  const auto text = deploy::to_yaml(file->options);
  CHECK(text.find("  rule: first_one\n") != text.npos);
  CHECK(deploy::to_yaml(read(text)->options) == text);
  CHECK_NOTHROW(actors::prepare(file->options, deploy::plug_ins_for(file->options)));
}

TEST_CASE("adversaries lie as an attack of one's own has them") {
  struct settings {
    double scale = 1;
  };
  extensions all;
  all.attack<settings>("my_flip", "a flip again",
                       {setting::number("scale", &settings::scale, 0, 10, "How far.")},
                       [](const settings& s) -> std::shared_ptr<const aggregation::attack> {
                         return aggregation::make_attack(attack::sign_flip{s.scale});
                       });
  const installed mine(all);
  const auto file = read(
      "swarm: {nodes: 5}\ntopology: {kind: mesh}\n"
      "adversaries: {count: 2, attack: my_flip, scale: 3}");
  REQUIRE_MESSAGE(file, to_string(file.error()));
  CHECK(file->options.adversaries.count == 2);
  const auto own = deploy::plug_ins_for(file->options);
  REQUIRE(own.attack);
  CHECK(own.attack->name() == "sign_flip");
  const auto text = deploy::to_yaml(file->options);
  CHECK(text.find("  attack: my_flip\n") != text.npos);
  CHECK(text.find("  scale: 3\n") != text.npos);
  CHECK(deploy::to_yaml(read(text)->options) == text);
  CHECK(
      refusal_of("adversaries: {count: 1, attack: my_flip, label: 3}").find("adversaries.label") !=
      std::string::npos);
}

TEST_CASE("data, a topology, a learner, an objective and an optimizer of one's own take part") {
  extensions all;
  all.data("my_data", "digits again",
           [](std::uint64_t seed) {
             return *optimizers::load(dataset::digits{.samples = 100, .side = 4}, seed);
           })
      .topology("my_ring", "a ring again",
                [](std::size_t nodes, std::uint64_t seed) {
                  return *actors::make_topology(topology::ring{}, nodes, seed);
                })
      .learner("my_sgd", "descent again",
               [](optimizers::learning_task task, const optimizers::learner_options& node) {
                 return optimizers::make_learner(strategy::sgd{}, std::move(task), node);
               })
      .objective("my_bowl", "a sphere again",
                 [] {
                   return *optimizers::make_objective(objective::function{"sphere", 2});
                 })
      .optimizer("my_pso", "particles again", [](optimizers::population_task task) {
        return *optimizers::make_population(strategy::pso{}, std::move(task));
      });
  const installed mine(all);
  const auto run = [](const std::string& text) {
    const auto file = read(text + "\nswarm: {nodes: 4}\nrounds: {max: 3}");
    REQUIRE(file);
    auto ready = actors::prepare(file->options, deploy::plug_ins_for(file->options));
    actors::run_settings settings;
    settings.virtual_time = true;
    return actors::run_in_process(std::move(ready.run), settings);
  };
  CHECK(run("model: {kind: softmax}\ndata: {kind: my_data}\ntopology: {kind: my_ring}\n"
            "strategy: {kind: my_sgd}")
            .rounds == 3);
  CHECK(run("objective: {kind: my_bowl}\nstrategy: {kind: my_pso}").model.size() == 2);
  CHECK_THROWS_AS(run("strategy: {kind: my_pso}"), invalid_swarm);
  CHECK_THROWS_AS(run("objective: {kind: my_bowl}\nstrategy: {kind: my_sgd}"), invalid_swarm);
}

TEST_CASE("a name that is taken, or is no word, is refused when it is installed") {
  const installed none{extensions()};
  const auto make = [](const optimizers::dataset& d) { return make_net({}, d); };
  CHECK_THROWS_AS(extensions().model("mlp", "", make).install(), std::invalid_argument);
  CHECK_THROWS_AS(extensions().model("My Net", "", make).install(), std::invalid_argument);
  CHECK_THROWS_AS(extensions().model("a", "", make).model("a", "", make).install(),
                  std::invalid_argument);
  CHECK_THROWS_AS(
      extensions()
          .model<net>("a", "", {setting::whole("kind", &net::width, 1, 2, "")}, make_net)
          .install(),
      std::invalid_argument);
}

TEST_CASE("options that name a kind which the program has not are refused") {
  swarm_options options;
  options.own["model"] = {"gone", {}};
  CHECK_THROWS_WITH_AS(deploy::plug_ins_for(options), "the program has no kind 'gone'",
                       invalid_swarm);
}
