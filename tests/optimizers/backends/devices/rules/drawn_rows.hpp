#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "aggregation/row_matrix.hpp"
#include "messages/types/random.hpp"
#include "optimizers/backends/devices/rules/kernel_arithmetic.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"
#include "tests/support/devices.hpp"

namespace drawn_rows {

namespace gpu = starling::optimizers::devices;
using starling::aggregation::row_matrix;
using starling::messages::random_source;
using starling::messages::tensor;

enum class kind : std::uint8_t { plain, ties, huge, subnormal, all_scales };
inline constexpr std::array kinds{kind::plain, kind::ties, kind::huge, kind::subnormal,
                                  kind::all_scales};

inline tensor row(random_source& random, std::size_t size, kind of) {
  constexpr std::array few{0.0, -0.0, -0.0, 1.0, -1.0};
  constexpr std::array scales{1e-44, 1e-20, 1.0, 1.0, 1.0, 1e20};
  const double scale = scales.at(random.below(scales.size()));
  tensor drawn(size);
  for (float& value : drawn.mutate()) {
    double x = random.normal() + 0.3;
    if (of == kind::ties) x = few.at(random.below(few.size()));
    if (of == kind::huge) x = std::clamp(x * 2e38, -3.4028234e38, 3.4028234e38);
    if (of == kind::subnormal) x *= 1e-44;
    if (of == kind::all_scales) x *= scale;
    value = static_cast<float>(x);
  }
  return drawn;
}

/// The same elements on the device alone, as a kernel leaves them, so that a read is counted.
inline tensor only_on(gpu::device& on, const tensor& values) {
  if (values.empty()) return values;
  const auto held = on.allocate(values.bytes().size());
  on.upload(values.bytes(), held->first());
  return gpu::tensor_at(on, held, held->first(), values.size(), std::nullopt);
}

/// A device that claims to have less than it has.
struct lesser_device final : support::forwarding_device {
  using forwarding_device::forwarding_device;
  [[nodiscard]] const gpu::device_facts& facts() const override { return told; }
  gpu::device_facts told = inner()->facts();
};

/// The same rows for the processor and for a device.
struct matrices {
  row_matrix host;
  row_matrix device;
};

struct shape {
  std::size_t rows = 0;
  std::size_t columns = 0;
  kind of = kind::plain;
  std::size_t scratch_bytes = std::size_t{1} << 20U;
};

inline matrices both(const std::shared_ptr<gpu::device>& on, const shape& wanted) {
  static const starling::aggregation::kernels::in_order one_thread;
  random_source random(wanted.rows * 31 + wanted.columns);
  const std::size_t stride = (wanted.columns + 15) / 16 * 16;
  tensor all(wanted.rows * stride);
  std::vector<tensor> here;
  for (std::size_t i = 0; i < wanted.rows; ++i) {
    here.push_back(row(random, wanted.columns, wanted.of));
    std::ranges::copy(here.back().values(), all.mutate().subspan(i * stride).begin());
  }
  all = only_on(*on, all);
  std::vector<tensor> there;
  for (std::size_t i = 0; i < wanted.rows; ++i)
    there.push_back(all.slice(i * stride, wanted.columns));
  return {.host = {std::move(here), one_thread},
          .device = {std::move(there), one_thread,
                     gpu::make_kernel_arithmetic(on, wanted.scratch_bytes)}};
}

}  // namespace drawn_rows
