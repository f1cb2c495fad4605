#include "optimizers/core/models/layer_keywords.hpp"

#include <algorithm>
#include <array>
#include <sstream>

#include "messages/assertion.hpp"

namespace starling::optimizers {

namespace {

/// The data that a layer is meant for.
enum class layer_domain : std::uint8_t { any, images, texts, graphs };

struct layer_syntax {
  layer_keyword keyword;
  std::string_view word;
  std::string_view arguments;
  layer_domain domain;
};

/// In the order in which people are shown them.
constexpr auto layer_syntaxes = std::to_array<layer_syntax>({
    {layer_keyword::conv, "conv", "FILTERS [SIDE] [stride N] [padding N] [groups N]",
     layer_domain::images},
    {layer_keyword::dense, "dense", "UNITS", layer_domain::any},
    {layer_keyword::relu, "relu", "", layer_domain::any},
    {layer_keyword::max_pool, "max_pool", "[SIDE]", layer_domain::images},
    {layer_keyword::mean_pool, "mean_pool", "", layer_domain::images},
    {layer_keyword::group_norm, "group_norm", "[GROUPS]", layer_domain::any},
    {layer_keyword::batch_norm, "batch_norm", "", layer_domain::any},
    {layer_keyword::dropout, "dropout", "SHARE", layer_domain::any},
    {layer_keyword::residual, "residual", "", layer_domain::any},
    {layer_keyword::end, "end", "", layer_domain::any},
    {layer_keyword::embed, "embed", "WIDTH", layer_domain::texts},
    {layer_keyword::tied, "tied", "WIDTH [positions N] [vocabulary N]", layer_domain::texts},
    {layer_keyword::attention, "attention", "HEADS", layer_domain::texts},
    {layer_keyword::linear, "linear", "UNITS [lora RANK]", layer_domain::texts},
    {layer_keyword::layer_norm, "layer_norm", "", layer_domain::texts},
    {layer_keyword::gelu, "gelu", "", layer_domain::texts},
    {layer_keyword::silu, "silu", "", layer_domain::texts},
    {layer_keyword::embed_text, "embed_text", "WIDTH or onnx", layer_domain::texts},
    {layer_keyword::graph_attention, "graph_attention", "UNITS [HEADS]", layer_domain::graphs},
    {layer_keyword::graph_pool, "graph_pool", "", layer_domain::graphs},
    {layer_keyword::graph_vertices, "graph_vertices", "", layer_domain::graphs},
});

const layer_syntax& syntax_of(layer_keyword keyword) {
  const auto found = std::ranges::find(layer_syntaxes, keyword, &layer_syntax::keyword);
  STARLING_ASSERT(found != layer_syntaxes.end(), "a layer's keyword has no row");
  return *found;
}

/// What stands before the first layer of a domain in `layer_words`.
std::string_view heading_of(layer_domain domain) {
  switch (domain) {
    case layer_domain::any:
    case layer_domain::images:
      break;
    case layer_domain::texts:
      return "; for texts: ";
    case layer_domain::graphs:
      return "; for graphs: ";
  }
  return ", ";
}

}  // namespace

std::string to_string(layer_keyword keyword) {
  return std::string(syntax_of(keyword).word);
}

std::optional<layer_keyword> keyword_of(std::string_view line) {
  std::string word;
  std::istringstream(std::string(line)) >> word;
  const auto found = std::ranges::find(layer_syntaxes, word, &layer_syntax::word);
  if (found == layer_syntaxes.end()) return std::nullopt;
  return found->keyword;
}

bool has_layer(std::span<const std::string> stack, layer_keyword keyword) {
  return std::ranges::any_of(stack,
                             [&](const std::string& line) { return keyword_of(line) == keyword; });
}

bool takes_images(std::span<const std::string> stack) {
  return std::ranges::any_of(stack, [](const std::string& line) {
    const auto keyword = keyword_of(line);
    return keyword && syntax_of(*keyword).domain == layer_domain::images;
  });
}

std::string with_lora(const std::string& line, std::size_t rank) {
  if (keyword_of(line) != layer_keyword::linear) return line;
  std::istringstream words(line);
  std::string out;
  for (std::string word; words >> word && word != "lora";) out += word + ' ';
  return out + "lora " + std::to_string(rank);
}

std::string layer_words() {
  std::string all;
  auto domain = layer_domain::any;
  for (const auto& one : layer_syntaxes) {
    if (!all.empty()) all += one.domain == domain ? ", " : heading_of(one.domain);
    domain = one.domain;
    all += one.word;
    if (!one.arguments.empty()) all.append(" ").append(one.arguments);
  }
  return all;
}

}  // namespace starling::optimizers
