#include <algorithm>
#include <limits>
#include <stdexcept>

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

namespace {

/// How a window goes over one direction of a picture.
struct walk {
  std::int64_t size = 0;    ///< Of the picture.
  std::int64_t window = 0;  ///< Numbers that it sees …
  std::int64_t apart = 1;   ///< … so far from each other.
  std::int64_t step = 1;
  std::int64_t before = 0;  ///< Zeros around the picture.
  std::int64_t after = 0;

  [[nodiscard]] std::int64_t seen() const { return (window - 1) * apart + 1; }
  /// The cells of a window within the image and its padding. Rounding up lets the last one
  /// overhang.
  [[nodiscard]] std::int64_t padded_cells(std::int64_t place) const {
    return std::min(window, (size + before + after - place * step + apart - 1) / apart);
  }
  [[nodiscard]] std::int64_t places(bool round_up) const {
    const auto room = size + before + after - seen();
    const auto overhang = round_up ? step - 1 : 0;
    if (room + overhang < 0) return 0;
    auto count = (room + overhang) / step + 1;
    // No window begins behind the picture.
    if (round_up && (count - 1) * step >= size + before) --count;
    return count;
  }
};

/// Both directions of a picture: examples × channels × height × width.
struct frame {
  walk down, along;
  std::int64_t pictures = 0, channels = 0;

