#include "optimizers/onnx/operators/resampling.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>

#include "optimizers/onnx/operators/elements.hpp"

namespace starling::optimizers {

namespace {

/// Gives an axis a new size. `source(i)` is the old position of the new position i, or -1 for
/// `fill`.
template <class Source>
onnx_tensor resampled(const onnx_tensor& from, std::size_t axis, std::int64_t size,
                      const onnx_tensor& fill, const Source& source) {
  onnx_shape shape = from.shape;
  shape[axis] = size;
  onnx_tensor out = zeros_like(from, std::move(shape));
  const auto inner = static_cast<std::int64_t>(layout_around(from.shape, axis).inner);
  const auto copy = [&](const auto& in, const auto& value, auto& to) {
    auto next = to.begin();
    for (std::int64_t i = 0; next != to.end(); ++i) {
      const std::int64_t at = source(i % size);
      next = at < 0 ? std::fill_n(next, inner, value[0])
                    : std::copy_n(in.begin() + (i / size * from.shape[axis] + at) * inner, inner,
                                  next);
    }
  };
  visit_elements(copy, from, fill, out);
  return out;
}

onnx_shape given_or_all_axes(onnx_shape axes, const onnx_tensor& of) {
  if (!axes.empty()) return axes;
  axes.resize(of.shape.size());
  std::iota(axes.begin(), axes.end(), 0);
  return axes;
}

std::int64_t padding_source(const std::string& mode, std::int64_t at, std::int64_t size) {
  if (at >= 0 && at < size) return at;
  if (mode == "constant") return -1;
  if (size == 0) throw std::runtime_error("Pad: an empty axis needs the mode constant");
  if (mode == "edge" || size == 1) return at < 0 ? 0 : size - 1;
  const auto period = mode == "wrap" ? size : 2 * size - 2;
  at = (at % period + period) % period;
  return at < size ? at : period - at;
}

onnx_tensor pad_operation(const onnx_call& c) {
  constexpr std::int64_t pad_max = 1 << 30;
  onnx_tensor out = c.at(0);
  const auto pads = c.wholes_or_input("pads", 1);
  const auto axes = given_or_all_axes(c.wholes_or_input("axes", 3), out);
  const auto mode = c.text("mode", "constant");
  const auto fill =
      c.has(2) ? c.at(2) : converted({{}, {c.real("value", 0)}, {}, false}, out.element());
  require_same_type(c, out, fill);
  if (pads.size() != 2 * axes.size() || fill.size() != 1) {
    throw std::runtime_error("Pad needs two sizes for each axis, and one value");
  }
  for (std::size_t k = 0; k < axes.size(); ++k) {
    const auto axis = axis_of(axes[k], out.shape.size());
    const auto before = pads[k], after = pads[k + axes.size()], size = out.shape[axis];
    if (std::min(before, after) < (mode == "constant" ? -size : 0) ||
        std::max(before, after) > pad_max) {
      throw std::runtime_error("Pad: a size is out of range for the mode " + mode);
    }
    if (before == 0 && after == 0) continue;
    out = resampled(out, axis, before + size + after, fill,
                    [&](std::int64_t i) { return padding_source(mode, i - before, size); });
  }
  return out;
}

onnx_tensor resized_axis(const onnx_call& c, const onnx_tensor& from, std::size_t axis,
                         std::int64_t size, float scale) {
  if (from.shape[axis] == 0) throw std::runtime_error("Resize of an empty axis");
  const auto last = static_cast<float>(from.shape[axis] - 1);
  const auto mapping = c.text("coordinate_transformation_mode", "half_pixel");
  if (mapping == "align_corners" &&
      std::abs(scale * (last + 1) - static_cast<float>(size)) > 1e-3F) {
    // The standard's test cases and ONNX Runtime disagree here.
    throw std::runtime_error("Resize: with align_corners, a scale must give a whole size");
  }
  const auto position = [&](std::int64_t i) {
    const auto x = static_cast<float>(i);
    if (mapping == "asymmetric") return std::min(x / scale, last);
    if (size == 1 && mapping != "half_pixel") return 0.0F;
    if (mapping == "align_corners") return x * last / static_cast<float>(size - 1);
    return std::clamp((x + 0.5F) / scale - 0.5F, 0.0F, last);
  };
  const auto nearest = [&](const std::string& rounding) {
    const float shift = rounding.starts_with("round") ? 0.5F : 0.0F;
    const bool up = rounding == "ceil" || rounding == "round_prefer_floor";
    return resampled(from, axis, size, zeros_like(from, {}), [&](std::int64_t i) {
      const float at = up ? std::ceil(position(i) - shift) : std::floor(position(i) + shift);
      return std::min(truncated_integer(at), from.shape[axis] - 1);
    });
  };
  if (c.text("mode", "nearest") == "nearest")
    return nearest(c.text("nearest_mode", "round_prefer_floor"));
  onnx_tensor out = nearest("floor");
  const onnx_tensor above = nearest("ceil");
  const auto inner = layout_around(out.shape, axis).inner;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const float at = position(static_cast<std::int64_t>(i / inner) % size);
    out.numbers[i] = std::lerp(out.numbers[i], above.numbers[i], at - std::floor(at));
  }
  return out;
}

onnx_tensor resize_operation(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  const auto axes = given_or_all_axes(c.wholes("axes"), out);
  const auto scales = c.has(2) ? c.at(2).numbers : std::vector<float>();
  const auto sizes = c.wholes_or_input("sizes", 3);
  if (scales.empty() == sizes.empty() || scales.size() + sizes.size() != axes.size()) {
    throw std::runtime_error("Resize needs opset 11 or later, and a scale or a size for each axis");
  }
  for (std::size_t k = 0; k < axes.size(); ++k) {
    const auto axis = axis_of(axes[k], out.shape.size());
    const auto before = static_cast<float>(out.shape[axis]);
    const float scale = sizes.empty() ? scales[k] : static_cast<float>(sizes[k]) / before;
    if (!(scale > 0 && scale < 0x1p30F))
      throw std::runtime_error("Resize: a scale is out of range");
    if (scale == 1) continue;
    out = resized_axis(c, out, axis, sizes.empty() ? truncated_integer(scale * before) : sizes[k],
                       scale);
  }
  return out;
}

}  // namespace

onnx_table resampling_operations() {
  return {{"Pad", pad_operation}, {"Resize", resize_operation}};
}

}  // namespace starling::optimizers
