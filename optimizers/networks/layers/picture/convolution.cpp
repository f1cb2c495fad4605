#include "optimizers/networks/layers/picture/convolution.hpp"

#include <cmath>

#include "optimizers/core/layers/example_gradients.hpp"
#include "optimizers/networks/layers/picture/padded_image.hpp"
#include "optimizers/networks/layers/picture/sparse_backward.hpp"

namespace starling::optimizers {

convolution::convolution(options o, layer_shape inputs) : options_(o), inputs_(inputs) {}

std::string convolution::name() const {
  const auto side = std::to_string(options_.kernel);
  return "conv " + std::to_string(options_.filters) + " " + side + "×" + side +
         (options_.stride > 1 ? " stride " + std::to_string(options_.stride) : "") +
         (options_.padding ? " padding " + std::to_string(*options_.padding) : "") +
         (options_.groups > 1 ? " groups " + std::to_string(options_.groups) : "");
}

layer_shape convolution::outputs() const {
  const auto windows = [this](std::size_t pixels) {
    return (pixels + 2 * options_.margin() - options_.kernel) / options_.stride + 1;
  };
  return {windows(inputs_.height), windows(inputs_.width), options_.filters};
}

std::vector<parameter_block> convolution::layout() const {
  const std::size_t seen = inputs_.channels / options_.groups;
  return {{"weight", 0, {options_.kernel, options_.kernel, seen, options_.filters}},
          {"bias", weights(), {options_.filters}}};
}

double convolution::flops() const {
  return 2 * static_cast<double>(weights()) * static_cast<double>(outputs().pixels());
}

void convolution::initialise(std::span<float> parameters, messages::random_source& random) const {
  const std::size_t seen = weights() / options_.filters;
  const double deviation = std::sqrt(2 / static_cast<double>(seen));
  for (float& w : parameters.first(weights())) {
    w = static_cast<float>(deviation * random.normal());
  }
  std::ranges::fill(parameters.subspan(weights()), 0.0F);
}

void convolution::forward(const step& s) const {
  if (options_.groups > 1) return forward_in_groups(s);
  const arena::scope until_return(*s.scratch);
  const auto out = outputs();
  padded_image image(inputs_, options_.margin(), 1, options_.kernel, options_.stride, out,
                     *s.scratch);
  for (std::size_t i = 0; i < s.examples; ++i) {
    image.load(s.inputs + i * inputs_.size());
    kernels::multiply_windows(image.windows(), s.parameters, out.channels, s.parameters + weights(),
                              s.outputs + i * out.size());
  }
}

void convolution::backward(const step& s, const step_back& d) const {
  if (d.per_example != nullptr) return record_examples(s, d);
  if (options_.groups > 1) return backward_in_groups(s, d);
  const auto out = outputs();
  float* const bias = d.gradient + weights();
  const sparse_backward sparse{options_, inputs_, out};
  if (s.examples > 0 && sparse.pays(d.output_deltas)) {
    sparse.run(s, d);
    return kernels::add_rows(d.output_deltas, s.examples * out.pixels(), out.channels, bias);
  }
  if (d.input_deltas != nullptr && sparse.pays_for_inputs()) {
    sparse.run(s, {d.output_deltas, d.input_deltas, nullptr});
  } else if (d.input_deltas != nullptr) {
    find_inputs(s, d);
  }
  const arena::scope until_return(*s.scratch);
  padded_image image(inputs_, options_.margin(), 1, options_.kernel, options_.stride, out,
                     *s.scratch);
  for (std::size_t i = 0; i < s.examples; ++i) {
    image.load(s.inputs + i * inputs_.size());
    const float* deltas = d.output_deltas + i * out.size();
    kernels::add_window_gradient(image.windows(), deltas, out.channels, d.gradient);
    kernels::add_rows(deltas, out.pixels(), out.channels, bias);
  }
}

void convolution::record_examples(const step& s, const step_back& d) const {
  example_gradients& records = *d.per_example;
  if (options_.groups > 1) return records.record_each(*this, inputs_.size(), s, d);
  const auto out = outputs();
  const std::size_t size = weights() + out.channels;
  float* const gradients = records.allocate(s.examples * size);
  const sparse_backward sparse{options_, inputs_, out};
  const bool is_sparse = s.examples > 0 && sparse.pays(d.output_deltas);
  if (d.input_deltas != nullptr && (is_sparse || sparse.pays_for_inputs())) {
    sparse.run(s, {d.output_deltas, d.input_deltas, nullptr});
  } else if (d.input_deltas != nullptr) {
    find_inputs(s, d);
  }
  const arena::scope until_return(*s.scratch);
  padded_image image(inputs_, options_.margin(), 1, options_.kernel, options_.stride, out,
                     *s.scratch);
  for (std::size_t i = 0; i < s.examples; ++i) {
    float* const gradient = gradients + i * size;
    const float* const deltas = d.output_deltas + i * out.size();
    std::fill_n(gradient, size, 0.0F);
    image.load(s.inputs + i * inputs_.size());
    if (is_sparse) {
      sparse.add_transposed_gradient(image.windows(), deltas, gradient);
    } else {
      kernels::add_window_gradient(image.windows(), deltas, out.channels, gradient);
    }
    kernels::add_rows(deltas, out.pixels(), out.channels, gradient + weights());
  }
  records.record({gradients, weights(), size, d.gradient, is_sparse ? out.channels : 0});
  records.record({gradients + weights(), out.channels, size, d.gradient + weights()});
}

/// A convolution, too: of the deltas, as far apart as the stride is, with the weights turned round.
void convolution::find_inputs(const step& s, const step_back& d) const {
  const arena::scope until_return(*s.scratch);
  const auto out = outputs();
  const std::size_t places = options_.kernel * options_.kernel;
  const std::size_t in = inputs_.channels;
  float* const turned = s.scratch->take(weights());
  for (std::size_t p = 0; p < places; ++p) {
    const float* from = s.parameters + p * in * out.channels;
    float* to = turned + (places - 1 - p) * in * out.channels;
    for (std::size_t c = 0; c < in; ++c) {
      for (std::size_t f = 0; f < out.channels; ++f) to[f * in + c] = from[c * out.channels + f];
    }
  }
  padded_image deltas(out, options_.kernel - 1 - options_.margin(), options_.stride,
                      options_.kernel, 1, inputs_, *s.scratch);
  for (std::size_t i = 0; i < s.examples; ++i) {
    deltas.load(d.output_deltas + i * out.size());
    kernels::multiply_windows(deltas.windows(), turned, in, nullptr,
                              d.input_deltas + i * inputs_.size());
  }
}

convolution convolution::group() const {
  options o = options_;
  o.filters /= options_.groups;
  o.groups = 1;
  return {o, {inputs_.height, inputs_.width, inputs_.channels / options_.groups}};
}

layer::step convolution::step_of_group(std::size_t g, const step& s) const {
  const std::size_t in = inputs_.channels / options_.groups;
  const std::size_t out = options_.filters / options_.groups;
  const std::size_t rows = weights() / options_.filters + 1;  // the last one is the bias
  const std::size_t pixels = s.examples * inputs_.pixels();
  float* const parameters = s.scratch->take(rows * out);
  float* const inputs = s.scratch->take(pixels * in);
  kernels::copy_columns({s.parameters + g * out, rows, out, options_.filters}, parameters, out);
  kernels::copy_columns({s.inputs + g * in, pixels, in, inputs_.channels}, inputs, in);
  return {.examples = s.examples,
          .parameters = parameters,
          .inputs = inputs,
          .outputs = s.scratch->take(s.examples * outputs().pixels() * out),
          .scratch = s.scratch};
}

void convolution::forward_in_groups(const step& s) const {
  const convolution one = group();
  const std::size_t out = one.options_.filters;
  for (std::size_t g = 0; g < options_.groups; ++g) {
    const arena::scope until_next(*s.scratch);
    const step own = step_of_group(g, s);
    one.forward(own);
    kernels::copy_columns({own.outputs, s.examples * outputs().pixels(), out, out},
                          s.outputs + g * out, options_.filters);
  }
}

void convolution::backward_in_groups(const step& s, const step_back& d) const {
  const convolution one = group();
  const std::size_t in = one.inputs_.channels, out = one.options_.filters, all = options_.filters;
  const std::size_t rows = weights() / all + 1;
  const std::size_t pixels = s.examples * inputs_.pixels();
  for (std::size_t g = 0; g < options_.groups; ++g) {
    const arena::scope until_next(*s.scratch);
    const step own = step_of_group(g, s);
    float* const above = own.outputs;  // the way back has no other use for them
    float* const below = d.input_deltas == nullptr ? nullptr : s.scratch->take(pixels * in);
    float* const gradient = s.scratch->take(rows * out);
    kernels::copy_columns({d.output_deltas + g * out, s.examples * outputs().pixels(), out, all},
                          above, out);
    kernels::copy_columns({d.gradient + g * out, rows, out, all}, gradient, out);
    one.backward(own, {above, below, gradient});
    kernels::copy_columns({gradient, rows, out, out}, d.gradient + g * out, all);
    if (below == nullptr) continue;
    kernels::copy_columns({below, pixels, in, in}, d.input_deltas + g * in, inputs_.channels);
  }
}

}  // namespace starling::optimizers
