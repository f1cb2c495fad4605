#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/operation.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

enum class recurrent_cell : unsigned char { rnn, gru, lstm };

/// RNN, GRU and LSTM as https://onnx.ai/onnx/operators/ defines them. Inputs: X, W, R, B,
/// sequence_lens, initial_h, and for LSTM initial_c and P.
class recurrent_layer {
 public:
  recurrent_layer(const onnx_call& call, recurrent_cell cell)
      : call_(call),
        cell_(cell),
        batch_first_(call.whole("layout", 0) != 0),
        x_(time_first(call.reals(0))) {
    const auto direction = call.text("direction", "forward");
    reverse_ = direction == "reverse";
    const std::int64_t directions = direction == "bidirectional" ? 2 : 1;
    const std::int64_t gates = cell == recurrent_cell::lstm  ? 4
                               : cell == recurrent_cell::gru ? 3
                                                             : 1;
    require(call.reals(2).shape.size() == 3, "R does not have three axes");
    const std::int64_t hidden = call.at(2).shape[2];
    const std::int64_t batch = x_.shape[1];
    const auto has_shape = [&](std::size_t input, const onnx_shape& shape) {
      return !call.has(input) || call.reals(input).shape == shape;
    };
    require(call.reals(1).shape == onnx_shape{directions, gates * hidden, x_.shape[2]} &&
                has_shape(2, {directions, gates * hidden, hidden}) &&
                has_shape(3, {directions, 2 * gates * hidden}) &&
                has_shape(7, {directions, 3 * hidden}),
            "its weights do not fit its input");
    require(!call.has(4) || std::cmp_equal(call.at(4).wholes.size(), batch),
            "sequence_lens does not fit its input");
    require(call.whole("input_forget", 0) == 0, "input_forget is not supported");
    read_activations(directions);
    const auto state = [&](std::size_t input) {
      const onnx_shape shape{directions, batch, hidden};
      auto out = call.has(input) ? time_first(call.reals(input)) : real_tensor(shape);
      require(out.shape == shape, "its initial state does not fit its input");
      return out;
    };
    h_ = state(5);
    c_ = state(6);
    y_ = real_tensor({x_.shape[0], directions, batch, hidden});
    hidden_ = static_cast<std::size_t>(hidden);
    rows_ = static_cast<std::size_t>(gates * hidden);
  }

  /// Y, Y_h and Y_c.
  std::vector<onnx_tensor> run() && {
    const auto steps = static_cast<std::size_t>(y_.shape[0]);
    const auto directions = static_cast<std::size_t>(y_.shape[1]);
    const auto batch = static_cast<std::size_t>(y_.shape[2]);
    const auto width = static_cast<std::size_t>(x_.shape[2]);
    for (std::size_t d = 0; d < directions; ++d) {
      for (std::size_t n = 0; n < batch; ++n) {
        const auto length = call_.has(4) ? static_cast<std::size_t>(call_.at(4).wholes[n]) : steps;
        require(length <= steps, "sequence_lens exceeds its input");
        const auto h = std::span(h_.numbers).subspan((d * batch + n) * hidden_, hidden_);
        const auto c = std::span(c_.numbers).subspan((d * batch + n) * hidden_, hidden_);
        for (std::size_t k = 0; k < length; ++k) {
          const std::size_t t = reverse_ || d == 1 ? length - 1 - k : k;
          step(d, std::span(x_.numbers).subspan((t * batch + n) * width, width), h, c);
          std::ranges::copy(h, y_.numbers.data() + ((t * directions + d) * batch + n) * hidden_);
        }
      }
    }
    if (!batch_first_) return {std::move(y_), std::move(h_), std::move(c_)};
    return {transposed(y_, {2, 0, 1, 3}), transposed(h_, {1, 0, 2}), transposed(c_, {1, 0, 2})};
  }

 private:
  void require(bool holds, const char* otherwise) const {
    if (!holds) throw std::runtime_error(call_.node.operation + ": " + otherwise);
  }

  [[nodiscard]] onnx_tensor time_first(const onnx_tensor& x) const {
    require(x.shape.size() == 3, "an input does not have three axes");
    return batch_first_ ? transposed(x, {1, 0, 2}) : x;
  }

  void read_activations(std::int64_t directions) {
    const auto given = call_.node.attributes.find("activations");
    if (given == call_.node.attributes.end()) return;
    const auto& names = given->second.texts;
    relu_ = cell_ == recurrent_cell::rnn && !names.empty() && names.front() == "Relu";
    std::vector<std::string> supported;
    for (std::int64_t d = 0; d < directions; ++d) {
      if (cell_ != recurrent_cell::rnn) supported.emplace_back("Sigmoid");
      supported.insert(supported.end(), cell_ == recurrent_cell::lstm ? 2 : 1,
                       relu_ ? "Relu" : "Tanh");
    }
    require(names == supported, "its activations are not supported");
  }

