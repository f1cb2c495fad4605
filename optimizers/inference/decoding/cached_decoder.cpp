#include "optimizers/inference/decoding/cached_decoder.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <variant>

#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/inference/decoding/row_product.hpp"

namespace starling::optimizers {

namespace {

/// x w + bias; `bias` may be null.
std::vector<float> rows_times(std::span<const float> x, const kernels::matrix& w,
                              const float* bias) {
  const std::size_t rows = x.size() / w.rows;
  std::vector<float> y(rows * w.columns);
  if (rows > 1) {
    kernels::multiply_matrix({x.data(), rows, w.rows, w.rows}, w.numbers, w.columns, bias,
                             y.data());
    return y;
  }
  if (bias != nullptr) std::copy_n(bias, w.columns, y.begin());
  add_row_product(x.data(), w, y.data());
  return y;
}

void add_elements(std::span<const float> from, std::span<float> to) {
  std::ranges::transform(from, to, to.begin(), std::plus<>());
}

}  // namespace

cached_decoder::cached_decoder(const network& decoder, std::span<const float> parameters)
    : decoder_(&decoder), parameters_(parameters), steps_(decoder_steps(decoder)) {
  if (!steps_) return;
  for (const auto& step : *steps_) {
    if (const auto* heads = std::get_if<decoder_step::attend>(&step)) {
      caches_.emplace_back(
          attention_cache::shape{heads->heads, heads->channels, decoder.inputs().width});
    }
  }
}

std::vector<float> cached_decoder::next(std::span<const float> text) {
  const std::size_t context = decoder_->inputs().width;
  if (!steps_) {
    positions_computed_ += context;
    return decoder_->next(parameters_, text);
  }
  text = text.last(std::min(text.size(), context));
  // The last position is computed in any case: its outputs are not cached.
  const auto earlier = text.first(text.size() - 1);
  const auto reused =
      static_cast<std::size_t>(std::ranges::mismatch(earlier, cached_).in1 - earlier.begin());
  const auto fresh = text.subspan(reused);
  activations x{reused, fresh.size(), {fresh.begin(), fresh.end()}};
  if (caches_.empty()) x.keep_last_row();
  positions_computed_ += x.rows;
  cached_.resize(reused);
  for (const auto& step : *steps_) std::visit([&](const auto& one) { this->apply(one, x); }, step);
  cached_.assign(text.begin(), text.end());
  turn_into_probabilities(x.values);
  return std::move(x.values);
}

void cached_decoder::activations::keep_last_row() {
  const auto cut = [this](std::vector<float>& all) {
    all.erase(all.begin(), all.end() - static_cast<std::ptrdiff_t>(all.size() / rows));
  };
  cut(values);
  std::ranges::for_each(skipped, cut);
  first += rows - 1;
  rows = 1;
}

void cached_decoder::apply(const decoder_step::embed& step, activations& x) const {
  std::vector<float> y(x.rows * step.width);
  const auto row = [&](std::size_t index) {
    return parameters_.subspan(step.offset + index * step.width, step.width);
  };
  for (std::size_t i = 0; i < x.rows; ++i) {
    const float token = x.values[i];
    const bool known = token >= 0 && token < static_cast<float>(step.tokens);
    std::ranges::transform(row(known ? static_cast<std::size_t>(token) : step.tokens - 1),
                           row(step.tokens + x.first + i), &y[i * step.width], std::plus<>());
  }
  x.values = std::move(y);
}

void cached_decoder::apply(const decoder_step::affine& step, activations& x) const {
  const float* const weight = &parameters_[step.offset];
  const float* const bias = weight + step.inputs * step.outputs;
  auto y = rows_times(x.values, {weight, step.inputs, step.outputs, step.outputs}, bias);
  if (step.rank > 0) {
    const float* const down = bias + step.outputs;
    const float* const up = down + step.inputs * step.rank;
    const auto narrow = rows_times(x.values, {down, step.inputs, step.rank, step.rank}, nullptr);
    add_elements(rows_times(narrow, {up, step.rank, step.outputs, step.outputs}, nullptr), y);
  }
  x.values = std::move(y);
}

void cached_decoder::apply(const decoder_step::attend& step, activations& x) {
  auto& cache = caches_[x.attention_layers++];
  const std::size_t projected = 3 * step.channels;
  for (std::size_t i = 0; i < x.rows; ++i) cache.store(x.first + i, &x.values[i * projected]);
  // No later step mixes positions, and only the last one is asked for.
  if (x.attention_layers == caches_.size()) x.keep_last_row();
  std::vector<float> y(x.rows * step.channels);
  for (std::size_t i = 0; i < x.rows; ++i) {
    cache.attend(x.first + i, &x.values[i * projected], &y[i * step.channels]);
  }
  x.values = std::move(y);
}

void cached_decoder::apply(const decoder_step::pointwise& step, activations& x) {
  const arena::scope until_return(scratch_);
  const layer& one = *step.of_one_position;
  std::vector<float> y(x.values.size());
  one.forward({.examples = x.rows,
               .parameters = parameters_.data() + step.offset,
               .inputs = x.values.data(),
               .outputs = y.data(),
               .kept = scratch_.take(x.rows * one.kept()),
               .scratch = &scratch_});
  x.values = std::move(y);
}

void cached_decoder::apply(const decoder_step::begin_residual& /*step*/, activations& x) {
  x.skipped.push_back(x.values);
}

void cached_decoder::apply(const decoder_step::end_residual& step, activations& x) const {
  activations inputs{x.first, x.rows, std::move(x.skipped.back())};
  x.skipped.pop_back();
  if (step.shortcut) apply(*step.shortcut, inputs);
  add_elements(inputs.values, x.values);
}

void cached_decoder::apply(const decoder_step::unembed& step, activations& x) const {
  const auto& table = step.table;
  std::vector<float> y(x.rows * table.tokens);
  add_layer_outputs({x.rows, table.width, table.tokens}, x.values.data(),
                    &parameters_[table.offset], y.data());
  x.values = std::move(y);
}

}  // namespace starling::optimizers