  frame(const onnx_call& c, const onnx_shape& window) {
    const auto& shape = c.reals(0).shape;
    if (shape.size() != 4 || window.size() != 2) {
      throw std::runtime_error(c.node.operation + ": only one and two dimensions are supported");
    }
    const auto steps = c.wholes("strides", {1, 1}), apart = c.wholes("dilations", {1, 1});
    auto pads = c.wholes("pads", {0, 0, 0, 0});
    if (steps.size() != 2 || apart.size() != 2 || pads.size() != 4) {
      throw std::runtime_error(c.node.operation + ": its attributes have other sizes");
    }
    pictures = shape[0];
    channels = shape[1];
    down = {shape[2], window[0], apart[0], steps[0], pads[0], pads[2]};
    along = {shape[3], window[1], apart[1], steps[1], pads[1], pads[3]};
    for (walk* one : {&down, &along}) {
      constexpr std::int64_t most = 65'536;
      for (const auto x : {one->window, one->apart, one->step}) {
        if (x < 1 || x > most) throw std::runtime_error(c.node.operation + ": a window of no size");
      }
      if (one->before < 0 || one->after < 0 || one->before > most || one->after > most) {
        throw std::runtime_error(c.node.operation + ": negative pads");
      }
      fit(*one, c);
    }
  }
  /// As many outputs as inputs, or steps.
  static void fit(walk& one, const onnx_call& c) {
    const auto found = c.node.attributes.find("auto_pad");
    if (found == c.node.attributes.end()) return;
    const std::string& how = found->second.text;
    if (how != "SAME_UPPER" && how != "SAME_LOWER") return;
    const auto places = (one.size + one.step - 1) / one.step;
    const auto all = std::max<std::int64_t>(0, (places - 1) * one.step + one.seen() - one.size);
    one.before = how == "SAME_UPPER" ? all / 2 : all - all / 2;
    one.after = all - one.before;
  }
};

/// Calls see(window's number, picture's place) for what a window sees at a place of the outputs.
template <class See>
void look(const walk& w, std::int64_t place, const See& see) {
  for (std::int64_t k = 0; k < w.window; ++k) {
    const auto at = place * w.step - w.before + k * w.apart;
    if (at >= 0 && at < w.size) see(k, at);
  }
}

onnx_tensor convolve(const onnx_call& c) {
  const onnx_tensor& x = c.reals(0);
  const onnx_tensor& w = c.reals(1);
  if (w.shape.size() != 4)
    throw std::runtime_error("Conv: only one and two dimensions are supported");
  const frame f(c, {w.shape[2], w.shape[3]});
  const auto groups = c.whole("group", 1), filters = w.shape[0], seen = w.shape[1];
  if (groups < 1 || filters % groups != 0 || seen * groups != f.channels) {
    throw std::runtime_error("Conv: the weights are for other channels");
  }
  if (c.has(2) && c.reals(2).size() != static_cast<std::size_t>(filters)) {
    throw std::runtime_error("Conv: another number of biases");
  }
  const auto high = f.down.places(false), wide = f.along.places(false);
  onnx_tensor out = real_tensor({f.pictures, filters, high, wide});
  float* to = out.numbers.data();
  for (std::int64_t n = 0; n < f.pictures; ++n) {
    for (std::int64_t m = 0; m < filters; ++m) {
      const auto first = m / (filters / groups) * seen;
      for (std::int64_t i = 0; i < high; ++i) {
        for (std::int64_t j = 0; j < wide; ++j, ++to) {
          float sum = c.has(2) ? c.at(2).numbers[static_cast<std::size_t>(m)] : 0;
          for (std::int64_t k = 0; k < seen; ++k) {
            const float* const picture =
                x.numbers.data() + (n * f.channels + first + k) * f.down.size * f.along.size;
            const float* const weights =
                w.numbers.data() + (m * seen + k) * f.down.window * f.along.window;
            look(f.down, i, [&](std::int64_t a, std::int64_t row) {
              look(f.along, j, [&](std::int64_t b, std::int64_t column) {
                sum += weights[a * f.along.window + b] * picture[row * f.along.size + column];
              });
            });
          }
          *to = sum;
        }
      }
    }
  }
  return out;
}

/// Turns a walk over the input into that of the convolution which maps the output back to it.
walk transposed_walk(walk input, std::int64_t extra) {
  if (extra < 0 || extra >= std::max(input.step, input.apart)) {
    throw std::runtime_error("ConvTranspose: output_padding must be below the stride");
  }
  input.size = (input.size - 1) * input.step + extra + input.seen() - input.before - input.after;
  return input;
}

onnx_tensor transposed_convolution(const onnx_call& c) {
  const onnx_tensor& w = c.reals(1);
  const auto extra = c.wholes("output_padding", {0, 0});
  if (w.shape.size() != 4 || extra.size() != 2) {
    throw std::runtime_error("ConvTranspose: only one and two dimensions are supported");
  }
  const frame f(c, {w.shape[2], w.shape[3]});
  const auto groups = c.whole("group", 1), filters = w.shape[1];
  if (groups < 1 || groups > f.channels || w.shape[0] != f.channels || f.channels % groups != 0 ||
      (c.has(2) && c.reals(2).shape != onnx_shape{groups * filters})) {
    throw std::runtime_error("ConvTranspose: the weights or biases are for other channels");
  }
  const walk down = transposed_walk(f.down, extra[0]), along = transposed_walk(f.along, extra[1]);
  onnx_tensor out = real_tensor({f.pictures, groups * filters, down.size, along.size});
  const auto area = down.size * along.size, inputs = f.down.size * f.along.size;
  for (std::int64_t plane = 0; plane * area < std::ssize(out.numbers); ++plane) {
    float* const to = out.numbers.data() + plane * area;
    if (c.has(2))
      std::fill_n(to, area, c.at(2).numbers[static_cast<std::size_t>(plane % out.shape[1])]);
    for (std::int64_t k = 0; k < f.channels / groups; ++k) {
      const auto source = plane / filters * (f.channels / groups) + k;
      const float* const x = c.at(0).numbers.data() + source * inputs;
      const float* const weights =
          w.numbers.data() +
          (source % f.channels * filters + plane % filters) * down.window * along.window;
      for (std::int64_t i = 0; i < inputs; ++i) {
        look(down, i / f.along.size, [&](std::int64_t a, std::int64_t row) {
          look(along, i % f.along.size, [&](std::int64_t b, std::int64_t column) {
            to[row * along.size + column] += x[i] * weights[a * along.window + b];
          });
        });
      }
    }
  }
  return out;
}

/// Pool is given each number that a window sees, and says what becomes of them.
template <class Pool>
onnx_tensor pool(const onnx_call& c) {
  const frame f(c, c.wholes("kernel_shape"));
  const bool round_up = c.whole("ceil_mode", 0) != 0;
  const bool zeros = c.whole("count_include_pad", 0) != 0;
  const auto high = f.down.places(round_up), wide = f.along.places(round_up);
  onnx_tensor out = real_tensor({f.pictures, f.channels, high, wide});
  float* to = out.numbers.data();
  for (std::int64_t n = 0; n < f.pictures * f.channels; ++n) {
    const float* const picture = c.at(0).numbers.data() + n * f.down.size * f.along.size;
    for (std::int64_t i = 0; i < high; ++i) {
      for (std::int64_t j = 0; j < wide; ++j, ++to) {
        Pool seen;
        look(f.down, i, [&](std::int64_t, std::int64_t row) {
          look(f.along, j, [&](std::int64_t, std::int64_t column) {
            seen.take(picture[row * f.along.size + column]);
          });
        });
        *to = seen.result(zeros ? f.down.padded_cells(i) * f.along.padded_cells(j) : 0);
      }
    }
  }
  return out;
}

struct largest {
  float most = -std::numeric_limits<float>::infinity();
  void take(float x) { most = std::max(most, x); }
  [[nodiscard]] float result(std::int64_t /*of*/) const { return most; }
};
struct average {
  float sum = 0;
  std::int64_t count = 0;
  void take(float x) {
    sum += x;
    ++count;
  }
  /// `of`: how many there would be, with the zeros around the picture; 0: these do not count.
  [[nodiscard]] float result(std::int64_t of) const {
    return sum / static_cast<float>(std::max<std::int64_t>(1, of > 0 ? of : count));
  }
};

/// Of each channel one number.
template <class Pool>
onnx_tensor pool_all(const onnx_call& c) {
  onnx_shape shape = c.reals(0).shape;
  if (shape.size() < 3) throw std::runtime_error(c.node.operation + ": no pictures");
  std::fill(shape.begin() + 2, shape.end(), 1);
  onnx_tensor out = real_tensor(shape);
  const std::size_t each = c.at(0).size() / std::max<std::size_t>(1, out.size());
  for (std::size_t i = 0; i < out.size(); ++i) {
    Pool seen;
    for (std::size_t k = 0; k < each; ++k) seen.take(c.at(0).numbers[i * each + k]);
    out.numbers[i] = seen.result(0);
  }
  return out;
}

/// Runs an operator for two dimensions on signals of one, as on images of height 1.
template <onnx_operation Operation>
onnx_tensor in_one_or_two_dimensions(const onnx_call& c) {
  if (c.reals(0).shape.size() != 3) return Operation(c);
  onnx_node node = c.node;
  for (auto& [name, attribute] : node.attributes) {
    auto& values = attribute.wholes;
    if (name == "pads" && values.size() == 2) {
      values = {0, values[0], 0, values[1]};
    } else if (name == "kernel_shape" || name == "strides" || name == "dilations") {
      values.insert(values.begin(), 1);
    } else if (name == "output_padding") {
      values.insert(values.begin(), 0);
    }
  }
  std::vector<onnx_tensor> raised(c.inputs.size());
  std::vector<const onnx_tensor*> inputs(c.inputs.begin(), c.inputs.end());
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    if (!c.has(i) || c.at(i).shape.size() != 3) continue;
    raised[i] = c.at(i);
    raised[i].shape.insert(raised[i].shape.begin() + 2, 1);
    inputs[i] = &raised[i];
  }
  onnx_tensor out = Operation({node, inputs, c.version});
  out.shape.erase(out.shape.begin() + 2);
  return out;
}

}  // namespace

onnx_table picture_operations() {
  return {{"Conv", in_one_or_two_dimensions<convolve>},
          {"ConvTranspose", in_one_or_two_dimensions<transposed_convolution>},
          {"MaxPool", in_one_or_two_dimensions<pool<largest>>},
          {"AveragePool", in_one_or_two_dimensions<pool<average>>},
          {"GlobalMaxPool", pool_all<largest>},
          {"GlobalAveragePool", pool_all<average>}};
}

}  // namespace starling::optimizers
