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
#include <numeric>
#include <stdexcept>
#include <tuple>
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

/// Input `index` if the call has it, or else `fallback`; one number for each row.
std::vector<double> per_row_input(const onnx_call& call, std::size_t index,
                                  std::vector<double> fallback) {
  if (!call.has(index)) return fallback;
  if (call.at(index).size() != fallback.size())
    throw std::runtime_error(call.node.operation + " needs inputs with the same rows");
  return converted(call.at(index), onnx_element::float64).doubles;
}

/// Stratum, time and row.
using risk_entry = std::tuple<double, double, std::size_t>;

/// In the order in which the running sum passes them.
std::vector<risk_entry> risk_order(const std::vector<double>& time,
                                   const std::vector<double>& stratum, risk_rows over) {
  std::vector<risk_entry> order;
  for (std::size_t row = 0; row < time.size(); ++row) {
    const double t = time[row];
    if (!std::isnan(t) && !std::isnan(stratum[row]))
      order.emplace_back(stratum[row], over == risk_rows::at_risk ? -t : t, row);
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
  const auto strata = per_row_input(call, 2, std::vector<double>(time.size()));
  const auto order = risk_order(time.doubles, strata, over);
  const auto askers =
      call.has(3) ? risk_order(per_row_input(call, 3, time.doubles), strata, over) : order;
  onnx_tensor out = zeros_like(x, x.shape);
  std::ranges::fill(out.doubles, undefined_result);
  std::vector<double> sum(askers.empty() ? 0 : width);
  const bool only_ties = over == risk_rows::tied || over == risk_rows::tied_before;
  auto next = order.begin();
  risk_entry set_start{};
  for (const auto& [stratum, t, row] : askers) {
    const risk_entry start{stratum, only_ties ? t : -HUGE_VAL, 0};
    if (std::exchange(set_start, start) != start) std::ranges::fill(sum, 0);
    const risk_entry end{stratum, t, over == risk_rows::tied_before ? row : SIZE_MAX};
    for (; next != order.end() && *next < end; ++next) {
      if (*next < start) continue;
      for (std::size_t k = 0; k < width; ++k) sum[k] += x.doubles[std::get<2>(*next) * width + k];
    }
    std::ranges::copy(sum, out.doubles.data() + row * width);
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

std::vector<onnx_tensor> concordance_operation(const onnx_call& call) {
  const auto score = widened_input(call, 0).doubles;
  const auto strata = per_row_input(call, 2, score), event = per_row_input(call, 3, score);
  const auto by_score = risk_order(score, strata, risk_rows::not_later);
  const auto by_time = risk_order(per_row_input(call, 1, score), strata, risk_rows::at_risk);
  if (by_score.size() != score.size())
    throw std::runtime_error("Concordance needs a score for each row");
  std::vector<double> tree(score.size() + 1);  // Fenwick's, of the rows that last longer
  const auto rank = [&](const risk_entry& of) {
    return static_cast<std::size_t>(std::ranges::lower_bound(by_score, of) - by_score.begin());
  };
  const auto before = [&](const risk_entry& end) {
    double count = 0;
    for (auto i = rank(end); i > 0; i &= i - 1) count += tree[i];
    return count;
  };
  auto out = zero_tensor(onnx_element::float64, {std::ssize(score), 2});
  for (auto first = by_time.begin(); first != by_time.end();) {
    const double stratum = std::get<0>(*first);
    const auto end =
        std::ranges::lower_bound(by_time, risk_entry{stratum, std::get<1>(*first), SIZE_MAX});
    const auto for_each = [&](bool events, const auto& use) {
      for (auto at = first; at != end; ++at) {
        if ((event[std::get<2>(*at)] != 0) == events) use(std::get<2>(*at));
      }
    };
    const auto insert = [&](std::size_t row) {
      for (auto i = rank({stratum, score[row], row}) + 1; i < tree.size(); i += i & (~i + 1))
        ++tree[i];
    };
    for_each(false, insert);
    for_each(true, [&](std::size_t row) {
      const double others = before({stratum, -HUGE_VAL, 0});
      out.doubles[2 * row] =
          (before({stratum, score[row], 0}) + before({stratum, score[row], SIZE_MAX})) / 2 - others;
      out.doubles[2 * row + 1] = before({stratum, HUGE_VAL, SIZE_MAX}) - others;
    });
    for_each(true, insert);
    first = end;
  }
  return {out};
}

}  // namespace starling::optimizers
