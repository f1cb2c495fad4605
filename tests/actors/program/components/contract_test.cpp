#include "actors/program/components/contract.hpp"

#include <chrono>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/components/registry.hpp"
#include "actors/program/roles/roles.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "tests/support/program_parts.hpp"

namespace optimizers = starling::optimizers;
using namespace starling::programs;
using namespace starling::programs::testing;
using namespace std::chrono_literals;

namespace {

using numbers = std::vector<double>;

/// The largest value of each coordinate.
class largest : public aggregator_component {
 public:
  static constexpr const char* type_name = "largest";

  void contribute(const tensor& contribution, double /*samples*/) override {
    if (!best_.empty() && contribution.shape != shape_) throw std::runtime_error("wrong shape");
    const auto given = values_of(contribution);
    if (best_.empty()) best_ = given;
    for (std::size_t i = 0; i < best_.size(); ++i) best_[i] = std::max(best_[i], given[i]);
    shape_ = contribution.shape;
  }
  tensor combine() override {
    if (best_.empty()) throw std::runtime_error("there is no contribution");
    return make_tensor(element::float32, shape_, std::exchange(best_, {}));
  }
  bool exchange(optimizers::state& saved) override {
    exchange_values(saved, shape_, best_);
    return true;
  }

 private:
  sizes shape_;
  std::vector<double> best_;
};

/// Saves nothing, and its gradient has the wrong sign.
class faulty_line final : public model_component {
 public:
  static constexpr const char* type_name = "faulty_line";

  [[nodiscard]] std::size_t features() const override { return 1; }
  [[nodiscard]] std::span<const float> parameters() const override { return {&slope_, 1}; }
  void load(std::span<const float> replacement) override { slope_ = replacement[0]; }
  std::vector<float> forward(const optimizers::batch& examples) override {
    return {examples.inputs.begin(), examples.inputs.end()};
  }
  double backward(const optimizers::batch& /*examples*/, std::span<float> gradient) override {
    gradient[0] = -1;
    return slope_;
  }
  optimizers::evaluation loss(const optimizers::batch& /*examples*/) override {
    return {.loss = slope_};
  }
  bool exchange(optimizers::state& /*saved*/) override { return true; }

 private:
  float slope_ = 1;
};

value floats(graph& g, const sizes& shape, const numbers& given) {
  return g.constant(make_tensor(element::float32, shape, given));
}

}  // namespace

TEST_CASE("every component of the library keeps the contract of its role") {
  const auto table = *logistic_sites(1)[0].settings.table;
  const optimizers::dataset examples{"four", 1, 2, {1, 2, 3, 4}, {0, 1, 0, 1}, {}, {}};
  const attribute_map topic{{"topic", text_attribute("news")}};
  std::map<std::string, contract_options> options{
      {"csv_table", {.table = &table, .columns = {"x", "y"}}},
      {"dataset", {.examples = &examples, .columns = {"x0", "target"}}},
      {"mlp", {.settings = {{"layers", "3,5,2"}, {"activation", "tanh"}}}},
      {"compression", {.settings = {{"chain", "int8"}}}},
      {"membership", {.calls = {{"Announce"}, {"Alive", {}, {{element::boolean, {sites_axis}}}}}}},
      {"topics",
       {.calls = {{"Publish", {make_floats({1})}, {trigger_type()}, topic},
                  {"Next", {}, {{element::float32, {1}}}, topic}}}}};
  std::vector<component_type> all;
  add_data_components(all);
  add_learning_components(all);
  add_index_components(all);
  add_network_components(all);
  std::set<role> roles;
  for (const auto& type : all) {
    for (const auto& violation : check_contract(type, options[type.name])) {
      CHECK_MESSAGE(violation.ends_with("programs have neither"), type.name, ": ", violation);
    }
    roles.insert(type.kind);
  }
  CHECK(roles.size() == 8);
}

TEST_CASE("the contract finds a wrong gradient and state that is not saved") {
  CHECK(check_contract(component_type_of<faulty_line>()) ==
        std::vector<std::string>{"a restored instance must continue as the saved one does",
                                 "the gradient must be the derivative of the loss"});
}

TEST_CASE("a user's aggregator passes its contract, registers and combines") {
  for (const auto& violation : check_contract(component_type_of<largest>())) FAIL(violation);
  const registrar<largest> registered;
  const module most_rows{"most_rows", [](graph& g) {
                           const auto rows = total(g.data("table").ones());
                           g.output("rows",
                                    g.combine("rows", "rule", cast(rows, element::float32), rows));
                         }};
  const auto file =
      compiler().bind_data<csv_table>("table").bind_aggregator<largest>("rule").compile(
          most_rows.build());
  CHECK(output_of(must_run(*file, logistic_sites(3)), "rows") == numbers{42});
  auto taken = component_type_of<largest>();
  taken.name = "mlp";
  CHECK_THROWS_AS(register_component(taken), std::invalid_argument);
  CHECK_THROWS_AS(register_operator({"starling", "Cross"}), std::invalid_argument);
}

TEST_CASE("the setup graph runs first, and two slots of one type keep separate state") {
  const module nearest{"nearest",
                       [](graph& g) {
                         const auto query = floats(g, {2}, {1, 0.1});
                         g.output("keys", index_slot(g, "memory").search(query, 3).first);
                         g.output("none", index_slot(g, "other").search(query, 1).first);
                       },
                       [](graph& g) {
                         const auto keys = control::after(g.integers({7, 8}), 5s);
                         index_slot(g, "memory").add(keys, floats(g, {2, 2}, {0, 1, 1, 0}));
                       }};
  const auto result = must_run(compiled(nearest, {{role::index, "memory", "exact_index"},
                                                  {role::index, "other", "exact_index"}}),
                               {});
  CHECK(output_of(result, "keys") == numbers{8, 7, -1});
  CHECK(output_of(result, "none") == numbers{-1});
}

