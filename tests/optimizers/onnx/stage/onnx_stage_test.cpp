#include "optimizers/onnx/stage/onnx_stage.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/double_product.hpp"
#include "tests/optimizers/onnx/operators/standard_tests.hpp"

using namespace starling::optimizers;

namespace {

using reals = std::vector<double>;
using tensors = std::map<std::string, onnx_tensor>;
constexpr double no_number = std::numeric_limits<double>::quiet_NaN();

onnx_tensor doubles(onnx_shape shape, reals values) {
  return {.shape = std::move(shape), .doubles = std::move(values), .exact = onnx_element::float64};
}

onnx_tensor integers(onnx_shape shape, std::vector<std::int64_t> values) {
  return {std::move(shape), {}, std::move(values), true};
}

/// Irregular numbers between -1 and 1.
onnx_tensor waves(const onnx_shape& shape, double step) {
  reals values(numbers_in(shape));
  for (std::size_t i = 0; i < values.size(); ++i) {
    values[i] = std::sin(step * static_cast<double>((i + 1) * (i + 1)));
  }
  return doubles(shape, std::move(values));
}

onnx_node ours(const std::string& operation, std::vector<std::string> inputs,
               std::vector<std::string> outputs, const char* key = "", std::int64_t value = 0) {
  return {operation, std::move(inputs), std::move(outputs), {{key, {.whole = value}}}, "starling"};
}

stage_result run(std::vector<onnx_node> nodes, const stage_options& options, const tensors& given) {
  std::map<std::string, const onnx_tensor*> inputs;
  for (const auto& [name, value] : given) inputs.emplace(name, &value);
  return onnx_stage(std::move(nodes), options).run(inputs);
}

/// The first result of one node on inputs a and b.
onnx_tensor result_of(const onnx_node& node, const onnx_tensor& a, const onnx_tensor& b = {{0}}) {
  return run({node}, {.outputs = {node.outputs[0]}}, {{"a", a}, {"b", b}}).values.begin()->second;
}

/// Sums of at most 2,000 terms below 1 differ by rounding alone.
bool near(const reals& a, const reals& b, double tolerance = 1e-10) {
  return std::ranges::equal(a, b, [tolerance](double x, double y) {
    return x == y || std::abs(x - y) <= tolerance || (std::isnan(x) && std::isnan(y));
  });
}

/// A Newton step of a logistic model, a second pass that needs its sums, and a maximum.
std::vector<onnx_node> logistic_nodes() {
  return {{"MatMul", {"x", "beta"}, {"eta"}},      {"Sigmoid", {"eta"}, {"p"}},
          {"Mul", {"x", "p"}, {"weighted"}},       ours("Cross", {"x", "weighted"}, {"hessian"}),
          ours("Cross", {"x", "p"}, {"gradient"}), {"ReduceSum", {"p"}, {"total"}},
          {"Div", {"p", "total"}, {"share"}},      {"ReduceSum", {"share"}, {"one"}},
          {"ReduceMax", {"eta"}, {"largest"}},     {"Sub", {"eta", "largest"}, {"shifted"}}};
}

}  // namespace

TEST_CASE("every operator of programs passes the standard's tests in its declared element types") {
  const std::filesystem::path all = "/usr/share/libonnx-testdata/data/node";
  if (!std::filesystem::exists(all)) {
    MESSAGE("skipped: libonnx-testdata is not installed");
    return;
  }
  std::istringstream names(
      "Abs Add And ArgMax ArgMin Cast Concat ConstantOfShape CumSum Div Equal Exp Floor Gather "
      "GatherElements Greater GreaterOrEqual Identity IsNaN Less LessOrEqual Log MatMul Max Min "
      "Mul Neg Not Or Pow Range ReduceMax ReduceMin ReduceSum Relu Reshape ScatterElements "
      "Sigmoid Slice Split Sqrt Squeeze Sub Tanh Transpose Unsqueeze Where ");
  const std::set<std::string> operations(std::istream_iterator<std::string>(names), {});
  auto untested = operations;
  for (const auto& one : std::filesystem::directory_iterator(all)) {
    CAPTURE(one.path().filename().string());
    const auto stored = [&](const char* kind, std::size_t i) {
      const auto file = one.path() / "test_data_set_0" / (kind + std::to_string(i) + ".pb");
      return read_onnx_tensor(bytes_of(file), true);
    };
    onnx_file file;
    tensors inputs;
    try {
      file = read_onnx_exact(bytes_of(one.path() / "model.onnx"));
      if (file.nodes.size() != 1 || !operations.contains(file.nodes[0].operation)) continue;
      for (const auto& input : file.inputs)
        inputs.emplace(input.name, stored("input_", inputs.size()));
    } catch (const std::runtime_error&) {
      continue;  // element types that programs do not have
    }
    if (one.path().filename().string().starts_with("test_pow_types")) continue;  // mixed types
    if (one.path().filename().string().starts_with("test_scatter_elements_with_reduction_m")) {
      // Newer releases of the standard's tests have min and max, which programs do not.
      CHECK_THROWS_WITH(run(file.nodes, {.outputs = file.outputs}, inputs),
                        doctest::Contains("the reduction must be none or add"));
      continue;
    }
    const auto result = run(file.nodes, {.outputs = file.outputs}, inputs);
    for (std::size_t i = 0; i < file.outputs.size(); ++i) {
      const auto& found = result.values.at(file.outputs[i]);
      const auto expected = stored("output_", i);
      CHECK(found.element() == expected.element());
      CHECK(alike(found, expected));
      CHECK(near(found.doubles, expected.doubles, 1e-6));  // some were computed in float32
    }
    untested.erase(file.nodes[0].operation);
  }
  CHECK(untested.empty());
}

