#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace starling::optimizers {

/// The first word of a line of `model.stack`.
enum class layer_keyword : std::uint8_t {
  conv,
  dense,
  relu,
  max_pool,
  mean_pool,
  group_norm,
  batch_norm,
  dropout,
  residual,
  end,
  embed,
  tied,
  attention,
  linear,
  layer_norm,
  gelu,
  silu,
  embed_text,
  graph_attention,
  graph_pool,
  graph_vertices,
};

/// As it is written: "max_pool".
std::string to_string(layer_keyword keyword);

/// None unless the line's first word is a keyword. The rest of the line is not checked.
std::optional<layer_keyword> keyword_of(std::string_view line);

bool has_layer(std::span<const std::string> stack, layer_keyword keyword);

/// Whether a layer of the stack works on the rows and columns of an image.
bool takes_images(std::span<const std::string> stack);

/// Returns a `linear` line with an adapter of this rank in place of any other, and every other line
/// unchanged.
std::string with_lora(const std::string& line, std::size_t rank);

/// How layers are written, in one line for people.
std::string layer_words();

}  // namespace starling::optimizers
