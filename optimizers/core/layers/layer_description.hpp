#pragma once

// What each layer is, as data: enough to export it, or to compute it without its class.
// A layer's class says how its parameters are laid out.
//
// Visitors name every kind and have no fallback, so a new kind does not compile until all of them
// handle it. `layer.hpp` only declares the variant: include this file from sources, not headers.

#include <concepts>
#include <cstddef>
#include <optional>
#include <variant>
#include <vector>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

namespace layer_kind {

/// For a visitor that treats several kinds alike.
template <class Kind, class... Listed>
concept one_of = (std::same_as<Kind, Listed> || ...);

/// Only its own `forward` and `backward` can compute it: a user's layer, or an imported model.
struct opaque {};

struct dense {
  std::size_t inputs = 0;
  std::size_t units = 0;
};
struct dropout {
  layer_shape inputs;
  double share = 0;  ///< Of the numbers that are left out.
};
struct relu {
  layer_shape inputs;
};
struct gelu {
  layer_shape inputs;
};
struct silu {
  layer_shape inputs;
};
struct tanh {
  layer_shape inputs;
};

struct convolution {
  layer_shape inputs;
  std::size_t filters = 0;
  std::size_t kernel = 0;  ///< Pixels in each direction.
  std::size_t stride = 0;
  std::size_t padding = 0;  ///< Zeros on each side.
  std::size_t groups = 0;
};
struct max_pooling {
  layer_shape inputs;
  std::size_t side = 0;
};
struct mean_pooling {
  layer_shape inputs;
};
struct group_norm {
  layer_shape inputs;
  std::size_t groups = 0;
};
struct batch_norm {
  layer_shape inputs;
};
struct planes {
  layer_shape inputs;  ///< Stored channel after channel.
};

struct embedding {
  std::size_t length = 0;  ///< Of a text, in tokens.
  std::size_t tokens = 0;
  std::size_t places = 0;  ///< At least `length`.
  std::size_t width = 0;
};
struct hashing_embedder {
  std::size_t length = 0;  ///< Of a text, in bytes.
  std::size_t width = 0;
};
struct attention {
  layer_shape inputs;
  std::size_t heads = 0;
};
struct linear {
  layer_shape inputs;
  std::size_t units = 0;
};
struct low_rank {
  linear wide;
  std::size_t rank = 0;
};
struct layer_norm {
  layer_shape inputs;
};

struct graph_attention {
  std::size_t vertices = 0;
  std::size_t features = 0;
  std::size_t units = 0;
  std::size_t heads = 0;
};
struct graph_pooling {
  std::size_t vertices = 0;
  std::size_t features = 0;
};
struct graph_vertices {
  std::size_t vertices = 0;
  std::size_t features = 0;
};

struct action_table {
  std::size_t tables = 0;
  std::size_t states = 0;
  std::size_t actions = 0;
};

struct chain {
  struct part;

  std::vector<part> parts;
  activation_storage storage;
};
struct residual {
  chain body;
  std::optional<convolution> shortcut;  ///< None: the inputs are added as they are.
  std::size_t shortcut_offset = 0;      ///< Of its parameters, which follow the body's.
};
struct tied_embedding {
  embedding words;
  const layer* words_source = nullptr;  ///< The layer that `words` describes.
  chain body;
  std::size_t body_offset = 0;  ///< Of its parameters, which follow those of `words`.
};

using any = std::variant<opaque, dense, dropout, relu, gelu, silu, tanh, convolution, max_pooling,
                         mean_pooling, group_norm, batch_norm, planes, embedding, hashing_embedder,
                         attention, linear, low_rank, layer_norm, graph_attention, graph_pooling,
                         graph_vertices, action_table, chain, residual, tied_embedding>;

}  // namespace layer_kind

/// It points to the layers inside the described one, and must not outlive that.
struct layer_description {
  layer_kind::any kind;
};

struct layer_kind::chain::part {
  layer_description description;
  const layer* source = nullptr;  ///< The layer that is described.
  std::size_t offset = 0;         ///< Of its parameters, from the chain's first.
};

}  // namespace starling::optimizers