TEST_CASE("the float64 product equals three plain loops for every remainder of its tiles") {
  for (const std::size_t rows : {1U, 4U, 11U}) {
    for (std::size_t columns = 1; columns <= 26; ++columns) {
      const reals a = waves({11, 5}, 0.3).doubles, b = waves({5, 26}, 0.7).doubles;
      reals expected(rows * columns), found(rows * columns, no_number);
      for (std::size_t i = 0; i < expected.size(); ++i) {
        for (std::size_t k = 0; k < 5; ++k) {
          expected[i] += a[k * rows + i / columns] * b[k * columns + i % columns];
        }
      }
      multiply_doubles({a.data(), rows, 5, 1, rows}, b.data(), columns, found.data());
      CHECK(near(found, expected));
    }
  }
  const auto a = doubles({2, 5}, {1, 2, 3, 4, 5, 6, 7, 8, 9, 10}),
             b = doubles({5}, {1, 0, 2, 1, -1});
  CHECK(result_of({"MatMul", {"a", "b"}, {"y"}}, a, b).doubles == reals{6, 21});
}

TEST_CASE("blocks of rows give what whole values give, and the same bits on every run") {
  const std::vector<std::string> outputs{"hessian", "gradient", "one", "shifted", "p", "x"};
  const stage_options in_blocks{{"x", "eta", "p", "weighted", "share", "shifted"}, outputs, 5};
  for (const std::int64_t rows : {0, 1, 512, 513, 1300}) {
    CAPTURE(rows);
    const tensors inputs{{"x", waves({rows, 6}, 0.37)}, {"beta", waves({6, 1}, 1.1)}};
    const auto whole = run(logistic_nodes(), {.outputs = outputs}, inputs).values;
    const auto blocked = run(logistic_nodes(), in_blocks, inputs).values;
    const auto again = run(logistic_nodes(), in_blocks, inputs).values;
    for (const auto& name : outputs) {
      CHECK(blocked.at(name).shape == whole.at(name).shape);
      CHECK(near(blocked.at(name).doubles, whole.at(name).doubles));
      CHECK(blocked.at(name).doubles == again.at(name).doubles);
    }
    CHECK(near(blocked.at("one").doubles, {rows > 0 ? 1.0 : 0.0}));
  }
}

TEST_CASE("two tables of different lengths share a stage, but not a node") {
  const tensors inputs{{"a", doubles({3}, {1, 2, 3})}, {"b", doubles({1}, {5})}};
  const auto apart = run({{"ReduceSum", {"a"}, {"s"}}, {"ReduceSum", {"b"}, {"t"}}},
                         {{"a", "b"}, {"s", "t"}}, inputs);
  CHECK(apart.values.at("s").doubles == reals{6});
  CHECK(apart.values.at("t").doubles == reals{5});
  CHECK_THROWS_WITH(run({{"Add", {"a", "b"}, {"c"}}}, {{"a", "b", "c"}, {"c"}}, inputs),
                    doctest::Contains("does not have the rows"));
}

