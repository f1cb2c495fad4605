#include "optimizers/onnx/layer_nodes.hpp"

#include <cmath>
#include <limits>
#include <stdexcept>
#include <vector>

#include "optimizers/networks/layers/dense.hpp"
#include "optimizers/networks/layers/dropout.hpp"
#include "optimizers/networks/layers/picture/batch_norm.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"
#include "optimizers/networks/layers/picture/group_norm.hpp"
#include "optimizers/networks/layers/picture/planes.hpp"
#include "optimizers/networks/layers/picture/pooling.hpp"
#include "optimizers/networks/layers/relu.hpp"
#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/layers/text/embedding.hpp"
#include "optimizers/networks/layers/text/gelu.hpp"
#include "optimizers/networks/layers/text/layer_norm.hpp"
#include "optimizers/networks/layers/text/linear.hpp"
#include "optimizers/networks/layers/text/low_rank.hpp"
#include "optimizers/networks/layers/text/silu.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"
#include "optimizers/reinforcement/policies/policy_layers.hpp"

namespace starling::optimizers {

namespace {

using sizes = onnx_graph::sizes;

constexpr float norm_epsilon = 1e-5F;  // of all normalisations here

/// One layer on its way into the graph.
struct translation {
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

  [[nodiscard]] std::string operator()(const convolution& c) const {
    const auto& o = c.details();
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
    const auto side = onnx_size(o.margin());
    return channels_last(
        to.add("Conv", {channels_first(x), weight, numbers({onnx_size(filters)}, turned.size())},
               {{"pads", sizes{side, side, side, side}},
                {"group", onnx_size(o.groups)},
                {"strides", sizes{onnx_size(o.stride), onnx_size(o.stride)}}}));
  }
  [[nodiscard]] std::string operator()(const dense& d) const {
    const std::size_t units = d.outputs().channels;
    const auto flat = reshape(x, {-1, onnx_size(in.size())});
    const auto y = to.add("Gemm",
                          {flat, numbers({onnx_size(units), onnx_size(in.size())}, 0),
                           numbers({onnx_size(units)}, units * in.size())},
                          {{"transB", std::int64_t{1}}});
    return reshape(y, {-1, 1, 1, onnx_size(units)});
  }
  [[nodiscard]] std::string operator()(const relu& /*r*/) const { return to.add("Relu", {x}); }
  [[nodiscard]] std::string operator()(const tanh_layer& /*t*/) const {
    return to.add("Tanh", {x});
  }
  [[nodiscard]] std::string operator()(const action_table& t) const {
    const auto [tables, states, actions] = t.extent();
    std::vector<float> sums(states * actions);
    for (std::size_t i = 0; i < tables * sums.size(); ++i) sums[i % sums.size()] += w[i];
    return to.add("MatMul", {x, to.constant({onnx_size(states), onnx_size(actions)}, sums)});
  }
  [[nodiscard]] std::string operator()(const dropout& /*d*/) const { return x; }
  [[nodiscard]] std::string operator()(const max_pooling& p) const {
    const sizes square{onnx_size(p.side()), onnx_size(p.side())};
    return channels_last(
        to.add("MaxPool", {channels_first(x)}, {{"kernel_shape", square}, {"strides", square}}));
  }
  [[nodiscard]] std::string operator()(const mean_pooling& /*p*/) const {
    return to.add("ReduceMean", {x}, {{"axes", sizes{1, 2}}});
  }
  [[nodiscard]] std::string operator()(const planes& /*p*/) const {
    return channels_last(
        reshape(x, {-1, onnx_size(in.channels), onnx_size(in.height), onnx_size(in.width)}));
  }
  [[nodiscard]] std::string operator()(const group_norm& g) const {
    const auto groups = onnx_size(g.groups());
    const std::vector<float> ones(g.groups(), 1);
    const std::vector<float> zeros(g.groups());
    const auto grouped = reshape(channels_first(x), {0, groups, -1});
    const auto normal = to.add("InstanceNormalization",
                               {grouped, to.constant({groups}, ones), to.constant({groups}, zeros)},
                               {{"epsilon", norm_epsilon}});
    const sizes picture{-1, onnx_size(in.channels), onnx_size(in.height), onnx_size(in.width)};
    return scaled(channels_last(reshape(normal, picture)), in.channels);
  }
  [[nodiscard]] std::string operator()(const batch_norm& /*b*/) const {
    const std::size_t n = in.channels;
    std::vector<float> factors(n);
    for (std::size_t i = 0; i < n; ++i) {
      factors[i] = 1 / std::sqrt(std::max(0.0F, w[3 * n + i]) + norm_epsilon);
    }
    const auto away = to.add("Sub", {x, numbers({onnx_size(n)}, 2 * n)});
    return scaled(to.add("Mul", {away, to.constant({onnx_size(n)}, factors)}), n);
  }
  [[nodiscard]] std::string operator()(const layer_norm& /*l*/) const {
    const std::size_t n = in.channels;
    return to.add("LayerNormalization", {x, numbers({onnx_size(n)}, 0), numbers({onnx_size(n)}, n)},
                  {{"epsilon", norm_epsilon}});
  }
  [[nodiscard]] std::string operator()(const gelu& /*g*/) const {
    const auto cube = to.add("Mul", {x, to.add("Mul", {x, x})});
    const auto inner = to.add("Add", {x, to.add("Mul", {cube, to.constant(0.044715F)})});
    const auto bent = to.add("Tanh", {to.add("Mul", {inner, to.constant(0.7978845608F)})});
    return to.add(
        "Mul", {to.add("Mul", {x, to.constant(0.5F)}), to.add("Add", {bent, to.constant(1.0F)})});
  }
  [[nodiscard]] std::string operator()(const silu& /*s*/) const {
    return to.add("Mul", {x, to.add("Sigmoid", {x})});
  }
  /// x times a weight that stands `offset` behind the first, and the bias behind that.
  [[nodiscard]] std::string product(const std::string& y, std::size_t offset,
                                    std::size_t units) const {
    const auto c = onnx_size(in.channels);
    const auto made = to.add("MatMul", {y, numbers({c, onnx_size(units)}, offset)});
    return to.add("Add", {made, numbers({onnx_size(units)}, offset + in.channels * units)});
  }
  [[nodiscard]] std::string operator()(const linear& l) const {
    return product(x, 0, l.outputs().channels);
  }
  [[nodiscard]] std::string operator()(const low_rank& l) const {
    const auto rank = onnx_size(l.rank());
    const auto blocks = l.layout();
    const auto narrow =
        to.add("MatMul", {x, numbers({onnx_size(in.channels), rank}, blocks[2].offset)});
    const auto units = onnx_size(l.outputs().channels);
    const auto beside = to.add("MatMul", {narrow, numbers({rank, units}, blocks[3].offset)});
    return to.add("Add", {(*this)(l.wide()), beside});
  }
  [[nodiscard]] std::string operator()(const attention& a) const {
    const std::size_t c = in.channels;
    const std::size_t places = in.pixels();
    const auto heads = onnx_size(a.heads());
    const auto width = onnx_size(c / a.heads());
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
  [[nodiscard]] std::string operator()(const embedding& e) const {
    const auto blocks = e.layout();
    const auto width = onnx_size(e.outputs().channels);
    const auto words = to.add("Gather", {numbers({onnx_size(blocks[0].shape[0]), width}, 0), x});
    const auto placed =
        to.add("Add", {words, numbers({onnx_size(in.width), width}, blocks[1].offset)});
    return reshape(placed, {-1, 1, onnx_size(in.width), width});
  }
  [[nodiscard]] std::string operator()(const chain& all) const {
    std::string y = x;
    layer_shape shape = in;
    const float* own = w;
    for (std::size_t i = 0; i < all.size(); ++i) {
      y = add_layer(all.at(i), shape, y, own, to);
      shape = all.at(i).outputs();
      own += all.at(i).dimension();
    }
    return y;
  }
  [[nodiscard]] std::string operator()(const residual& r) const {
    const auto body = (*this)(r.body());
    const auto* shortcut = r.shortcut();
    const auto beside =
        shortcut == nullptr ? x : add_layer(*shortcut, in, x, w + r.body().dimension(), to);
    return to.add("Add", {body, beside});
  }
  [[nodiscard]] std::string operator()(const tied_embedding& t) const {
    const auto words = (*this)(t.words());
    const auto shape = t.words().outputs();
    const std::size_t own = t.words().dimension();
    const auto said = add_layer(t.body(), shape, words, w + own, to);
    const auto tokens = onnx_size(t.outputs().channels);
    const auto turned = to.add("Transpose", {numbers({tokens, onnx_size(shape.channels)}, 0)},
                               {{"perm", sizes{1, 0}}});
    return to.add("MatMul", {said, turned});
  }
};

template <class... Kinds>
std::string first_of(const layer& one, const translation& into) {
  std::string made;
  const auto attempt = [&](const auto* kind) {
    if (kind != nullptr) made = into(*kind);
    return kind != nullptr;
  };
  (void)(attempt(dynamic_cast<const Kinds*>(&one)) || ...);
  return made;
}

}  // namespace

std::string add_layer(const layer& one, const layer_shape& inputs, const std::string& input,
                      const float* parameters, onnx_graph& to) {
  using namespace optimizers;
  auto made = first_of<convolution, dense, relu, dropout, max_pooling, mean_pooling, planes,
                       group_norm, batch_norm, layer_norm, gelu, silu, linear, low_rank, attention,
                       embedding, chain, residual, tied_embedding, tanh_layer, action_table>(
      one, {inputs, input, parameters, to});
  if (made.empty())
    throw std::invalid_argument("there is nothing like '" + one.name() + "' in ONNX");
  return made;
}

}  // namespace starling::optimizers