  /// weights × x + bias, for all gates. `input`: 1 for W, 2 for R.
  [[nodiscard]] std::vector<float> affine(std::size_t input, std::size_t direction,
                                          std::span<const float> x) const {
    std::vector<float> out(rows_);
    for (std::size_t row = 0; row < rows_; ++row) {
      const float* const weights =
          call_.at(input).numbers.data() + (direction * rows_ + row) * x.size();
      const float bias =
          call_.has(3) ? call_.at(3).numbers[(2 * direction + input - 1) * rows_ + row] : 0;
      out[row] = std::inner_product(x.begin(), x.end(), weights, bias);
    }
    return out;
  }

  [[nodiscard]] float clipped(float x) const { return std::min(std::max(x, -clip_), clip_); }
  [[nodiscard]] float gate(float x) const { return 1 / (1 + std::exp(-clipped(x))); }
  [[nodiscard]] float activation(float x) const {
    return relu_ ? std::max(0.0F, clipped(x)) : std::tanh(clipped(x));
  }

  void step(std::size_t direction, std::span<const float> x, std::span<float> h,
            std::span<float> c) const {
    const auto from_x = affine(1, direction, x);
    const auto from_h = affine(2, direction, h);
    if (cell_ == recurrent_cell::gru) return gru_step(direction, from_x, from_h, h);
    for (std::size_t i = 0; i < hidden_; ++i) {
      const auto sum = [&](std::size_t g) {
        return from_x[g * hidden_ + i] + from_h[g * hidden_ + i];
      };
      if (cell_ == recurrent_cell::rnn) {
        h[i] = activation(sum(0));
        continue;
      }
      // The gates are in the order input, output, forget, cell.
      const auto with_peephole = [&](std::size_t g) {
        const float p = call_.has(7) ? call_.at(7).numbers[(3 * direction + g) * hidden_ + i] : 0;
        return gate(sum(g) + p * c[i]);
      };
      c[i] = with_peephole(2) * c[i] + with_peephole(0) * activation(sum(3));
      h[i] = with_peephole(1) * std::tanh(c[i]);
    }
  }

  /// The gates are in the order update, reset, hidden.
  void gru_step(std::size_t direction, const std::vector<float>& from_x,
                const std::vector<float>& from_h, std::span<float> h) const {
    const bool linear_first = call_.whole("linear_before_reset", 0) != 0;
    std::vector<float> reset(hidden_);
    for (std::size_t i = 0; i < hidden_; ++i) {
      reset[i] = gate(from_x[hidden_ + i] + from_h[hidden_ + i]) *
                 (linear_first ? from_h[2 * hidden_ + i] : h[i]);
    }
    const auto from_reset = linear_first ? std::vector<float>() : affine(2, direction, reset);
    for (std::size_t i = 0; i < hidden_; ++i) {
      const float update = gate(from_x[i] + from_h[i]);
      const float recurrent = linear_first ? reset[i] : from_reset[2 * hidden_ + i];
      h[i] = (1 - update) * activation(from_x[2 * hidden_ + i] + recurrent) + update * h[i];
    }
  }

  const onnx_call& call_;
  recurrent_cell cell_;
  bool batch_first_;
  bool reverse_ = false;
  bool relu_ = false;
  float clip_ = call_.real("clip", std::numeric_limits<float>::infinity());
  std::size_t hidden_ = 0;
  std::size_t rows_ = 0;  ///< Gates × hidden.
  onnx_tensor x_;         ///< Shape: steps × batch × inputs.
  onnx_tensor h_, c_;     ///< Shape: directions × batch × hidden.
  onnx_tensor y_;         ///< Shape: steps × directions × batch × hidden.
};

template <recurrent_cell Cell>
std::vector<onnx_tensor> recurrent_operation(const onnx_call& c) {
  return recurrent_layer(c, Cell).run();
}

std::vector<onnx_tensor> split_operation(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto axis = axis_of(c.whole("axis", 0), from.shape.size());
  const auto size = from.shape[axis];
  auto lengths = c.wholes_or_input("split", 1);
  if (lengths.empty()) {  // equal parts; the last may be shorter
    const auto parts = std::ssize(c.node.outputs);
    if (parts == 0) throw std::runtime_error("Split has no output");
    lengths.assign(c.node.outputs.size(), (size + parts - 1) / parts);
    lengths.back() = size - lengths.front() * (parts - 1);
  }
  std::vector<onnx_tensor> out;
  std::int64_t begin = 0;
  for (const auto length : lengths) {
    if (length < 0 || length > size - begin)
      throw std::runtime_error("Split: the parts are too long");
    const auto integer = [](std::int64_t x) { return onnx_tensor{{1}, {}, {x}, true}; };
    const onnx_tensor starts = integer(begin);
    const onnx_tensor ends = integer(begin += length);
    const onnx_tensor axes = integer(static_cast<std::int64_t>(axis));
    const std::vector<const onnx_tensor*> inputs{&from, &starts, &ends, &axes};
    out.push_back(find_operation("Slice")({c.node, inputs, c.version}));
  }
  return out;
}

}  // namespace

onnx_multi_table sequence_operations() {
  return {{"RNN", recurrent_operation<recurrent_cell::rnn>},
          {"GRU", recurrent_operation<recurrent_cell::gru>},
          {"LSTM", recurrent_operation<recurrent_cell::lstm>},
          {"Split", split_operation}};
}

}  // namespace starling::optimizers
