#include "optimizers/networks/layers/graph/graph_attention.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

/// One head of one graph. Pointers that it is given are to its first column.
class graph_attention::head {
 public:
  head(const graph_attention& of, const step& s, std::size_t example, std::size_t column)
      : n_(of.n_),
        units_(of.o_.units),
        width_(units_ / of.o_.heads),
        row_(n_ + of.features_),
        adjacency_(s.inputs + example * n_ * row_),
        projected_(s.kept + example * n_ * units_ + column),
        own_(s.parameters + of.features_ * units_ + column) {
    for (std::size_t j = 0; j < n_; ++j) offers_.push_back(dot(own_ + units_, vertex(j)));
  }

  /// Adds to `to` what vertex i takes.
  void gather(std::size_t i, float* to) {
    for (const edge& e : edges_of(i)) add(e.share, vertex(e.from), to);
  }

  /// `deltas`: by what i has taken. Adds to those by all Wx, and to the gradient of a and b.
  void scatter(std::size_t i, const float* deltas, float* projected, float* gradient) {
    float expected = 0;
    for (const edge& e : edges_of(i)) expected += e.share * dot(deltas, vertex(e.from));
    float scores = 0;
    for (const edge& e : edges_) {
      const float score = e.slope * e.share * (dot(deltas, vertex(e.from)) - expected);
      add(e.share, deltas, projected + e.from * units_);
      add(score, own_ + units_, projected + e.from * units_);
      add(score, vertex(e.from), gradient + units_);
      scores += score;
    }
    add(scores, own_, projected + i * units_);
    add(scores, vertex(i), gradient);
  }

 private:
  struct edge {
    std::size_t from;
    float share;
    float slope;  ///< Of the LeakyReLU.
  };

  const std::vector<edge>& edges_of(std::size_t i) {
    constexpr float leak = 0.2F;
    edges_.clear();
    const float asks = dot(own_, vertex(i));
    for (std::size_t j = 0; j < n_; ++j) {
      if (j != i && !(adjacency_[i * row_ + j] > 0)) continue;
      const float slope = asks + offers_[j] > 0 ? 1 : leak;
      edges_.push_back({j, slope * (asks + offers_[j]), slope});
    }
    const float most = std::ranges::max(edges_, {}, &edge::share).share;
    float sum = 0;
    for (edge& e : edges_) sum += e.share = std::exp(e.share - most);
    for (edge& e : edges_) e.share /= sum;
    return edges_;
  }
  [[nodiscard]] const float* vertex(std::size_t j) const { return projected_ + j * units_; }
  [[nodiscard]] float dot(const float* a, const float* b) const {
    return std::inner_product(a, a + width_, b, 0.0F);
  }
  void add(float times, const float* what, float* to) const {
    for (std::size_t k = 0; k < width_; ++k) to[k] += times * what[k];
  }

  std::size_t n_, units_, width_, row_;
  const float* adjacency_;
  const float* projected_;
  const float* own_;           ///< a; b is `units_` behind it.
  std::vector<float> offers_;  ///< b·Wx of each vertex.
  std::vector<edge> edges_;
};

std::string graph_attention::name() const {
  return "graph_attention " + std::to_string(o_.units) + " heads " + std::to_string(o_.heads);
}

std::vector<parameter_block> graph_attention::layout() const {
  const std::size_t u = o_.units;
  return {{"weight", 0, {features_, u}},
          {"own", features_ * u, {u}},
          {"neighbour", (features_ + 1) * u, {u}},
          {"bias", (features_ + 2) * u, {u}}};
}

void graph_attention::initialise(std::span<float> parameters,
                                 messages::random_source& random) const {
  const double deviation = std::sqrt(2 / static_cast<double>(features_ + o_.units));
  for (float& w : parameters) w = static_cast<float>(deviation * random.normal());
  std::ranges::fill(parameters.last(o_.units), 0.0F);
}

void graph_attention::forward(const step& s) const {
  const std::size_t u = o_.units, in = n_ + features_, out = n_ + u, rows = s.examples * n_;
  kernels::multiply_matrix({s.inputs + n_, rows, features_, in}, s.parameters, u, nullptr, s.kept);
  for (std::size_t r = 0; r < rows; ++r) {
    std::copy_n(s.inputs + r * in, n_, s.outputs + r * out);
    std::copy_n(s.parameters + (features_ + 2) * u, u, s.outputs + r * out + n_);
  }
  for (std::size_t e = 0; e < s.examples; ++e) {
    for (std::size_t column = 0; column < u; column += u / o_.heads) {
      head one(*this, s, e, column);
      for (std::size_t i = 0; i < n_; ++i) {
        one.gather(i, s.outputs + (e * n_ + i) * out + n_ + column);
      }
    }
  }
}

void graph_attention::backward(const step& s, const step_back& d) const {
  const arena::scope until_return(*s.scratch);
  const std::size_t u = o_.units, in = n_ + features_, out = n_ + u, rows = s.examples * n_;
  float* const projected = s.scratch->take(rows * u);
  std::fill_n(projected, rows * u, 0.0F);
  for (std::size_t e = 0; e < s.examples; ++e) {
    for (std::size_t column = 0; column < u; column += u / o_.heads) {
      head one(*this, s, e, column);
      for (std::size_t i = 0; i < n_; ++i) {
        one.scatter(i, d.output_deltas + (e * n_ + i) * out + n_ + column,
                    projected + e * n_ * u + column, d.gradient + features_ * u + column);
      }
    }
  }
  for (std::size_t r = 0; r < rows; ++r) {
    kernels::add_rows(d.output_deltas + r * out + n_, 1, u, d.gradient + (features_ + 2) * u);
  }
  kernels::add_matrix_gradient({s.inputs + n_, rows, features_, in}, projected, u, d.gradient);
  if (d.input_deltas == nullptr) return;
  float* const turned = s.scratch->take(features_ * u);
  float* const found = s.scratch->take(rows * features_);
  kernels::transpose({s.parameters, features_, u, u}, turned);
  kernels::multiply_matrix({projected, rows, u, u}, turned, features_, nullptr, found);
  for (std::size_t r = 0; r < rows; ++r) {
    std::copy_n(d.output_deltas + r * out, n_, d.input_deltas + r * in);
    std::copy_n(found + r * features_, features_, d.input_deltas + r * in + n_);
  }
}

}  // namespace starling::optimizers
