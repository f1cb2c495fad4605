#include "optimizers/onnx/stage/statistics.hpp"

// LAPACK as OpenBLAS has it, without Armadillo's wrapper library.
#define ARMA_DONT_USE_WRAPPER
#define ARMA_DONT_USE_ARPACK
#define ARMA_DONT_USE_SUPERLU
#define ARMA_DONT_USE_OPENMP
#define ARMA_WARN_LEVEL 0

#include <algorithm>
#include <armadillo>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <utility>

#include "optimizers/core/kernels/blas_threads_driver.hpp"
#include "optimizers/onnx/operators/elements.hpp"
#include "optimizers/search/swarm/covariance_eigen.hpp"

namespace starling::optimizers {

namespace {

constexpr double undefined_result = std::numeric_limits<double>::quiet_NaN();

/// A copy of a real input in float64.
onnx_tensor widened_input(const onnx_call& c, std::size_t input) {
  if (c.at(input).whole) throw std::runtime_error(c.node.operation + " needs real numbers");
  return converted(c.at(input), onnx_element::float64);
}

onnx_tensor in_type_of(const onnx_tensor& like, onnx_tensor result) {
  if (like.element() == onnx_element::float64) return result;
  return converted(result, like.element());
}

std::size_t side_of_square(const onnx_call& c) {
  const auto& shape = c.at(0).shape;
  if (shape.size() == 2 && shape[0] == shape[1]) return static_cast<std::size_t>(shape[0]);
  throw std::runtime_error(c.node.operation + " needs a square matrix");
}

enum class risk_rows : std::int64_t { at_risk, tied, tied_before, not_later };

/// Pairs of time and row, in the order in which the running sum passes them.
std::vector<std::pair<double, std::size_t>> risk_order(const onnx_tensor& time, risk_rows over) {
  std::vector<std::pair<double, std::size_t>> order;
  for (std::size_t row = 0; row < time.doubles.size(); ++row) {
    const double t = time.doubles[row];
    if (!std::isnan(t)) order.emplace_back(over == risk_rows::at_risk ? -t : t, row);
  }
  std::ranges::sort(order);
  return order;
}

}  // namespace

std::vector<onnx_tensor> risk_sums_operation(const onnx_call& call) {
  const onnx_tensor x = converted(call.at(0), onnx_element::float64);
  const onnx_tensor time = converted(call.at(1), onnx_element::float64);
  if (x.shape.empty() || x.shape.size() > 2 || time.shape != onnx_shape{x.shape[0]}) {
    throw std::runtime_error("RiskSums needs a vector or matrix, and a time for each row");
  }
  const auto over = static_cast<risk_rows>(call.whole("over", 0));
  if (over < risk_rows::at_risk || over > risk_rows::not_later) {
    throw std::runtime_error("RiskSums: over must be 0, 1, 2 or 3");
  }
  const auto width = layout_around(x.shape, 0).inner;
  const auto order = risk_order(time, over);
  onnx_tensor out = zeros_like(x, x.shape);
  std::ranges::fill(out.doubles, undefined_result);
  std::vector<double> sum(order.empty() ? 0 : width);
  const auto write = [&](std::size_t i) {
    std::ranges::copy(sum, out.doubles.data() + order[i].second * width);
  };
  for (std::size_t first = 0, end = 0; first < order.size(); first = end) {
    if (over == risk_rows::tied || over == risk_rows::tied_before) std::ranges::fill(sum, 0);
    for (; end < order.size() && order[end].first == order[first].first; ++end) {
      if (over == risk_rows::tied_before) write(end);
      for (std::size_t k = 0; k < width; ++k) sum[k] += x.doubles[order[end].second * width + k];
    }
    for (std::size_t i = first; i < end && over != risk_rows::tied_before; ++i) write(i);
  }
  std::vector<onnx_tensor> results;
  results.push_back(in_type_of(call.at(0), std::move(out)));
  return results;
}

std::vector<onnx_tensor> solve_operation(const onnx_call& call) {
  const auto side = side_of_square(call);
  const onnx_tensor a = widened_input(call, 0);
  onnx_tensor x = widened_input(call, 1);
  if (x.shape.empty() || x.shape.size() > 2 || x.shape[0] != a.shape[0]) {
    throw std::runtime_error("Solve: the right side does not fit the matrix");
  }
  if (x.doubles.empty()) return {call.at(1)};
  const single_blas_thread limit;
  // Armadillo stores by columns, so row-major data arrives transposed.
  const arma::mat matrix = arma::mat(a.doubles.data(), side, side).t();
  const arma::mat right = arma::mat(x.doubles.data(), x.doubles.size() / side, side).t();
  namespace option = arma::solve_opts;
  const auto how = option::equilibrate + option::no_approx + option::no_band + option::no_sympd +
                   option::no_trimat;
  arma::mat solution;
  if (matrix.is_finite() && right.is_finite() && arma::solve(solution, matrix, right, how)) {
    arma::inplace_trans(solution);
    x.doubles.assign(solution.begin(), solution.end());
  } else {
    std::ranges::fill(x.doubles, undefined_result);
  }
  return {in_type_of(call.at(1), std::move(x))};
}

std::vector<onnx_tensor> eigh_operation(const onnx_call& call) {
  const auto side = side_of_square(call);
  const onnx_tensor a = widened_input(call, 0);
  onnx_tensor values = zeros_like(a, {a.shape[0]});
  onnx_tensor vectors = zeros_like(a, a.shape);
  if (side > 0 && !symmetric_eigen(a.doubles, vectors.doubles, values.doubles)) {
    std::ranges::fill(values.doubles, undefined_result);
    std::ranges::fill(vectors.doubles, undefined_result);
  }
  for (std::size_t column = 0; column < side; ++column) {
    double largest = 0;
    for (std::size_t i = column; i < side * side; i += side) {
      if (std::abs(vectors.doubles[i]) > std::abs(largest)) largest = vectors.doubles[i];
    }
    for (std::size_t i = column; i < side * side && largest < 0; i += side)
      vectors.doubles[i] *= -1;
  }
  return {in_type_of(call.at(0), std::move(values)), in_type_of(call.at(0), std::move(vectors))};
}

}  // namespace starling::optimizers
