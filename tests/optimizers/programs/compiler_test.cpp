#include "optimizers/programs/compiler/compiler.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/graph/signature.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "tests/support/places.hpp"

using namespace starling;
using programs::element;
using programs::fault;
using programs::graph;
using programs::role;
using programs::value;
using programs::values;

namespace {

const programs::module logistic{
    "logistic", [](programs::graph& g) {
      const auto table = g.data("patients");
      const auto x = table.design({"age", "nodes"}), y = table.column("died");
      g.output("beta", g.repeat(25, g.zeros({3}), [&](const programs::value& beta) {
        const auto p = sigmoid(matmul(x, g.broadcast(beta)));
        const auto gradient = g.sum("gradient", cross(x, y - p));
        const auto hessian = g.sum("hessian", cross(x, x * (p * (1 - p))));
        const auto step = solve(hessian, gradient);
        return until(max(abs(step)) < 1e-9, beta + step);
      }));
    }};

programs::compiler with_table() {
  return programs::compiler().bind(role::data, "patients", "csv_table");
}

programs::program_file compiled_file(const programs::module& program,
                                     const programs::compiler& with = with_table()) {
  const auto compiled = with.compile(program.build());
  REQUIRE_MESSAGE(static_cast<bool>(compiled), std::string(compiled.error().what()));
  return programs::read_program(*compiled);
}

programs::disclosure disclosure_of(const programs::module::main_body& body) {
  return programs::derive_parts(compiled_file({"test", body}), {"sites"}).front().leaves;
}

void check_error(const programs::compiler& with, const std::string& recorded, fault kind,
                 const std::vector<std::string>& phrases) {
  const auto compiled = with.compile(recorded);
  REQUIRE_FALSE(static_cast<bool>(compiled));
  const std::string message = compiled.error().what();
  CAPTURE(message);
  CHECK(compiled.error().kind() == kind);
  for (const auto& phrase : phrases) CHECK_MESSAGE(message.find(phrase) != message.npos, phrase);
}

void check_error(const programs::module::main_body& body, fault kind, const std::string& phrase) {
  check_error(with_table(), programs::module("test", body).build(), kind,
              {phrase, "compiler_test.cpp:"});
}

value ages(graph& g) {
  return g.data("patients").column("age");
}

constexpr const char* logistic_disclosure =
    "reads   age, died, nodes\n"
    "sends   gradient 3, hessian 3×3: sums over rows, to the centre\n"
    "in all  at most 25 rounds and 300 numbers; nothing per row\n";

}  // namespace

TEST_CASE("a module builds and compiles to the same bytes every time") {
  CHECK(logistic.build() == logistic.build());
  CHECK(*with_table().compile(logistic.build()) == *with_table().compile(logistic.build()));
}

TEST_CASE("the logistic model is cut in two parts, and its passport says what leaves") {
  const auto file = compiled_file(logistic);
  CHECK(programs::places_of(file) == std::vector<std::string>{"centre", "sites"});
  const auto leaves = programs::derive_parts(file, {"sites"}).front().leaves;
  CHECK(to_text(leaves) == logistic_disclosure);
  CHECK(leaves.parameters == 3);

  const auto passport = programs::read_passport(file);
  CHECK(passport.graph_hash == programs::graph_hash(file));
  CHECK(passport.passes == std::vector<std::string>{"inline", "validate", "types", "places",
                                                    "grades", "slots", "cut", "deadlines",
                                                    "disclosure"});
  CHECK(passport.bindings == std::vector<programs::binding>{{role::data, "patients", "csv_table"}});
  CHECK(passport.disclosure.ends_with(logistic_disclosure));
}

TEST_CASE("a program file of format version 1 opens") {
  std::ifstream sample(support::source_folder() / "tests/optimizers/programs/samples/version1.onnx",
                       std::ios::binary);
  const auto file = programs::read_program(std::string(std::istreambuf_iterator(sample), {}));
  CHECK(programs::read_passport(file).graph_hash == programs::graph_hash(file));
  CHECK(to_text(programs::derive_parts(file, {"sites"}).front().leaves) == logistic_disclosure);
}

