#include "optimizers/onnx/layer_nodes.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <variant>
#include <vector>

#include "optimizers/core/layers/layer_description.hpp"

namespace starling::optimizers {

namespace {

using sizes = onnx_graph::sizes;

constexpr float norm_epsilon = 1e-5F;  // of all normalisations here

/// One layer on its way into the graph.
struct translation {
  const layer& source;
  const layer_shape& in;
  const std::string& x;
  const float* w;
  onnx_graph& to;

  [[nodiscard]] std::string numbers(const sizes& shape, std::size_t offset) const {
    std::size_t count = 1;
    for (const auto size : shape) count *= static_cast<std::size_t>(size);
    return to.constant(shape, {w + offset, count});
  }
  /// Channels before the pixels, as ONNX has pictures, and back.
  [[nodiscard]] std::string channels_first(const std::string& y) const {
    return to.add("Transpose", {y}, {{"perm", sizes{0, 3, 1, 2}}});
  }
  [[nodiscard]] std::string channels_last(const std::string& y) const {
    return to.add("Transpose", {y}, {{"perm", sizes{0, 2, 3, 1}}});
  }
  [[nodiscard]] std::string reshape(const std::string& y, const sizes& shape) const {
    return to.add("Reshape", {y, to.constant(shape)});
  }
  [[nodiscard]] std::string scaled(const std::string& y, std::size_t channels) const {
    const auto grown = to.add("Mul", {y, numbers({onnx_size(channels)}, 0)});
    return to.add("Add", {grown, numbers({onnx_size(channels)}, channels)});
  }