TEST_CASE("Cross and SumBy follow their definitions") {
  const auto x = doubles({3, 2}, {1, 2, 3, 4, 5, 6}), v = doubles({3}, {1, 0, -1});
  const auto cross = ours("Cross", {"a", "b"}, {"y"});
  CHECK(result_of(cross, x, x).doubles == reals{35, 44, 44, 56});
  CHECK(result_of(cross, x, v).doubles == reals{-4, -4});
  CHECK(result_of(cross, v, x).shape == onnx_shape{2});
  CHECK(result_of(cross, v, v).shape.empty());
  CHECK(result_of(cross, doubles({1, 3}, {1, 2, 3}), doubles({1, 2}, {1, 10})).doubles ==
        reals{1, 10, 2, 20, 3, 30});
  CHECK(result_of(cross, {{2}, {1, 2}}, {{2}, {3, 4}}).numbers == std::vector<float>{11});
  const auto by = ours("SumBy", {"a", "b"}, {"y"}, "groups", 2);
  CHECK(result_of(by, x, integers({3}, {1, -1, 1})).doubles == reals{0, 0, 6, 8});
  CHECK(result_of(by, v, integers({3, 2}, {0, 1, 0, 0, 1, 2})).doubles == reals{1, 0});
  CHECK_THROWS_AS(result_of(cross, x, doubles({2}, {1, 2})), std::runtime_error);
  CHECK_THROWS_AS(result_of(by, x, v), std::runtime_error);
}

TEST_CASE("a cell counts the rows with a non-zero term, across blocks and each row once") {
  constexpr std::int64_t rows = 1100;
  tensors in{{"x", doubles({rows, 3}, reals(3 * rows))}, {"axes", integers({1}, {0})}};
  in["group"] = integers({rows, 3}, std::vector<std::int64_t>(3 * rows));
  for (const std::size_t row : {0U, 63U, 64U, 700U, 1099U}) in["x"].doubles[3 * row] = 2;
  for (const std::size_t row : {0U, 700U, 1000U}) in["x"].doubles[3 * row + 1] = 1;
  const std::vector nodes{
      ours("Cross", {"x", "x"}, {"cross"}), ours("SumBy", {"x", "group"}, {"by"}, "groups", 4),
      onnx_node{"ReduceSum", {"x", "axes"}, {"columns"}}, onnx_node{"ReduceSum", {"x"}, {"all"}}};
  const auto small = [&](std::size_t limit) {
    return run(nodes, {{"x", "group"}, {"cross", "by", "columns", "all"}, limit}, in).small_cells;
  };
  using cells = std::map<std::string, std::size_t>;
  CHECK(small(7) == cells{{"cross", 2}, {"by", 3}, {"columns", 3}, {"all", 6}});
  CHECK(small(3) == cells{{"cross", 2}});
  CHECK(small(2).empty());
  CHECK(small(0).empty());
  in["x"].doubles[3 * 5 + 1] = no_number;  // times the empty third column, it is not 0
  CHECK(small(2) == cells{{"cross", 1}});
}

TEST_CASE("Cross(x, x * w) is fused without a change in its sums or its cells") {
  constexpr std::int64_t rows = 600;
  for (const std::int64_t width : {1, 3, 4, 9, 16, 21}) {
    for (const auto weights_width : {std::int64_t{1}, width}) {
      tensors in{{"x", waves({rows, width}, 0.3)}, {"w", waves({rows, weights_width}, 0.7)}};
      const std::vector nodes{
          onnx_node{"Mul", {"w", "x"}, {"xw"}}, onnx_node{"Identity", {"x"}, {"copy"}},
          ours("Cross", {"x", "xw"}, {"fused"}), ours("Cross", {"copy", "xw"}, {"plain"})};
      const stage_options options{{"x", "w", "xw", "copy"}, {"fused", "plain"}, 5};
      const auto dense = run(nodes, options, in);
      CHECK(near(dense.values.at("fused").doubles, dense.values.at("plain").doubles));
      CHECK(dense.small_cells.empty());
      std::fill(in["w"].doubles.begin(), in["w"].doubles.end() - 3 * weights_width, 0);
      CHECK(run(nodes, options, in).small_cells ==
            std::map<std::string, std::size_t>{{"fused", 3}, {"plain", 3}});
    }
  }
}

TEST_CASE("RiskSums adds over each kind of risk set, and skips a row without a time") {
  const auto x = doubles({5}, {1, 2, 4, 8, 16}), time = doubles({5}, {3, 1, 3, 5, no_number});
  const auto over = [&](std::int64_t kind) {
    return result_of(ours("RiskSums", {"a", "b"}, {"y"}, "over", kind), x, time).doubles;
  };
  CHECK(near(over(0), {13, 15, 13, 8, no_number}));
  CHECK(near(over(1), {5, 2, 5, 8, no_number}));
  CHECK(near(over(2), {0, 0, 1, 0, no_number}));
  CHECK(near(over(3), {7, 2, 7, 15, no_number}));
  CHECK_THROWS_AS(over(4), std::runtime_error);
}