TEST_CASE("independent sums share a round, also across nested modules") {
  const programs::module mean{"mean", [](programs::graph& g, const programs::values& in) {
                                const auto count = g.sum("count", total(in[0] * 0 + 1));
                                return programs::values{g.sum("total", total(in[0])) / count};
                              }};
  const auto independent = disclosure_of([&](graph& g) {
    g.output("age", g.call(mean, {ages(g)})[0]);
    g.output("nodes", g.call(mean, {g.data("patients").column("nodes")})[0]);
  });
  CHECK(independent.rounds == 1);
  CHECK(independent.numbers({}) == 4);

  const auto dependent = disclosure_of([&](graph& g) {
    const auto centred = ages(g) - g.broadcast(g.call(mean, {ages(g)})[0]);
    g.output("variance", g.call(mean, {centred * centred})[0]);
  });
  CHECK(dependent.rounds == 2);
}

TEST_CASE("the disclosure multiplies the bounds of nested loops") {
  const auto leaves = disclosure_of([](graph& g) {
    const auto age = ages(g);
    const auto inner = [&](const value& x) { return g.sum("s", total(age * g.broadcast(x))); };
    g.output("x", g.repeat(4, g.scalar(1), [&](const value& x) { return g.repeat(3, x, inner); }));
  });
  CHECK(leaves.rounds == 12);
  CHECK(leaves.numbers({}) == 12);
}

TEST_CASE("the disclosure puts revealed rows first, and counts them per row") {
  const auto file = compiled_file({"test", [](graph& g) {
                                     const auto age = g.data("patients", "north").column("age");
                                     g.output("n", g.send("n", total(age), "centre"));
                                     g.output("all", g.send("ages", g.reveal(age), "centre"));
                                   }});
  const auto leaves = programs::derive_parts(file, {"north"}).front().leaves;
  CHECK(to_text(leaves).starts_with("reveals ages rows: VALUES OF SINGLE ROWS, from age"));
  CHECK(leaves.numbers({.rows = 40}) == 41);
}

TEST_CASE("errors in types and places name the node and its source line") {
  check_error([](graph& g) { ages(g) + cast(ages(g), element::float32); }, fault::type,
              "the element types differ");
  check_error([](graph& g) { g.zeros({2}) + g.zeros({3}); }, fault::type, "float64[3]");
  check_error([](graph& g) { g.sum("s", cast(total(ages(g)), element::float32)); }, fault::type,
              "float64 or int64");
  check_error([](graph& g) { cast(g.zeros({2}), element::uint8); }, fault::type, "only a codec");
  check_error([](graph& g) { g.repeat(2, g.zeros({2}), [](const value& x) { return total(x); }); },
              fault::type, "starts as float64[2] and becomes float64[]");
  check_error([](graph& g) { g.repeat(0, g.scalar(1), [](const value& x) { return x; }); },
              fault::type, "its bound");
  check_error([](graph& g) { ages(g) - g.sum("s", total(ages(g))); }, fault::place,
              "move it with broadcast");
  check_error([](graph& g) { g.broadcast(total(ages(g))); }, fault::place, "is at the sites");
  check_error([](graph& g) { g.record("", "Einsum", {ages(g)}); }, fault::unknown_operator,
              "Einsum");
  check_error([](graph& g) { g.sum("oldest", max(ages(g))); }, fault::leak, "Column \"age\"");
}

TEST_CASE("a value cannot be used outside its loop") {
  const programs::module escaping{"escaping", [](graph& g) {
                                    value inner;
                                    g.repeat(2, g.scalar(1),
                                             [&](const value& x) { return inner = x + 1; });
                                    g.output("x", inner);
                                  }};
  CHECK_THROWS_AS(static_cast<void>(escaping.build()), programs::program_error);
}

