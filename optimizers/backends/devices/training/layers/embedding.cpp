#include <algorithm>
#include <bit>
#include <utility>

#include "optimizers/backends/devices/training/layers/lowering.hpp"
#include "optimizers/backends/devices/training/plan/row_sums.hpp"

namespace starling::optimizers::devices {

namespace {

constexpr std::size_t embedding_threads = 256;

kernel_call embedding_call(const layer_kind::embedding& kind, std::string entry,
                           std::size_t threads, bool is_aligned) {
  return {.file = "embedding.cl",
          .entry = std::move(entry),
          .constants = {{"TOKENS", kind.tokens},
                        {"WIDTH", kind.width},
                        {"LENGTH", kind.length},
                        {"ALIGNED", is_aligned && kind.width % 4 == 0}},
          .threads = embedding_threads,
          .blocks = parts_of(threads, embedding_threads)};
}

/// The tokens are sorted, so that one thread can add all deltas of a token, without atomics.
void add_token_gradient(plan_builder& b, const layer_kind::embedding& kind, const flow& inputs,
                        const flow& deltas, place gradient, bool adds) {
  const place sorted = new_flow(b, kind.length).at;
  const place order = new_flow(b, kind.length).at;
  kernel_call sort = embedding_call(kind, "sort_tokens", b.examples() * kind.length, false);
  sort.arguments = {inputs.at, sorted, order};
  b.add(std::move(sort));
  const std::size_t each = std::min<std::size_t>(std::bit_ceil(parts_of(kind.width, 4)), 32);
  kernel_call sum =
      embedding_call(kind, "add_by_token", kind.tokens * each, gradient.offset % 4 == 0);
  sum.constants.insert({{"RUN_THREADS", each}, {"ADDS", adds}});
  sum.arguments = {sorted, order, deltas.at, gradient};
  b.add(std::move(sum));
}

/// `is_tied`: another use of the tokens' rows has written their gradient, and this one is added.
lowered_layer lower_words(plan_builder& b, const layer_kind::embedding& kind, const flow& inputs,
                          std::size_t tokens, bool is_tied) {
  if (inputs.needs_deltas) throw unsupported_layer("an embedding after a layer that is learned");
  const std::size_t places = tokens + (kind.tokens * kind.width);
  const std::size_t width = kind.length * kind.width;
  const flow outputs = new_flow(b, width, b.learns(tokens) || b.learns(places));
  kernel_call forward =
      embedding_call(kind, "embed", b.examples() * kind.length * parts_of(kind.width, 4),
                     b.parameter(tokens).offset % 4 == 0 && b.parameter(places).offset % 4 == 0);
  forward.arguments = {inputs.at, b.parameter(tokens), b.parameter(places), outputs.at};
  b.add(std::move(forward));
  const auto backward = [=, &b](const flow& deltas) {
    if (b.learns(tokens)) add_token_gradient(b, kind, inputs, deltas, b.gradient(tokens), is_tied);
    if (b.learns(places)) {
      const row_sum sum{.from = deltas.at,
                        .to = b.gradient(places),
                        .columns = width,
                        .stride = width,
                        .zeros = (kind.places - kind.length) * kind.width};
      b.add(call_for(sum, b.examples()));
    }
    return flow{};
  };
  return {.outputs = outputs, .backward = backward};
}

/// How much each place resembles each token's row.
lowered_layer lower_resemblances(plan_builder& b, const layer_kind::embedding& kind,
                                 const flow& inputs, std::size_t tokens) {
  const product forward{.rows = kind.length,
                        .columns = kind.tokens,
                        .depth = kind.width,
                        .a = strided(inputs.at, kind.width, 1),
                        .b = strided(b.parameter(tokens), kind.width, 1)};
  const auto backward = [=, &b](const flow& deltas) {
    if (b.learns(tokens)) {
      b.add(product{.rows = kind.tokens,
                    .columns = kind.width,
                    .depth = kind.length,
                    .grows = product::extent::depth,
                    .a = strided(deltas.at, 1, kind.tokens),
                    .b = strided(inputs.at, 1, kind.width),
                    .c = b.gradient(tokens)});
    }
    const product back{.rows = kind.length,
                       .columns = kind.width,
                       .depth = kind.tokens,
                       .a = strided(deltas.at, kind.tokens, 1),
                       .b = strided(b.parameter(tokens), 1, kind.width)};
    return flow_of(b, back, inputs.width);
  };
  // If the tokens' rows are learned, the inputs depend on them too.
  return {.outputs = flow_of(b, forward, kind.length * kind.tokens, inputs.needs_deltas),
          .backward = backward};
}

}  // namespace

lowered_layer lower(plan_builder& b, const layer_kind::embedding& kind, const flow& inputs,
                    const layer_site& site) {
  return lower_words(b, kind, inputs, site.parameters, false);
}

// NOLINTNEXTLINE(misc-no-recursion): as deep as blocks are nested
lowered_layer lower(plan_builder& b, const layer_kind::tied_embedding& kind, const flow& inputs,
                    const layer_site& site) {
  const lowered_layer words = lower_words(b, kind.words, inputs, site.parameters, true);
  layer_site inner = site;
  inner.parameters += kind.body_offset;
  const lowered_layer body = lower(b, kind.body, words.outputs, inner);
  return in_sequence(
      {words, body, lower_resemblances(b, kind.words, body.outputs, site.parameters)});
}

}  // namespace starling::optimizers::devices
