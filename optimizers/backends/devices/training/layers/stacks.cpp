#include <ranges>
#include <utility>
#include <variant>

#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

/// A kind is supported exactly if lowering.hpp declares a `lower` for it.
template <class Kind>
// NOLINTNEXTLINE(misc-no-recursion): as deep as blocks are nested
lowered_layer lower_or_reject(plan_builder& b, const Kind& kind, const flow& inputs,
                              const layer_site& site) {
  if constexpr (requires { lower(b, kind, inputs, site); }) {
    return lower(b, kind, inputs, site);
  } else {
    throw unsupported_layer(site.source != nullptr ? "the layer " + site.source->name()
                                                   : "a layer without a name");
  }
}

}  // namespace

lowered_layer in_sequence(std::vector<lowered_layer> parts) {
  const flow outputs = parts.back().outputs;
  auto backward = [parts = std::move(parts)](const flow& above) {
    flow deltas = above;
    for (const auto& part : parts | std::views::reverse) {
      if (part.outputs.needs_deltas) deltas = part.backward(deltas);
    }
    return deltas;
  };
  return {.outputs = outputs, .backward = std::move(backward)};
}

lowered_layer side_by_side(plan_builder& b, const lowered_layer& later,
                           const lowered_layer& earlier, const flow& inputs) {
  const auto backward = [=, &b](const flow& deltas) {
    const flow aside = earlier.outputs.needs_deltas ? earlier.backward(deltas.shared()) : flow{};
    const flow through = later.outputs.needs_deltas ? later.backward(deltas.shared()) : flow{};
    return inputs.needs_deltas ? sum_of(b, through, aside) : flow{};
  };
  return {.outputs = sum_of(b, later.outputs, earlier.outputs), .backward = backward};
}

// NOLINTNEXTLINE(misc-no-recursion): as deep as blocks are nested
lowered_layer lower(plan_builder& b, const layer_kind::chain& kind, const flow& inputs,
                    const layer_site& site) {
  std::vector<lowered_layer> parts;
  flow now = inputs;
  for (const auto& part : kind.parts) {
    layer_site own{
        .parameters = site.parameters + part.offset, .path = site.path, .source = part.source};
    own.path.push_back(static_cast<std::uint32_t>(parts.size()));
    // NOLINTNEXTLINE(misc-no-recursion)
    const auto lower_part = [&](const auto& one) { return lower_or_reject(b, one, now, own); };
    parts.push_back(std::visit(lower_part, part.description.kind));
    now = parts.back().outputs;
  }
  if (parts.empty()) return {.outputs = inputs, .backward = std::identity{}};
  return in_sequence(std::move(parts));
}

// NOLINTNEXTLINE(misc-no-recursion): as deep as blocks are nested
lowered_layer lower(plan_builder& b, const layer_kind::residual& kind, const flow& inputs,
                    const layer_site& site) {
  lowered_layer shortcut{.outputs = inputs.shared(), .backward = std::identity{}};
  if (kind.shortcut) {
    layer_site own = site;
    own.parameters += kind.shortcut_offset;
    shortcut = lower_or_reject(b, *kind.shortcut, inputs.shared(), own);
  }
  return side_by_side(b, lower(b, kind.body, inputs.shared(), site), shortcut, inputs);
}

}  // namespace starling::optimizers::devices
