#include "optimizers/networks/stack/tied_embedding.hpp"

#include <algorithm>
#include <utility>

#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/core/kernels/products/weight_products.hpp"

namespace starling::optimizers {

tied_embedding::tied_embedding(const embedding::options& o, layer_shape inputs,
                               std::unique_ptr<const chain> body)
    : words_(o, inputs),
      body_(std::move(body)),
      words_dimension_(words_.dimension()),
      length_(inputs.width),
      width_(o.width),
      tokens_(o.tokens) {}

std::vector<parameter_block> tied_embedding::layout() const {
  auto all = words_.layout();
  for (auto& block : body_->layout()) {
    block.offset += words_dimension_;
    all.push_back(std::move(block));
  }
  return all;
}

double tied_embedding::flops() const {
  return body_->flops() +
         2.0 * static_cast<double>(length_ * width_) * static_cast<double>(tokens_);
}

void tied_embedding::initialise(std::span<float> parameters,
                                messages::random_source& random) const {
  words_.initialise(parameters.first(words_dimension_), random);
  body_->initialise(parameters.subspan(words_dimension_), random);
}

layer::step tied_embedding::of_words(const step& s) const {
  step own = s;
  own.outputs = s.kept;
  own.kept = nullptr;
  return own;
}

layer::step tied_embedding::of_body(const step& s) const {
  const std::size_t size = s.examples * length_ * width_;
  step own = s;
  own.parameters += words_dimension_;
  own.inputs = s.kept;
  own.outputs = s.kept + size;
  own.kept = s.kept + 2 * size;
  return own;
}

void tied_embedding::forward(const step& s) const {
  words_.forward(of_words(s));
  const step inner = of_body(s);
  body_->forward(inner);
  if (s.products != kernels::product_path::float32) {
    return multiply_on_path(s.products, {.shape = {s.examples * length_, tokens_, width_},
                                         .a = inner.outputs,
                                         .b = s.parameters,
                                         .c = s.outputs,
                                         .b_transposed = true});
  }
  std::fill_n(s.outputs, s.examples * length_ * tokens_, 0.0F);
  add_layer_outputs({s.examples * length_, width_, tokens_}, inner.outputs, s.parameters,
                    s.outputs);
}

void tied_embedding::backward(const step& s, const step_back& d) const {
  const arena::scope until_return(*s.scratch);
  const dense_shape shape{s.examples * length_, width_, tokens_};
  const step inner = of_body(s);
  float* const above = s.scratch->take(shape.examples * width_);
  float* const below = s.scratch->take(shape.examples * width_);
  float* const gradient = d.sink != nullptr ? s.scratch->take(words_dimension_) : d.gradient;
  if (d.sink != nullptr) std::fill_n(gradient, words_dimension_, 0.0F);
  if (s.products == kernels::product_path::float32) {
    layer_input_deltas(shape, d.output_deltas, s.parameters, above);
    add_weight_gradient(shape, 1, d.output_deltas, inner.outputs, 1, gradient);
  } else {
    multiply_on_path(s.products,
                     {{shape.examples, width_, tokens_}, d.output_deltas, s.parameters, above});
    multiply_on_path(s.products, {.shape = {tokens_, width_, shape.examples},
                                  .a = d.output_deltas,
                                  .b = inner.outputs,
                                  .c = gradient,
                                  .a_transposed = true,
                                  .adds = true});
  }
  body_->backward(inner, {above, below, d.gradient + words_dimension_, nullptr, d.sink});
  words_.backward(of_words(s), {below, d.input_deltas, gradient});
  if (d.sink != nullptr) (*d.sink)(d.gradient, {gradient, words_dimension_});
}

}  // namespace starling::optimizers
