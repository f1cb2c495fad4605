#include <numeric>
#include <set>

#include <algorithm>
#include <cmath>
#include <variant>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/layer_keywords.hpp"
#include "optimizers/core/models/picture_inputs.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "optimizers/networks/build_network.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

namespace {

// All amounts here count float32 numbers.

double numbers_of(std::size_t each, double examples) {
  return static_cast<double>(each) * examples;
}

double chain_scratch(const layer_kind::chain& layers, std::size_t inputs, double examples);

/// What one layer takes from the arena, where that is much.
struct layer_scratch {
  std::size_t inputs;
  double examples;

  double operator()(const layer_kind::residual& block) const {
    return chain_scratch(block.body, inputs, examples);
  }
  double operator()(const layer_kind::tied_embedding& tied) const {
    const std::size_t hidden = tied.words.length * tied.words.width;
    return numbers_of(2 * hidden, examples) + chain_scratch(tied.body, hidden, examples);
  }
  double operator()(const layer_kind::attention& /*heads*/) const {
    return numbers_of(4 * inputs, examples);
  }
  double operator()(const layer_kind::convolution& /*filters*/) const {
    return numbers_of(inputs, examples);  // with padding
  }
  template <layer_kind::one_of<
      layer_kind::opaque, layer_kind::dense, layer_kind::dropout, layer_kind::relu,
      layer_kind::gelu, layer_kind::silu, layer_kind::tanh, layer_kind::max_pooling,
      layer_kind::mean_pooling, layer_kind::group_norm, layer_kind::batch_norm, layer_kind::planes,
      layer_kind::embedding, layer_kind::hashing_embedder, layer_kind::linear, layer_kind::low_rank,
      layer_kind::layer_norm, layer_kind::graph_attention, layer_kind::graph_pooling,
      layer_kind::graph_vertices, layer_kind::action_table, layer_kind::chain>
                Kind>
  double operator()(const Kind& /*other*/) const {
    return 0;
  }
};

/// Two buffers of deltas, what the most demanding layer needs, and what is recomputed or unpacked.
double chain_scratch(const layer_kind::chain& layers, std::size_t inputs, double examples) {
  const auto& storage = layers.storage;
  const auto section_max =
      static_cast<std::size_t>(std::ceil(std::sqrt(static_cast<double>(layers.parts.size()))));
  std::size_t widest = 0;
  std::size_t recomputed = 0;
  std::size_t section = 0;
  double most = 0;
  for (std::size_t i = 0; i < layers.parts.size(); ++i) {
    const auto& one = *layers.parts[i].source;
    const std::size_t outputs = one.outputs().size();
    const bool last = i + 1 == layers.parts.size();
    const bool ends_section = ++section == section_max || one.kept() > outputs;
    std::size_t restored = 0;
    if (storage.halves) {
      restored = inputs + (last ? 0 : outputs + one.kept());
    } else if (storage.recompute && !last) {
      recomputed += one.kept() + (ends_section || one.in_place() ? 0 : outputs);
      restored = recomputed;
    }
    const double own =
        std::visit(layer_scratch{inputs, examples}, layers.parts[i].description.kind);
    most = std::max(most, numbers_of(restored, examples) + own);
    if (ends_section) recomputed = section = 0;
    if (!last) widest = std::max(widest, outputs);
    inputs = outputs;
  }
  return numbers_of(2 * widest, examples) + most;
}

std::optional<std::pair<double, double>> network_activations(const model& of, double examples) {
  const auto* net = dynamic_cast<const network*>(&of);
  if (net == nullptr) return std::nullopt;
  const auto& layers = net->layers();
  return std::pair(
      numbers_of(layers.kept() + layers.outputs().size(), examples),
      chain_scratch(std::get<layer_kind::chain>(layers.describe().kind), of.features(), examples));
}

/// Whether the columns are pixel0, pixel1 and so on; or at least 8 × 8 and numbered, as x1 to x64
/// or a1 to h8 are.
bool names_pixels(const std::vector<std::string>& names) {
  constexpr std::size_t pixels_min = 64;
  std::set<std::string> stems;
  for (auto name : names) {
    std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
    stems.insert(in_small_letters(name));
  }
  if (stems.size() == 1) return names.size() >= pixels_min || stems.begin()->starts_with("pixel");
  return names.size() >= pixels_min && stems.size() * stems.size() == names.size() &&
         std::ranges::all_of(stems, [](const auto& stem) { return stem.size() == 1; });
}

/// A table is taken for images only where it has their shape, or where its columns are named as
/// pixels. Reader 1 takes any table.
std::optional<std::string> misfit_of_table(const std::vector<std::string>& layers,
                                           const dataset& table) {
  if (table.feature_names.empty()) return std::nullopt;
  const auto inputs = "the table has " + std::to_string(table.features) + " inputs";
  if (!table.shape.empty()) {
    const auto shape = inputs_of(table.shape, table.features).shape;
    const auto numbers =
        std::reduce(table.shape.begin(), table.shape.end(), std::size_t{1}, std::multiplies<>());
    if (table.shape.size() > 1 && numbers == table.features && shape.height > 1)
      return std::nullopt;
    return inputs +
           ", and data.shape must be [HEIGHT, WIDTH] or [HEIGHT, WIDTH, CHANNELS] of as many";
  }
  if (!takes_images(layers) || table.reader == reader_version::v1 ||
      names_pixels(table.feature_names))
    return std::nullopt;
  return "its layers take images, and " + inputs +
         "; if these are pixels, give data.shape: [HEIGHT, WIDTH], and otherwise use dense layers";
}

registry::or_error<std::shared_ptr<const model>> make_network(
    const registry::model_options& options, const dataset& d, const embedder_factory& embedder) {
  const auto outputs = std::max<std::size_t>(1, d.classes);
  if (auto why = misfit_of_table(*layers_of(options), d)) return messages::failure{*std::move(why)};
  auto built = build_network(*layers_of(options), d.shape, d.features, outputs,
                             d.classes == 0 ? loss_kind::squared : loss_kind::cross_entropy,
                             {storage_of(options), embedder});
  if (!built) return messages::failure{built.error()};
  const auto& last = (*built)->layers().outputs();
  // A decoder may have words that no text here has.
  const std::size_t says = (*built)->reads_text() ? std::min(last.channels, outputs) : last.size();
  if (const auto why = misfit_of_outputs(says, d)) {
    return messages::failure{"the last layer says " + std::to_string(says) + " numbers, but " +
                             *why + ": end with 'dense auto'"};
  }
  return std::shared_ptr<const model>(*std::move(built));
}

}  // namespace

void register_networks(registry& into) {
  into.make_network = make_network;
  into.network_activations = network_activations;
  into.is_network = [](const model& one) { return dynamic_cast<const network*>(&one) != nullptr; };
}

}  // namespace starling::optimizers
