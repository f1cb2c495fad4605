#include "optimizers/backends/devices/training/plan/plan_builder.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <ranges>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/training/plan/array_offsets.hpp"
#include "optimizers/backends/devices/training/plan/library_products.hpp"

namespace starling::optimizers::devices {

namespace {

std::array<std::uint32_t, 3> plane_of(std::size_t x, std::size_t y) {
  return {static_cast<std::uint32_t>(x), static_cast<std::uint32_t>(y), 1};
}

/// As `PLACE` of pass.cl reads it.
std::uint64_t encoded(const place& at, std::span<const std::size_t> offsets) {
  const std::size_t first = at.in == space::workspace ? offsets[at.array] : 0;
  return (std::uint64_t{std::to_underlying(at.in)} << 56U) | (first + at.offset);
}

kernel_call with_its_epilogue(const extensible_call& whole) {
  kernel_call call = whole.call;
  call.constants.insert({{"ADDS", whole.addend.has_value()},
                         {"CURVE", std::to_underlying(whole.activation)},
                         {"SLOPE", std::to_underlying(whole.slope)},
                         {"KEEPS", whole.kept && whole.slope == curve::none}});
  call.arguments.insert(call.arguments.end(),
                        {whole.to, whole.addend.value_or(place{}), whole.kept.value_or(place{})});
  return call;
}

}  // namespace

plan_builder::plan_builder(const model_description& described, plan_options options)
    : options_(std::move(options)) {
  for (const auto& one : described.blocks) {
    if (one.parameters.size() == 0) continue;
    block own{.parameters = one.parameters};
    if (!one.is_fixed) {
      own.state = learning::pending;
      own.parameters.offset = std::exchange(dimension_, dimension_ + one.parameters.size());
    }
    blocks_.emplace(one.parameters.offset, std::move(own));
  }
}

place plan_builder::array(std::size_t elements) {
  constexpr std::size_t alignment = 64;
  array_sizes_.push_back(parts_of(elements, alignment) * alignment);
  return {.in = space::workspace, .array = array_sizes_.size() - 1};
}

place plan_builder::constants(std::span<const std::uint32_t> words) {
  const place first{.in = space::constants, .offset = constants_.size()};
  constants_.insert(constants_.end(), words.begin(), words.end());
  return first;
}

std::size_t plan_builder::block_start(std::size_t offset) const {
  const auto next = blocks_.upper_bound(offset);
  STARLING_ASSERT(next != blocks_.begin(), "a parameter is in no block");
  const auto& [first, found] = *std::prev(next);
  STARLING_ASSERT(offset < first + found.parameters.size(), "a parameter is in no block");
  return first;
}

place plan_builder::parameter(std::size_t offset) const {
  const std::size_t first = block_start(offset);
  const block& found = blocks_.at(first);
  return {.in = found.state == learning::fixed ? space::fixed : space::parameters,
          .offset = found.parameters.offset + (offset - first)};
}

bool plan_builder::learns(std::size_t offset) const {
  return trains() && parameter(offset).in == space::parameters;
}

place plan_builder::whole_gradient() {
  if (!gradient_) gradient_ = array(dimension_);
  return *gradient_;
}

place plan_builder::gradient(std::size_t offset) {
  learning& state = blocks_.at(block_start(offset)).state;
  STARLING_ASSERT(learns(offset) && state != learning::by_product, "a block takes no gradient");
  state = learning::by_gradient;
  return whole_gradient() + parameter(offset).offset;
}

place plan_builder::updated(std::size_t offset) {
  learning& state = blocks_.at(offset).state;
  STARLING_ASSERT(state == learning::pending, "a block has two gradients");
  state = learning::by_product;
  return parameter(offset);
}

plan_builder::pending_launch plan_builder::launch_of(kernel_call call) {
  kernel_request kernel{.file = std::move(call.file),
                        .entry = std::move(call.entry),
                        .threads = plane_of(call.threads, 1)};
  for (const auto& [name, value] : call.constants) kernel.constants[name] = std::to_string(value);
  return {.without_arguments = {.kernel = kernel, .blocks = plane_of(call.blocks, call.blocks_y)},
          .arguments = std::move(call.arguments)};
}

void plan_builder::add(kernel_call call) {
  steps_.emplace_back(launch_of(std::move(call)));
}

std::size_t plan_builder::add(product p) {
  steps_.emplace_back(std::move(p));
  return steps_.size() - 1;
}

std::size_t plan_builder::add(extensible_call call) {
  steps_.emplace_back(std::move(call));
  return steps_.size() - 1;
}

void plan_builder::add_gradient(product p, std::size_t weights, std::optional<std::size_t> bias) {
  p.updates = options_.micro_batches == 1 && !options_.clips;
  const auto target = [&](std::size_t at) { return p.updates ? updated(at) : gradient(at); };
  if (bias && learns(*bias)) p.bias_sums = target(*bias);
  if (learns(weights)) {
    p.c = target(weights);
  } else {
    (p.summed == product::factor::a ? p.columns : p.rows) = 1;
  }
  if (p.c || p.bias_sums) add(std::move(p));
}

std::vector<parameter_block> plan_builder::blocks_with_gradient() const {
  std::vector<parameter_block> found;
  for (const block& one : blocks_ | std::views::values) {
    STARLING_ASSERT(one.state != learning::pending, "a learned block has no gradient");
    if (one.state == learning::by_gradient) found.push_back(one.parameters);
  }
  return found;
}

void plan_builder::expand(const product& p, library_products& library,
                          std::vector<pending_launch>& to) {
  const product_shape shape = shape_of(p, examples());
  tiling tiles = tiling_for(shape, options_.arithmetic.uses_mma);
  if (options_.retile) tiles = options_.retile(shape, tiles);
  const std::size_t each = split_size(p, shape);
  const place none;
  place parts;
  const auto by_library = library.lower(p);
  if (by_library) {
    for (const kernel_call& copy : by_library->copies) to.push_back(launch_of(copy));
    to.push_back({.without_arguments = {.product = by_library->sizes},
                  .arguments = {by_library->a, by_library->b, by_library->c}});
    if (by_library->bias_sums) to.push_back(launch_of(*by_library->bias_sums));
    if (!by_library->needs_epilogue) return;
    tiles.splits = 1;
    parts = by_library->c;
  } else if (tiles.splits > 1) {
    parts = array(shape.batch * tiles.splits * each);
  }
  const std::size_t blocks =
      parts_of(shape.rows, tiles.rows) * parts_of(shape.columns, tiles.columns);
  pending_launch next{
      .without_arguments = {.kernel = kernel_for(p, shape, tiles, options_.arithmetic),
                            .blocks = plane_of(blocks, shape.batch * tiles.splits)},
      .arguments = {p.a.at, p.b.at, p.c.value_or(none), p.bias.value_or(none),
                    p.addend.value_or(none), p.kept.value_or(none), p.bias_sums.value_or(none),
                    parts}};
  if (!by_library) {
    to.push_back(next);
    if (tiles.splits == 1) return;
  }
  constexpr std::size_t threads = 128;
  next.without_arguments.kernel.entry = "join_splits";
  next.without_arguments.kernel.threads = plane_of(threads, 1);
  next.without_arguments.blocks = plane_of(parts_of(each, 4 * threads), shape.batch);
  to.push_back(std::move(next));
}

plan plan_builder::finish() && {
  std::vector<pending_launch> all;
  library_products library(*this);
  for (auto& step : steps_) {
    if (const auto* p = std::get_if<product>(&step)) {
      expand(*p, library, all);
    } else if (const auto* call = std::get_if<extensible_call>(&step)) {
      all.push_back(launch_of(with_its_epilogue(*call)));
    } else {
      all.push_back(std::get<pending_launch>(std::move(step)));
    }
  }
  std::vector<array_lifetime> arrays(array_sizes_.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    for (const auto& argument : all[i].arguments) {
      const auto* at = std::get_if<place>(&argument);
      if (at == nullptr || at->in != space::workspace) continue;
      array_lifetime& life = arrays[at->array];
      life = {.size = array_sizes_[at->array], .first = life.size == 0 ? i : life.first, .last = i};
    }
  }
  const auto offsets = array_offsets(arrays);
  plan made{.launches = {}, .constants = std::move(constants_)};
  for (std::size_t i = 0; i < arrays.size(); ++i) {
    made.workspace_bytes = std::max<std::uint64_t>(made.workspace_bytes,
                                                   (offsets[i] + arrays[i].size) * sizeof(float));
    made.largest_array = std::max(made.largest_array, arrays[i].size);
  }
  for (auto& [next, arguments] : all) {
    for (const auto& argument : arguments) {
      const auto* at = std::get_if<place>(&argument);
      next.arguments.push_back(at != nullptr ? encoded(*at, offsets)
                                             : std::get<std::uint64_t>(argument));
    }
    made.launches.push_back(std::move(next));
  }
  return made;
}

}  // namespace starling::optimizers::devices