TEST_CASE("Solve handles badly scaled columns, and gives NaN for a singular matrix") {
  const auto solve = ours("Solve", {"a", "b"}, {"y"});
  CHECK(near(
      result_of(solve, doubles({2, 2}, {1, 2, 0, 1}), doubles({2, 3}, {1, 0, 3, 0, 1, 1})).doubles,
      {1, -2, 1, 0, 1, 1}));
  CHECK(
      near(result_of(solve, doubles({2, 2}, {2e-20, 1, 1, 2e20}), doubles({2}, {1, 2e20})).doubles,
           {0, 1}));
  for (const auto& matrix : {reals{1, 2, 2, 4}, reals{0, 0, 0, 0}, reals{1, 0, 0, no_number}}) {
    CHECK(near(result_of(solve, doubles({2, 2}, matrix), doubles({2}, {1, 1})).doubles,
               {no_number, no_number}));
  }
  CHECK_THROWS_AS(result_of(solve, waves({2, 3}, 1), waves({2}, 1)), std::runtime_error);
}

TEST_CASE("Eigh gives ascending values, and vectors whose largest entry is positive") {
  const auto found =
      run({ours("Eigh", {"a"}, {"values", "vectors"})}, {.outputs = {"values", "vectors"}},
          {{"a", doubles({2, 2}, {34, 12, 12, 41})}});
  CHECK(near(found.values.at("values").doubles, {25, 50}));
  CHECK(near(found.values.at("vectors").doubles, {0.8, 0.6, -0.6, 0.8}));
}

TEST_CASE("a user's operator sees blocks only if it is row-wise, and its results are checked") {
  std::vector<std::int64_t> seen;
  custom_operator copy{[&](const onnx_call& c) {
    seen.push_back(c.at(0).shape[0]);
    return std::vector{c.at(0)};
  }};
  const onnx_node node{"Copy", {"x"}, {"y"}, {}, "mine", "mine.cpp:7"};
  const stage_options options{{"x", "y"}, {"y"}, 0, [&](const onnx_node&) { return copy; }};
  const tensors inputs{{"x", waves({600}, 1)}};
  CHECK(run({node}, options, inputs).values.at("y").doubles == inputs.at("x").doubles);
  copy.row_wise = true;
  CHECK(run({node}, options, inputs).values.at("y").doubles == inputs.at("x").doubles);
  CHECK(seen == std::vector<std::int64_t>{600, 512, 88});
  copy.compute = [](const onnx_call& c) { return std::vector{doubles(c.at(0).shape, {})}; };
  CHECK_THROWS_WITH(run({node}, options, inputs),
                    doctest::Contains("'y' does not have the numbers"));
  copy.compute = [](const onnx_call& c) { return std::vector{c.at(1)}; };
  CHECK_THROWS_WITH(run({node}, options, inputs), "'y' at mine.cpp:7: Copy lacks its input 2");
  CHECK_FALSE(is_built_in(node));
  CHECK_THROWS_WITH(run({node}, {.outputs = {"y"}}, inputs), "the evaluator has no operator Copy");
}

TEST_CASE("a stage needs only the inputs of the nodes that are wanted") {
  const onnx_stage stage(logistic_nodes(), {.outputs = {"eta"}});
  CHECK(stage.inputs() == std::vector<std::string>{"x", "beta"});
  CHECK_THROWS_WITH((void)stage.run({}), "'x' is not given");
  CHECK_THROWS_AS(onnx_stage({{"Neg", {"x"}, {"x"}}}, {.outputs = {"x"}}), std::runtime_error);
}

TEST_CASE("integers wrap around, and element types are never mixed") {
  constexpr auto lowest = std::numeric_limits<std::int64_t>::min();
  const auto edge = integers({}, {lowest}), minus_one = integers({}, {-1});
  CHECK(result_of({"Div", {"a", "b"}, {"y"}}, edge, minus_one).wholes == edge.wholes);
  CHECK(result_of({"Mul", {"a", "b"}, {"y"}}, edge, minus_one).wholes == edge.wholes);
  CHECK(result_of({"Add", {"a", "b"}, {"y"}}, edge, minus_one).wholes[0] == -(lowest + 1));
  CHECK_THROWS_AS(result_of({"Gather", {"a", "b"}, {"y"}}, waves({2}, 1), edge),
                  std::runtime_error);
  for (const auto* operation : {"Add", "Less", "MatMul", "Concat", "Softmax"}) {
    CHECK_THROWS_AS(result_of({operation, {"a", "b"}, {"y"}}, waves({1}, 1), {{1}, {1}}),
                    std::runtime_error);
  }
}
