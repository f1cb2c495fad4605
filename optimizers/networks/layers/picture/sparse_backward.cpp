#include "optimizers/networks/layers/picture/sparse_backward.hpp"

#include <algorithm>
#include <vector>

#include "optimizers/networks/kernels/sparse_rows.hpp"
#include "optimizers/networks/layers/picture/padded_image.hpp"

namespace starling::optimizers {

namespace {

/// Shorter rows of a window leave too few independent sums to keep the processor busy.
constexpr std::size_t sparse_row_min = 32;
/// A term costs about twice as much as in the dense pass, and finding it costs something too.
constexpr std::size_t sparse_share_inverse = 3;

/// Where each row of a contiguous matrix begins.
template <class Number>
std::vector<Number*> row_starts(Number* first, std::size_t rows, std::size_t columns) {
  std::vector<Number*> all(rows);
  for (std::size_t i = 0; i < rows; ++i) all[i] = first + i * columns;
  return all;
}

bool suits_sparse_rows(const sparse_backward& c) {
  return c.options.kernel * c.inputs.channels >= sparse_row_min;
}

}  // namespace

bool sparse_backward::pays(const float* output_deltas) const {
  if (!suits_sparse_rows(*this)) return false;
  const auto zeros = std::count(output_deltas, output_deltas + outputs.size(), 0.0F);
  return sparse_share_inverse * (outputs.size() - static_cast<std::size_t>(zeros)) <=
         outputs.size();
}

bool sparse_backward::pays_for_inputs() const {
  return options.stride > 1 && suits_sparse_rows(*this);
}

void sparse_backward::run(const layer::step& s, const layer::step_back& d) const {
  const arena::scope until_return(*s.scratch);
  const std::size_t filters = outputs.channels;
  const std::size_t row = options.kernel * inputs.channels;
  const std::size_t window = options.kernel * row;
  // Both with one row for each filter.
  float* const weights = s.scratch->take(filters * window);
  float* const gradient = s.scratch->take(filters * window);
  if (d.input_deltas != nullptr)
    kernels::transpose({s.parameters, window, filters, filters}, weights);
  if (d.gradient != nullptr) kernels::transpose({d.gradient, window, filters, filters}, gradient);
  const auto weight_rows = row_starts<const float>(weights, filters, window);
  const auto gradient_rows = row_starts(gradient, filters, window);
  padded_image image(inputs, options.margin(), 1, options.kernel, options.stride, outputs,
                     *s.scratch);
  padded_image sums(inputs, options.margin(), 1, options.kernel, options.stride, outputs,
                    *s.scratch);
  const std::size_t stride = image.windows().stride;
  thread_local kernels::sparse_rows by_pixel;
  thread_local kernels::sparse_rows by_filter;
  for (std::size_t i = 0; i < s.examples; ++i) {
    compress({d.output_deltas + i * outputs.size(), outputs.pixels(), filters, filters}, by_pixel);
    if (d.gradient != nullptr) {
      transpose(by_pixel, filters, by_filter);
      image.load(s.inputs + i * inputs.size());
      for (std::size_t y = 0; y < options.kernel; ++y) {
        add_sparse_product(by_filter, {image.windows().first, y * stride}, row,
                           {gradient_rows, y * row});
      }
    }
    if (d.input_deltas == nullptr) continue;
    sums.clear();
    // From the window's last row upward, so that each input takes its outputs in their order.
    for (std::size_t y = options.kernel; y-- > 0;) {
      add_sparse_product(by_pixel, {weight_rows, y * row}, row, {sums.corners(), y * stride});
    }
    sums.store(d.input_deltas + i * inputs.size());
  }
  if (d.gradient != nullptr) kernels::transpose({gradient, filters, window, window}, d.gradient);
}

void sparse_backward::add_transposed_gradient(const kernels::windows& image,
                                              const float* output_deltas, float* gradient) const {
  const std::size_t filters = outputs.channels;
  const std::size_t row = options.kernel * inputs.channels;
  thread_local kernels::sparse_rows by_pixel;
  thread_local kernels::sparse_rows by_filter;
  compress({output_deltas, outputs.pixels(), filters, filters}, by_pixel);
  transpose(by_pixel, filters, by_filter);
  const auto gradient_rows = row_starts(gradient, filters, options.kernel * row);
  for (std::size_t y = 0; y < options.kernel; ++y) {
    add_sparse_product(by_filter, {image.first, y * image.stride}, row, {gradient_rows, y * row});
  }
}

}  // namespace starling::optimizers