  [[nodiscard]] std::string operator()(const layer_kind::convolution& o) const {
    const std::size_t k = o.kernel, channels = in.channels / o.groups, filters = o.filters;
    std::vector<float> turned(k * k * channels * filters);
    for (std::size_t at = 0; at < k * k; ++at) {
      for (std::size_t i = 0; i < channels; ++i) {
        for (std::size_t f = 0; f < filters; ++f) {
          turned[(f * channels + i) * k * k + at] = w[(at * channels + i) * filters + f];
        }
      }
    }
    const auto weight =
        to.constant({onnx_size(filters), onnx_size(channels), onnx_size(k), onnx_size(k)}, turned);
    const auto side = onnx_size(o.padding);
    return channels_last(
        to.add("Conv", {channels_first(x), weight, numbers({onnx_size(filters)}, turned.size())},
               {{"pads", sizes{side, side, side, side}},
                {"group", onnx_size(o.groups)},
                {"strides", sizes{onnx_size(o.stride), onnx_size(o.stride)}}}));
  }
  [[nodiscard]] std::string operator()(const layer_kind::dense& d) const {
    const std::size_t units = d.units;
    const auto flat = reshape(x, {-1, onnx_size(in.size())});
    const auto y = to.add("Gemm",
                          {flat, numbers({onnx_size(units), onnx_size(in.size())}, 0),
                           numbers({onnx_size(units)}, units * in.size())},
                          {{"transB", std::int64_t{1}}});
    return reshape(y, {-1, 1, 1, onnx_size(units)});
  }
  [[nodiscard]] std::string operator()(const layer_kind::relu& /*r*/) const {
    return to.add("Relu", {x});
  }
  [[nodiscard]] std::string operator()(const layer_kind::tanh& /*t*/) const {
    return to.add("Tanh", {x});
  }
  [[nodiscard]] std::string operator()(const layer_kind::action_table& t) const {
    const auto [tables, states, actions] = t;
    std::vector<float> sums(states * actions);
    for (std::size_t i = 0; i < tables * sums.size(); ++i) sums[i % sums.size()] += w[i];
    return to.add("MatMul", {x, to.constant({onnx_size(states), onnx_size(actions)}, sums)});
  }
  [[nodiscard]] std::string operator()(const layer_kind::dropout& /*d*/) const { return x; }
  [[nodiscard]] std::string operator()(const layer_kind::max_pooling& p) const {
    const sizes square{onnx_size(p.side), onnx_size(p.side)};
    return channels_last(
        to.add("MaxPool", {channels_first(x)}, {{"kernel_shape", square}, {"strides", square}}));
  }
  [[nodiscard]] std::string operator()(const layer_kind::mean_pooling& /*p*/) const {
    return to.add("ReduceMean", {x}, {{"axes", sizes{1, 2}}});
  }
  [[nodiscard]] std::string operator()(const layer_kind::planes& /*p*/) const {
    return channels_last(
        reshape(x, {-1, onnx_size(in.channels), onnx_size(in.height), onnx_size(in.width)}));
  }
  [[nodiscard]] std::string operator()(const layer_kind::group_norm& g) const {
    const auto groups = onnx_size(g.groups);
    const std::vector<float> ones(g.groups, 1);
    const std::vector<float> zeros(g.groups);
    const auto grouped = reshape(channels_first(x), {0, groups, -1});
    const auto normal = to.add("InstanceNormalization",
                               {grouped, to.constant({groups}, ones), to.constant({groups}, zeros)},
                               {{"epsilon", norm_epsilon}});
    const sizes picture{-1, onnx_size(in.channels), onnx_size(in.height), onnx_size(in.width)};
    return scaled(channels_last(reshape(normal, picture)), in.channels);
  }
  [[nodiscard]] std::string operator()(const layer_kind::batch_norm& /*b*/) const {
    const std::size_t n = in.channels;
    std::vector<float> factors(n);
    for (std::size_t i = 0; i < n; ++i) {
      factors[i] = 1 / std::sqrt(std::max(0.0F, w[3 * n + i]) + norm_epsilon);
    }
    const auto away = to.add("Sub", {x, numbers({onnx_size(n)}, 2 * n)});
    return scaled(to.add("Mul", {away, to.constant({onnx_size(n)}, factors)}), n);
  }
  [[nodiscard]] std::string operator()(const layer_kind::layer_norm& /*l*/) const {
    const std::size_t n = in.channels;
    return to.add("LayerNormalization", {x, numbers({onnx_size(n)}, 0), numbers({onnx_size(n)}, n)},
                  {{"epsilon", norm_epsilon}});
  }
  [[nodiscard]] std::string operator()(const layer_kind::gelu& /*g*/) const {
    const auto cube = to.add("Mul", {x, to.add("Mul", {x, x})});
    const auto inner = to.add("Add", {x, to.add("Mul", {cube, to.constant(0.044715F)})});
    const auto bent = to.add("Tanh", {to.add("Mul", {inner, to.constant(0.7978845608F)})});
    return to.add(
        "Mul", {to.add("Mul", {x, to.constant(0.5F)}), to.add("Add", {bent, to.constant(1.0F)})});
  }
  [[nodiscard]] std::string operator()(const layer_kind::silu& /*s*/) const {
    return to.add("Mul", {x, to.add("Sigmoid", {x})});
  }
  /// x times a weight that stands `offset` behind the first, and the bias behind that.
  [[nodiscard]] std::string product(const std::string& y, std::size_t offset,
                                    std::size_t units) const {
    const auto c = onnx_size(in.channels);
    const auto made = to.add("MatMul", {y, numbers({c, onnx_size(units)}, offset)});
    return to.add("Add", {made, numbers({onnx_size(units)}, offset + in.channels * units)});
  }
  [[nodiscard]] std::string operator()(const layer_kind::linear& l) const {
    return product(x, 0, l.units);
  }
  [[nodiscard]] std::string operator()(const layer_kind::low_rank& l) const {
    const auto rank = onnx_size(l.rank);
    const auto blocks = source.layout();
    const auto narrow =
        to.add("MatMul", {x, numbers({onnx_size(in.channels), rank}, blocks[2].offset)});
    const auto units = onnx_size(l.wide.units);
    const auto beside = to.add("MatMul", {narrow, numbers({rank, units}, blocks[3].offset)});
    return to.add("Add", {(*this)(l.wide), beside});
  }
  [[nodiscard]] std::string operator()(const layer_kind::attention& a) const {
    const std::size_t c = in.channels;
    const std::size_t places = in.pixels();
    const auto heads = onnx_size(a.heads);
    const auto width = onnx_size(c / a.heads);
    const auto asked = reshape(product(x, 0, 3 * c), {-1, onnx_size(places), 3, heads, width});
    const auto part = [&](std::int64_t which, const sizes& order) {
      const auto one =
          to.add("Gather", {asked, to.constant(sizes{which})}, {{"axis", std::int64_t{2}}});
      return to.add("Transpose", {reshape(one, {-1, onnx_size(places), heads, width})},
                    {{"perm", order}});
    };
    const auto alike = to.add("MatMul", {part(0, {0, 2, 1, 3}), part(1, {0, 2, 3, 1})});
    const auto scaled_down =
        to.add("Mul", {alike, to.constant(1 / std::sqrt(static_cast<float>(width)))});
    std::vector<float> hidden(places * places);
    for (std::size_t i = 0; i < places; ++i) {
      for (std::size_t k = i + 1; k < places; ++k) {
        hidden[i * places + k] = -std::numeric_limits<float>::infinity();
      }
    }
    const auto seen =
        to.add("Add", {scaled_down, to.constant({onnx_size(places), onnx_size(places)}, hidden)});
    const auto shares = to.add("Softmax", {seen}, {{"axis", std::int64_t{-1}}});
    const auto gathered = to.add("Transpose", {to.add("MatMul", {shares, part(2, {0, 2, 1, 3})})},
                                 {{"perm", sizes{0, 2, 1, 3}}});
    const auto joined = reshape(gathered, {-1, 1, onnx_size(places), onnx_size(c)});
    return product(joined, 3 * c * c + 3 * c, c);
  }
  [[nodiscard]] std::string operator()(const layer_kind::embedding& e) const {
    const auto width = onnx_size(e.width);
    const auto words = to.add("Gather", {numbers({onnx_size(e.tokens), width}, 0), x});
    const auto placed =
        to.add("Add", {words, numbers({onnx_size(in.width), width}, e.tokens * e.width)});
    return reshape(placed, {-1, 1, onnx_size(in.width), width});
  }
  [[nodiscard]] std::string operator()(const layer_kind::chain& all) const {
    std::string y = x;
    layer_shape shape = in;
    for (const auto& one : all.parts) {
      y = std::visit(translation{*one.source, shape, y, w + one.offset, to}, one.description.kind);
      shape = one.source->outputs();
    }
    return y;
  }
  [[nodiscard]] std::string operator()(const layer_kind::residual& r) const {
    const auto body = (*this)(r.body);
    const auto beside =
        r.shortcut ? translation{source, in, x, w + r.shortcut_offset, to}(*r.shortcut) : x;
    return to.add("Add", {body, beside});
  }
  [[nodiscard]] std::string operator()(const layer_kind::tied_embedding& t) const {
    const auto words = (*this)(t.words);
    const auto shape = t.words_source->outputs();
    const auto said = translation{source, shape, words, w + t.body_offset, to}(t.body);
    const auto tokens = onnx_size(t.words.tokens);
    const auto turned = to.add("Transpose", {numbers({tokens, onnx_size(shape.channels)}, 0)},
                               {{"perm", sizes{1, 0}}});
    return to.add("MatMul", {said, turned});
  }
  template <layer_kind::one_of<layer_kind::opaque, layer_kind::hashing_embedder,
                               layer_kind::graph_attention, layer_kind::graph_pooling,
                               layer_kind::graph_vertices>
                Kind>
  [[nodiscard]] std::string operator()(const Kind& /*other*/) const {
    throw std::invalid_argument("there is nothing like '" + source.name() + "' in ONNX");
  }
};

}  // namespace

std::string add_layer(const layer& one, const layer_shape& inputs, const std::string& input,
                      const float* parameters, onnx_graph& to) {
  return std::visit(translation{one, inputs, input, parameters, to}, one.describe().kind);
}

}  // namespace starling::optimizers
