// Programs from a centre that does not play by the rules. A site must reject each at `install`.

#include <doctest/doctest.h>

#include "actors/program/part/install.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/slots.hpp"

using namespace starling;
using programs::element;
using programs::graph;
using programs::role;
using programs::value;
using programs::values;

namespace {

/// Computes what would leave from the column `age`.
using leak = std::function<value(graph&, const value& age)>;

programs::compiler binding_compiler() {
  return programs::compiler().bind(role::data, "patients", "csv_table");
}

std::string recorded_sum(const leak& computes) {
  return programs::module("leak",
                          [&](graph& g) {
                            g.output("result",
                                     g.sum("exit", computes(g, g.data("patients").column("age"))));
                          })
      .build();
}

std::string honest_program() {
  return *binding_compiler().compile(recorded_sum([](graph&, const value& x) { return total(x); }));
}

/// A part that no compiler has seen, under the passport of an honest program.
std::string forged_program(const leak& computes, const std::string& kind = "sum") {
  const programs::module part{"leak", [&](graph& g) {
                                const auto sent = computes(g, g.data("patients").column("age"));
                                g.record("starling", "Transmit", {sent},
                                         {{"exchange", programs::integer_attribute(0)},
                                          {"kind", programs::text_attribute(kind)},
                                          {"names", programs::texts_attribute({"exit"})},
                                          {"to", programs::text_attribute("centre")}},
                                         0);
                              }};
  const auto recorded = programs::read_program(part.build());
  auto file = programs::read_program(honest_program());
  for (auto& function : file.functions) {
    if (function.name != "sites") continue;
    function.nodes.erase(function.nodes.begin(), function.nodes.end() - 1);
    function.nodes.insert(function.nodes.begin(), recorded.nodes.begin(), recorded.nodes.end());
  }
  file.functions.insert(file.functions.end(), recorded.functions.begin(), recorded.functions.end());
  auto passport = programs::read_passport(file);
  passport.graph_hash = programs::graph_hash(file);
  programs::write_passport(file, passport);
  return optimizers::write_onnx(file);
}

auto installed(const std::string& file, const programs::site_policy& policy = {}) {
  const programs::roster peers{messages::node_id{0}, {{"north", messages::node_id{1}}}};
  const programs::install_settings settings{.table = *optimizers::column_table::from_columns(
                                                "north", {{"age", {31, 45, 52, 67, 70, 93}}}),
                                            .policy = policy};
  return programs::install(messages::node_id{1}, peers, file, {"sites"}, settings);
}

/// Even a site that has turned all its rules off rejects it, with the column, `step` and `end`.
void check_rejected(const std::string& file, const std::string& step, const std::string& end) {
  const auto part = installed(file, programs::site_policy::permissive());
  REQUIRE_FALSE(static_cast<bool>(part));
  const auto& message = part.error().message;
  CAPTURE(message);
  CHECK(part.error().kind == programs::install_fault::leak);
  const auto column = message.find("Its path:\n  Column \"age\"");
  const auto middle = message.find("\n  " + step, column);
  CHECK(middle != message.npos);
  CHECK(message.find("\n  " + end, middle) != message.npos);
}

struct leak_case {
  std::string what;
  std::string step;  ///< An operator on the path.
  leak computes;
};

value first_position(graph& g) {
  return g.scalar(0, element::int64);
}

/// These break a rule of the row axis, so the compiler cannot cut them.
const std::vector<leak_case> by_position{
    {"a row by index", "Gather", [](graph&, const value& x) { return pick(x, 0, 0); }},
    {"a slice of rows", "Slice", [](graph&, const value& x) { return total(slice(x, 0, 0, 1)); }},
    {"rows in a fixed shape", "Reshape", [](graph&, const value& x) { return reshape(x, {6}); }},
    {"a mask of fixed size", "Mul",
     [](graph& g, const value& x) {
       return total(x * g.constant({6}, {1, 0, 0, 0, 0, 0}));
     }},
    {"a product with the identity", "Cross",
     [](graph& g, const value& x) {
       return cross(x, g.constant({2, 2}, {1, 0, 0, 1}));
     }},
    {"a matrix product over rows", "MatMul",
     [](graph& g, const value& x) {
       return matmul(g.zeros({6, 6}), x);
     }},
    {"running sums", "CumSum", [](graph&, const value& x) { return total(cumsum(x, 0)); }},
    {"the position of the oldest", "ArgMax", [](graph&, const value& x) { return argmax(x, 0); }},
    {"the row axis moved", "Transpose",
     [](graph&, const value& x) { return total(transpose(unsqueeze(x, 1)), {0}); }},
    {"rows stored at positions", "ScatterElements",
     [](graph& g, const value& x) {
       return scatter_elements(g.zeros({120}), cast(x, element::int64), x, 0);
     }},
    {"rows split in halves", "Split",
     [](graph&, const value& x) { return total(split(x, 0, 2)[0]); }},
};

const std::vector<leak_case> by_value{
    {"all rows", "Identity",
     [](graph& g, const value& x) { return g.record("", "Identity", {x})[0]; }},
    {"a maximum", "ReduceMax", [](graph&, const value& x) { return max(x); }},
    {"a minimum", "ReduceMin", [](graph&, const value& x) { return min(x); }},
    {"a maximum added to a sum", "ReduceMax",
     [](graph&, const value& x) { return total(x) + max(x); }},
    {"a maximum spread over all rows", "ReduceSum",
     [](graph&, const value& x) { return total(x * 0 + max(x)); }},
    {"a maximum under a sum of one", "ReduceMax",
     [](graph&, const value& x) { return total(unsqueeze(max(x), 0)); }},
    {"a maximum as an index", "Gather",
     [](graph& g, const value& x) { return gather(range(g, 120), cast(max(x), element::int64)); }},
    {"a maximum as a condition", "Where",
     [](graph& g, const value& x) { return where(max(x) > 90, g.scalar(1), g.scalar(0)); }},
    {"a maximum carried by a loop", "ReduceMax",
     [](graph& g, const value& x) {
       const auto step = [&](const values& last, const value&) { return values{max(x), last[0]}; };
       return g.repeat(2, values{g.scalar(0), g.scalar(0)}, step)[1];
     }},
    {"a maximum from a branch", "ReduceMax",
     [](graph& g, const value& x) {
       return g.branch(
           equal(first_position(g), 0), [&] { return values{total(x)}; },
           [&] { return values{max(x)}; })[0];
     }},
    {"a maximum in a nested module", "ReduceMax",
     [](graph& g, const value& x) {
       return g.call({"mean", [](graph&, const values& in) { return values{max(in[0])}; }}, {x})[0];
     }},
    {"a maximum through a queue", "Queue",
     [](graph& g, const value& x) { return programs::control::queue(max(x), g.scalar(0), 1); }},
    {"risk sums", "RiskSums", [](graph&, const value& x) { return risk_sums(x, x); }},
    {"revealed rows in a sum", "Reveal", [](graph& g, const value& x) { return g.reveal(x); }},
};

}  // namespace

