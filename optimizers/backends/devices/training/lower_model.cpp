#include "optimizers/backends/devices/training/lower_model.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

constexpr std::size_t block_threads = 256;
constexpr place pass_results{.in = space::results};

place class_weights_of(plan_builder& b, const model_description& m) {
  std::vector<std::uint32_t> words(m.outputs, std::bit_cast<std::uint32_t>(1.0F));
  for (std::size_t i = 0; i < std::min(m.outputs, m.class_weights.size()); ++i) {
    words[i] = std::bit_cast<std::uint32_t>(m.class_weights[i]);
  }
  return b.constants(words);
}

/// Returns the deltas of the outputs, if it trains.
flow lower_loss(plan_builder& b, const model_description& m, const flow& outputs, place targets) {
  const bool is_squared = m.loss == loss_kind::squared;
  STARLING_ASSERT(!is_squared || m.outputs == 1, "squared loss wants one output");
  const bool is_weighted = b.trains() && !m.class_weights.empty();
  const bool has_threshold = !b.trains() && m.threshold.probability != 0;
  const auto lanes = std::clamp<std::size_t>(std::bit_ceil(m.outputs) / 4, 1, block_threads);
  const std::size_t blocks = parts_of(b.examples() * m.places, block_threads / lanes);
  const flow deltas = b.trains() ? new_flow(b, outputs.width) : outputs;
  const place sums = blocks == 1 ? pass_results : b.array(2 * blocks);
  b.add(kernel_call{
      .file = "loss.cl",
      .entry = "loss",
      .constants = {{"WIDTH", m.outputs},
                    {"PLACES", m.places},
                    {"LANES", lanes},
                    {"SQUARED", is_squared},
                    {"TRAINS", b.trains()},
                    {"WEIGHTED", is_weighted},
                    {"THRESHOLD", has_threshold}},
      .blocks = blocks,
      .arguments = {outputs.at, targets, deltas.at, sums,
                    is_weighted ? class_weights_of(b, m) : place{}, m.threshold.positive,
                    std::bit_cast<std::uint32_t>(m.threshold.probability)}});
  if (blocks > 1) {
    b.add(kernel_call{
        .file = "loss.cl", .entry = "add_losses", .arguments = {sums, blocks, pass_results}});
  }
  return deltas;
}

void lower_pass(plan_builder& b, const model_description& m) {
  const flow inputs = new_flow(b, m.features);
  const place targets = new_flow(b, m.places).at;
  b.add(kernel_call{.file = "examples.cl", .entry = "advance", .threads = 32});
  b.add(kernel_call{.file = "examples.cl",
                    .entry = "gather",
                    .constants = {{"FEATURES", m.features}, {"PLACES", m.places}},
                    .blocks = parts_of(b.examples() * parts_of(m.features, 4), block_threads),
                    .arguments = {inputs.at, targets}});
  const lowered_layer all = lower(b, m.layers, inputs, {});
  STARLING_ASSERT(all.outputs.width == m.places * m.outputs, "the layers have other outputs");
  if (b.options().purpose == plan_purpose::outputs) {
    add_elementwise(b, {.entry = "copy_out"}, all.outputs, pass_results);
    return;
  }
  const flow deltas = lower_loss(b, m, all.outputs, targets);
  if (all.outputs.needs_deltas) all.backward(deltas);
}

/// The parameters that no product has updated, as update.cl divides them among blocks.
struct update_pieces {
  place table;
  std::size_t count = 0;
};

update_pieces pieces_to_update(plan_builder& b) {
  constexpr std::size_t piece_max = 4'096;
  std::vector<std::uint32_t> words;
  for (const parameter_block& block : b.blocks_with_gradient()) {
    const std::size_t end = block.offset + block.size();
    for (std::size_t first = block.offset; first < end;) {
      // A short first piece aligns the others.
      const bool is_askew = first % 4 != 0 && end - first > block_threads;
      const std::size_t size = is_askew ? 4 - (first % 4) : std::min(piece_max, end - first);
      words.insert(words.end(), {static_cast<std::uint32_t>(first),
                                 static_cast<std::uint32_t>(size), block.observed ? 1U : 0U});
      first += size;
    }
  }
  return {.table = b.constants(words), .count = words.size() / 3};
}

void lower_update(plan_builder& b, const update_pieces& pieces, place gradient) {
  place factor;
  if (b.options().clips) {
    const place squares = b.array(2 * pieces.count);
    factor = b.array(1);
    b.add(kernel_call{.file = "update.cl",
                      .entry = "add_squares",
                      .blocks = pieces.count,
                      .arguments = {pieces.table, gradient, squares}});
    b.add(kernel_call{
        .file = "update.cl", .entry = "clip_factor", .arguments = {squares, pieces.count, factor}});
  }
  b.add(kernel_call{
      .file = "update.cl",
      .entry = "update",
      .constants = {{"ADAM", b.options().arithmetic.is_adam}, {"CLIPS", b.options().clips}},
      .blocks = pieces.count,
      .arguments = {pieces.table, gradient, factor}});
}

}  // namespace

plan lower_model(const model_description& described, const plan_options& options) {
  plan_builder b(described, options);
  lower_pass(b, described);
  if (!b.trains()) return std::move(b).finish();
  const update_pieces pieces = pieces_to_update(b);
  place gradient = b.whole_gradient();
  if (options.micro_batches > 1) {
    gradient = b.array(b.dimension());
    for (std::size_t i = 0; i < options.micro_batches; ++i) {
      if (i > 0) lower_pass(b, described);
      b.add(kernel_call{.file = "update.cl",
                        .entry = "accumulate",
                        .blocks = pieces.count,
                        .arguments = {pieces.table, b.whole_gradient(), gradient}});
    }
  }
  if (pieces.count > 0) lower_update(b, pieces, gradient);
  return std::move(b).finish();
}

}  // namespace starling::optimizers::devices