TEST_CASE("an unbound, doubly bound or wrong-role slot is named with its role") {
  const auto recorded = logistic.build();
  const std::vector<std::string> names{"the data slot \"patients\"", "compiler_test.cpp:"};
  check_error({}, recorded, fault::unbound_slot, names);
  check_error(with_table().bind(role::data, "patients", "dataset"), recorded,
              fault::doubly_bound_slot, names);
  check_error(programs::compiler().bind(role::model, "patients", "model"), recorded,
              fault::wrong_role, names);
  check_error(with_table().bind(role::codec, "spare", "chain"), recorded, fault::unbound_slot,
              {"the codec slot \"spare\" is bound, and never used"});
}

TEST_CASE("a user inserts and removes passes") {
  const programs::pass no_solve{
      "no_solve", [](programs::compilation& unit) {
        programs::for_each_node(unit.file.nodes, [](const programs::node& each) {
          if (each.operation == "Solve")
            throw programs::program_error(programs::fault::malformed,
                                          programs::describe(each) + " is not allowed here");
        });
      }};
  auto strict = programs::compiler().bind(programs::role::data, "patients", "csv_table");
  strict.insert_pass(2, no_solve).remove_pass("deadlines");
  check_error(strict, logistic.build(), fault::malformed, {"Solve", "compiler_test.cpp:"});

  strict.remove_pass("no_solve");
  CHECK(programs::read_passport(compiled_file(logistic, strict)).passes.size() == 8);
  CHECK_THROWS_AS(strict.remove_pass("no_solve"), std::invalid_argument);
  CHECK_THROWS_AS(strict.insert_pass(9, no_solve), std::invalid_argument);
  check_error(strict.remove_pass("types"), logistic.build(), fault::malformed,
              {"needs the passes types and places"});
}

TEST_CASE("a pass runs by itself") {
  programs::compilation unit{programs::read_program(logistic.build())};
  for (const auto& pass : programs::standard_passes()) {
    pass.run(unit);
    if (pass.name == "places") break;
  }
  const auto& beta = unit.file.nodes.back().inputs.front();
  CHECK(to_string(unit.types->at(beta)) == "float64[3]");
  CHECK(unit.places->at(beta) == "centre");
}

TEST_CASE("the compiler rejects other files, and bounds what inlining may make") {
  check_error({}, "age,died\n", fault::malformed, {"cannot be read as ONNX"});
  check_error({}, *with_table().compile(logistic.build()), fault::malformed, {"compiled already"});

  const auto with_calls = [](int depth, int width) {
    programs::program_file file{.version = programs::standard_version};
    const auto call = [](int level, int result) {
      return programs::node{
          "f" + std::to_string(level), {}, {std::to_string(result)}, {}, programs::module_domain};
    };
    for (int level = 0; level < depth; ++level) {
      file.functions.push_back({call(level, 0).operation, programs::module_domain, {}, {"0"}});
      for (int i = 0; i < width; ++i) file.functions.back().nodes.push_back(call(level + 1, i));
    }
    file.functions.back().nodes = {
        {"Constant", {}, {"0"}, {{"value", programs::tensor_attribute({.numbers = {1}})}}}};
    file.nodes = {call(0, 0)};
    return optimizers::write_onnx(file);
  };
  check_error({}, with_calls(12, 10), fault::malformed, {"at most 20000 nodes"});
  check_error({}, with_calls(40, 1), fault::malformed, {"nested 16 deep"});
}

TEST_CASE("types are written and read as text") {
  for (const char* text :
       {"float64[rows,3]", "bool[]", "int64[sites,0]", "uint8[40]", "float32[1]"})
    CHECK(to_string(programs::parse_tensor_type(text).value()) == text);
  for (const char* text : {"", "float64", "float64[", "float16[1]", "int64[-1]", "int64[1,]",
                           "int64[99999999999999999999]"})
    CHECK_MESSAGE(!programs::parse_tensor_type(text), std::string(text));
}
