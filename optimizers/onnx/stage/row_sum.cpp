#include "optimizers/onnx/stage/row_sum.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <stdexcept>

#include "messages/instruction_sets.hpp"
#include "optimizers/onnx/operators/double_product.hpp"
#include "optimizers/onnx/operators/elements.hpp"
#include "optimizers/onnx/operators/reductions.hpp"

namespace starling::optimizers {

namespace {

/// The number of columns of a vector (1) or a matrix.
std::size_t width_of_rows(const onnx_call& c, std::size_t input) {
  const auto& shape = c.at(input).shape;
  if (shape.empty() || shape.size() > 2 || shape[0] != c.at(0).shape[0]) {
    throw std::runtime_error(c.node.operation + " needs vectors or matrices with the same rows");
  }
  return shape.size() == 1 ? 1 : static_cast<std::size_t>(shape[1]);
}

/// For each column, one bit for each of up to 64 rows.
struct column_masks {
  std::vector<std::uint64_t> nonzero;
  std::vector<std::uint64_t> nonfinite;
};

STARLING_EACH_SET void mark_rows(const double* x, std::size_t rows, std::size_t width,
                                 std::uint64_t* __restrict nonzero,
                                 std::uint64_t* __restrict nonfinite) {
  for (std::size_t row = 0; row < rows; ++row) {
    const std::uint64_t bit = std::uint64_t{1} << row;
    for (std::size_t j = 0; j < width; ++j) {
      const double value = x[row * width + j];
      nonzero[j] |= value != 0 ? bit : 0;
      nonfinite[j] |= value * 0 != 0 ? bit : 0;
    }
  }
}

column_masks masks_of_rows(const double* x, std::size_t rows, std::size_t width) {
  column_masks out{std::vector<std::uint64_t>(width), std::vector<std::uint64_t>(width)};
  mark_rows(x, rows, width, out.nonzero.data(), out.nonfinite.data());
  return out;
}

}  // namespace

bool row_sum::accepts(const onnx_node& node) {
  if (node.domain.empty()) return node.operation == "ReduceSum" || node.operation == "ReduceMean";
  return node.domain == "starling" && (node.operation == "Cross" || node.operation == "SumBy");
}

void row_sum::add(const onnx_call& block) {
  if (block.node.operation == "Cross") {
    skips_pairs_ = block.whole("pairs", 1) == 0;
    add_weighted_cross(block);
  } else if (block.node.operation == "SumBy") {
    add_groups(block);
  } else {
    if (block.node.operation == "ReduceMean")
      mean_of_ = mean_of_.value_or(0) + static_cast<double>(block.at(0).size());
    add_reduction(block);
  }
}

std::size_t row_sum::smallest_position() const {
  const bool is_square = total_.shape.size() == 2 && total_.shape[0] == total_.shape[1];
  const auto side = skips_pairs_ && is_square ? static_cast<std::size_t>(total_.shape[0]) : 0;
  const auto has_enough = [&](std::size_t column) {
    return counts_[column * (side + 1)] >= count_max_;
  };
  std::size_t smallest = count_max_, position = SIZE_MAX;
  for (std::size_t i = 0; i < counts_.size(); ++i) {
    if (counts_[i] == 0 || counts_[i] >= smallest ||
        (side > 0 && has_enough(i / side) && has_enough(i % side)))
      continue;
    smallest = counts_[i];
    position = i;
  }
  return position;
}

std::optional<std::size_t> row_sum::smallest_cell() const {
  const auto position = smallest_position();
  return position == SIZE_MAX ? std::nullopt : std::optional(counts_[position]);
}

std::vector<double> row_sum::counts() const {
  const bool is_square = total_.shape.size() == 2 && total_.shape[0] == total_.shape[1];
  const auto side = skips_pairs_ && is_square ? static_cast<std::size_t>(total_.shape[0]) : 0;
  std::vector<double> all(counts_.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto count = static_cast<double>(std::min(counts_[i], count_max_));
    all[i] = side > 0 && i / side != i % side ? -count : count;
  }
  return all;
}

onnx_tensor row_sum::take() && {
  if (mean_of_) {
    const double count = *mean_of_ / static_cast<double>(total_.size());
    for (auto& x : total_.doubles) x /= count;
    for (auto& x : total_.numbers) x /= static_cast<float>(count);
  }
  return std::move(total_);
}

void row_sum::start(const onnx_tensor& like, const onnx_shape& shape) {
  if (!std::exchange(started_, true)) {
    total_ = zeros_like(like, shape);
    open_cells_ = count_max_ > 0 ? total_.size() : 0;
    counts_.resize(open_cells_);
  }
  if (shape != total_.shape || like.element() != total_.element()) {
    throw std::runtime_error("the blocks of a sum differ in shape or type");
  }
}

void row_sum::count(std::size_t cell, std::size_t rows) {
  if (counts_[cell] >= count_max_) return;
  counts_[cell] += rows;
  if (counts_[cell] >= count_max_) --open_cells_;
}

void row_sum::add_reduction(const onnx_call& block) {
  auto axes = reduced_axes(block);
  if (axes.empty() || !axes[0]) throw std::runtime_error("ReduceSum keeps the row axis");
  static const auto reduce_sum = find_operation("ReduceSum");
  const onnx_tensor partial = reduce_sum(block);
  start(partial, partial.shape);
  const auto accumulate = [](const auto& in, auto& to) {
    for (std::size_t i = 0; i < to.size(); ++i) to[i] = wrapping_sum(to[i], in[i]);
  };
  visit_elements(accumulate, partial, total_);
  if (open_cells_ == 0) return;
  axes[0] = false;
  const onnx_tensor terms = summed(block.at(0), axes);
  const auto count_terms = [this](const auto& in) {
    for (std::size_t first = 0; first < in.size(); first += counts_.size()) {
      for (std::size_t cell = 0; cell < counts_.size(); ++cell) {
        if (in[first + cell] != 0) count(cell, 1);
      }
    }
  };
  visit_elements(count_terms, terms);
}

void row_sum::add_weighted_cross(const onnx_call& block) {
  const onnx_tensor& x = block.at(0);
  const bool weighted = block.has(2);
  bool is_gram =
      &x == &block.at(1) && x.exact == onnx_element::float64 && x.shape.size() == 2 && x.size() > 0;
  if (is_gram && weighted) {
    is_gram = block.at(2).exact == x.exact && block.at(2).shape == onnx_shape{x.shape[0], 1};
  }
  if (is_gram) {
    start(x, {x.shape[1], x.shape[1]});
    add_gram_matrix(x.doubles.data(), weighted ? block.at(2).doubles.data() : nullptr,
                    static_cast<std::size_t>(x.shape[0]), static_cast<std::size_t>(x.shape[1]),
                    total_.doubles.data());
    if (open_cells_ == 0) return;
  }
  onnx_tensor product;
  if (weighted) {
    static const auto multiply = find_operation("Mul");
    const std::vector factors{&block.at(1), &block.at(2)};
    product = multiply({block.node, factors, block.version});
  }
  const std::vector operands{&x, weighted ? &std::as_const(product) : &block.at(1)};
  if (is_gram) {
    count_cross(x.doubles, operands[1]->doubles, static_cast<std::size_t>(x.shape[0]));
  } else {
    add_cross({block.node, operands, block.version});
  }
}

void row_sum::add_cross(const onnx_call& block) {
  const std::size_t p = width_of_rows(block, 0), q = width_of_rows(block, 1);
  const auto rows = static_cast<std::size_t>(block.at(0).shape[0]);
  require_same_type(block, block.at(0), block.at(1));
  if (block.at(0).whole) throw std::runtime_error("Cross needs real numbers");
  onnx_shape shape(block.at(0).shape.begin() + 1, block.at(0).shape.end());
  if (block.at(1).shape.size() == 2) shape.push_back(block.at(1).shape[1]);
  start(block.at(0), shape);
  if (rows == 0 || total_.size() == 0) return;
  const bool wide = total_.exact == onnx_element::float64;
  const auto& narrow_a = block.at(0).numbers;
  const auto& narrow_b = block.at(1).numbers;
  const std::vector<double> widened_a(narrow_a.begin(), narrow_a.end());
  const std::vector<double> widened_b(narrow_b.begin(), narrow_b.end());
  const auto& a = wide ? block.at(0).doubles : widened_a;
  const auto& b = wide ? block.at(1).doubles : widened_b;
  product_.resize(p * q);
  const bool swapped = q < 4 && p > q;  // the kernel's vectors run along its second operand
  if (swapped) {
    multiply_doubles({b.data(), q, rows, 1, q}, a.data(), p, product_.data());
  } else {
    multiply_doubles({a.data(), p, rows, 1, p}, b.data(), q, product_.data());
  }
  for (std::size_t i = 0; i < p; ++i) {
    for (std::size_t j = 0; j < q; ++j) {
      const double term = product_[swapped ? j * p + i : i * q + j];
      if (wide) total_.doubles[i * q + j] += term;
      if (!wide) total_.numbers[i * q + j] += static_cast<float>(term);
    }
  }
  count_cross(a, b, rows);
}

void row_sum::count_cross(const std::vector<double>& a, const std::vector<double>& b,
                          std::size_t rows) {
  constexpr std::size_t mask_rows = std::numeric_limits<std::uint64_t>::digits;
  const std::size_t p = a.size() / rows, q = b.size() / rows;
  for (std::size_t first = 0; first < rows && open_cells_ > 0; first += mask_rows) {
    const std::size_t some = std::min(mask_rows, rows - first);
    const auto left = masks_of_rows(a.data() + first * p, some, p);
    const auto right = masks_of_rows(b.data() + first * q, some, q);
    for (std::size_t i = 0; i < p; ++i) {
      for (std::size_t j = 0; j < q; ++j) {
        if (counts_[i * q + j] >= count_max_) continue;
        const auto terms =
            (left.nonzero[i] & right.nonzero[j]) | left.nonfinite[i] | right.nonfinite[j];
        if (terms != 0) count(i * q + j, static_cast<std::size_t>(std::popcount(terms)));
      }
    }
  }
}

void row_sum::add_groups(const onnx_call& block) {
  const std::size_t width = width_of_rows(block, 0), names = width_of_rows(block, 1);
  if (!block.at(1).whole) throw std::runtime_error("SumBy needs integers as groups");
  const auto groups = block.whole("groups", 0);
  onnx_shape shape = block.at(0).shape;
  const auto rows = static_cast<std::size_t>(std::exchange(shape[0], groups));
  start(block.at(0), shape);
  if (total_.size() == 0) return;
  const bool counting = open_cells_ > 0;
  if (counting) last_row_.resize(static_cast<std::size_t>(groups));
  const auto accumulate = [&](const auto& in, auto& to) {
    const std::int64_t* name = block.at(1).wholes.data();
    for (std::size_t row = 0; row < rows; ++row) {
      const auto* x = in.data() + row * width;
      ++rows_seen_;
      for (const auto* end = name + names; name != end; ++name) {
        if (*name < 0 || *name >= groups) continue;
        const auto group = static_cast<std::size_t>(*name);
        auto* sums = to.data() + group * width;
        for (std::size_t k = 0; k < width; ++k) sums[k] = wrapping_sum(sums[k], x[k]);
        if (!counting || std::exchange(last_row_[group], rows_seen_) == rows_seen_) continue;
        for (std::size_t k = 0; k < width; ++k) {
          if (x[k] != 0) count(group * width + k, 1);
        }
      }
    }
  };
  visit_elements(accumulate, block.at(0), total_);
}

}  // namespace starling::optimizers