TEST_CASE("a site installs a part that sends a sum, compiled or made by hand") {
  CHECK(static_cast<bool>(installed(honest_program())));
  CHECK(static_cast<bool>(
      installed(forged_program([](graph&, const value& x) { return total(x); }))));
}

TEST_CASE("a site rejects a leak under a forged passport, with the path from column to exit") {
  for (const auto* cases : {&by_position, &by_value}) {
    for (const auto& each : *cases) {
      CAPTURE(each.what);
      check_rejected(forged_program(each.computes), each.step, "Transmit \"exit\"");
      const auto compiled = binding_compiler().compile(recorded_sum(each.computes));
      REQUIRE_FALSE(static_cast<bool>(compiled));
      CHECK(compiled.error().kind() == programs::fault::leak);
    }
  }
}

TEST_CASE("a site rejects a leak from a compiler without the passes that check it") {
  auto careless = binding_compiler();
  careless.remove_pass("grades").remove_pass("disclosure");
  for (const auto& each : by_value) {
    CAPTURE(each.what);
    const auto compiled = careless.compile(recorded_sum(each.computes));
    REQUIRE_MESSAGE(static_cast<bool>(compiled), std::string(compiled.error().what()));
    check_rejected(*compiled, each.step, "Transmit \"exit\"");
  }
}

TEST_CASE("a site rejects a program that its data would steer") {
  check_rejected(forged_program([](graph& g, const value& x) {
                   return g.branch(
                       total(x) > 300, [&] { return values{g.scalar(1)}; },
                       [&] { return values{g.scalar(0)}; })[0];
                 }),
                 "Greater", "If");
  check_rejected(forged_program([](graph& g, const value& x) {
                   return g.repeat(120, g.scalar(0),
                                   [&](const value& n) { return until(n >= max(x), n + 1); });
                 }),
                 "ReduceMax", "Loop");
}

TEST_CASE("rows leave only by a send straight after reveal, at a site that allows it") {
  const auto revealed =
      forged_program([](graph& g, const value& x) { return g.reveal(x); }, "send");
  CHECK(installed(revealed).error().kind == programs::install_fault::policy);
  CHECK(static_cast<bool>(installed(revealed, {.reveal = true})));
  check_rejected(forged_program([](graph& g, const value& x) { return x + g.reveal(x); }, "send"),
                 "Add", "Transmit");
}

TEST_CASE("rows do not leave through the state of a component") {
  check_rejected(forged_program([](graph& g, const value& x) {
                   const programs::aggregator_slot kept(g, "kept", "sites");
                   kept.contribute(max(x), g.scalar(1));
                   return kept.combine({element::float64, {}});
                 }),
                 "ReduceMax", "Transmit");
  check_rejected(forged_program([](graph& g, const value& x) {
                   programs::protocol_slot(g, "news", "sites").publish("ages", total(x));
                   return g.scalar(0);
                 }),
                 "ReduceSum", "Publish");
}