TEST_CASE("programs call a backend, a codec, an aggregator and a peer selector") {
  const auto file = compiled(
      [](graph& g) {
        const auto x = floats(g, {4}, {1, -2, 0.5, 4});
        const auto negated = backend_slot(g, "backend").compute("", "Neg", {x}, {x.type()})[0];
        configure(g, "codec", "chain", "fp16");
        const auto bytes = g.broadcast(codec_slot(g, "codec", centre).encode(negated, 200));
        g.output("decoded", codec_slot(g, "codec", all_sites).decode(bytes, 4));
        const aggregator_slot mean(g, "mean");
        mean.contribute(x, g.scalar(3));
        mean.contribute(negated, g.scalar(1));
        g.output("mean", mean.combine(x.type()));
        configure(g, "peers", "kind", "ring");
        g.output("view", peers_slot(g, "peers", all_sites).view());
        g.output("sample", peers_slot(g, "peers").sample(5));
      },
      {{role::backend, "backend", "evaluator"},
       {role::codec, "codec", "compression"},
       {role::aggregator, "mean", "mean"},
       {role::peers, "peers", "topology"}});
  const auto result = must_run(file, logistic_sites(4));
  CHECK(values_of(result.sites[0].outputs.at("decoded")) == numbers{-1, 2, -0.5, -4});
  CHECK(values_of(result.sites[0].outputs.at("view")) == numbers{0, 1, 0, 1});
  CHECK(output_of(result, "mean").at(3) == doctest::Approx((3 * 4 - 4) / 4.0));
  CHECK(std::ranges::is_permutation(output_of(result, "sample"), numbers{-1, 0, 1, 2, 3}));
}

TEST_CASE("a result of another type than the program declares stops the run") {
  const auto file = compiled(
      [](graph& g) {
        configure(g, "model", "layers", "1,1");
        g.output("w", model_slot(g, "model", 3, centre).parameters());
      },
      {{role::model, "model", "mlp"}});
  CHECK(must_fail(file, {}).message.ends_with("float32[2] where the program declares float32[3]"));
}

TEST_CASE("a data slot drops incomplete rows, and its batches cover each epoch") {
  const auto file = compiled([](graph& g) {
    const auto table = g.data("table");
    const auto batch = [&] { return next_batch(table, {{"x"}, "y"}, 2).first; };
    data_loaded(table);
    g.output("first", batch());
    g.output("second", batch());
    reset_batches(table);
    g.output("again", batch());
  });
  const auto site =
      must_run(file, {site_with("north", {{"x", {1, 2, 3, 4, 5}}, {"y", {0, 0, NAN, 0, 0}}})})
          .sites[0];
  auto epoch = values_of(site.outputs.at("first"));
  CHECK(epoch == values_of(site.outputs.at("again")));
  for (const double x : values_of(site.outputs.at("second"))) epoch.push_back(x);
  CHECK(std::ranges::is_permutation(epoch, numbers{1, 2, 4, 5}));
  CHECK(site.tables.at("table").dropped == 1);
}

TEST_CASE("a topic delivers a value later, and its messages count towards the budget") {
  const auto file = compiled(
      [](graph& g) {
        const auto late = control::after(g.constant({2}, {4, 5}), 3s);
        protocol_slot(g, "news", centre).publish("a", late);
        const protocol_slot at_sites(g, "news", all_sites);
        at_sites.publish("b", g.constant({2}, {6, 7}));
        g.output("a", at_sites.next("a", late.type()));
        g.output("b", protocol_slot(g, "news", centre).next("b", late.type()));
      },
      {{role::protocol, "news", "topics"}});
  const auto result = must_run(file, logistic_sites(1, {.components = {"topics"}}));
  CHECK(values_of(result.sites[0].outputs.at("a")) == numbers{4, 5});
  CHECK(output_of(result, "b") == numbers{6, 7});
  CHECK(must_fail(file, logistic_sites(1, {.budget = 1, .components = {"topics"}})).stopped ==
        part_failure::reason::policy);
}

TEST_CASE("membership expires a silent site, and takes it back when it returns") {
  const auto file = compiled(
      [](graph& g) {
        const protocol_slot at_sites(g, "members", all_sites);
        control::after(at_sites.announce(), 60s);
        for (const auto time : {2s, 15s, 25s}) {
          const auto due = control::after(control::start(g), time);
          g.output(std::to_string(time.count()), protocol_slot(g, "members", centre).alive(due));
        }
      },
      {{role::protocol, "members", "membership"}});
  const auto sites = logistic_sites(2, {.components = {"membership"}});
  stepped_run run(file, sites);
  for (int second = 0; second <= 25; ++second, run.now += 1s) {
    if (second > 5 && second < 20) {
      std::erase_if(run.in_flight, [](const auto& message) { return message.from.value == 1; });
    }
    run.step();
  }
  const auto& alive = run.parts.back().outputs();
  CHECK(values_of(alive.at("2")) == numbers{1, 1});
  CHECK(values_of(alive.at("15")) == numbers{1, 0});
  CHECK(values_of(alive.at("25")) == numbers{1, 1});
}
