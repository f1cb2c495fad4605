#include "optimizers/vectors/text/text_embedder.hpp"

#include <algorithm>
#include <utility>

#include <utf8proc.h>
#include <cstdlib>

#include "optimizers/networks/layers/text/hashing_embedder.hpp"
#include "optimizers/registry.hpp"
#include "optimizers/vectors/vector_store.hpp"

namespace starling::optimizers {

namespace {

std::string case_folded(std::string_view text) {
  utf8proc_uint8_t* folded = nullptr;
  const auto size = utf8proc_map(
      reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &folded,
      static_cast<utf8proc_option_t>(UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT |
                                     UTF8PROC_CASEFOLD | UTF8PROC_IGNORE));
  const std::unique_ptr<void, void (*)(void*)> owner(folded, std::free);
  if (size < 0) throw std::bad_alloc();  // The text is valid UTF-8.
  return {reinterpret_cast<const char*>(folded), static_cast<std::size_t>(size)};
}

/// The layer `embed_text`, applied to one text of any length.
class hashed_text_embedder final : public text_embedder {
 public:
  hashed_text_embedder(std::size_t dimension, bool folds) : dimension_(dimension), folds_(folds) {}

  [[nodiscard]] std::string name() const override { return folds_ ? "hashing-2" : "hashing"; }
  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] messages::result<std::vector<float>, std::string> embed(
      std::string_view text) const override {
    if (auto why = check_embedded_text(text)) return messages::failure{*std::move(why)};
    const auto folded = folds_ ? case_folded(text) : std::string();
    if (folds_) text = folded;
    std::vector<float> bytes(text.size());
    std::ranges::transform(text, bytes.begin(),
                           [](unsigned char byte) { return static_cast<float>(byte); });
    std::vector<float> vector(dimension_);
    hashing_embedder(dimension_, {1, bytes.size(), 1})
        .forward({.examples = 1, .inputs = bytes.data(), .outputs = vector.data()});
    if (!check_vector(vector, dimension_)) return vector;
    return messages::failure{
        "the text's vector is zero: it has no letter or digit, or its hashes cancel"};
  }

 private:
  std::size_t dimension_;
  bool folds_;
};

}  // namespace

std::optional<std::string> check_embedded_text(std::string_view text) {
  if (text.size() > embedded_text_bytes_max) return "the text is longer than 1 MiB";
  for (std::size_t at = 0; at < text.size();) {
    utf8proc_int32_t character = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(&text[at]),
                                       static_cast<utf8proc_ssize_t>(text.size() - at), &character);
    if (size <= 0) return "the text is not UTF-8 at byte " + std::to_string(at + 1);
    at += static_cast<std::size_t>(size);
  }
  return std::nullopt;
}

messages::result<std::shared_ptr<const text_embedder>, std::string> load_text_embedder(
    const text_embedder_options& options) {
  if (options.dimension > vector_dimension_max) {
    return messages::failure{"the dimension must be from 1 to " +
                             std::to_string(vector_dimension_max)};
  }
  if (options.model.empty()) {
    return std::shared_ptr<const text_embedder>(std::make_shared<hashed_text_embedder>(
        options.dimension == 0 ? hashing_dimension_default : options.dimension, options.folds));
  }
  const auto& load = modules().load_sentence_model;
  if (!load) return messages::failure{load.why_missing()};
  auto model = load(options.model);
  if (!model) return model;
  const std::size_t own = (*model)->dimension();
  if (own <= vector_dimension_max && (options.dimension == 0 || options.dimension == own)) {
    return model;
  }
  const auto wanted = options.dimension == 0 ? "at most " + std::to_string(vector_dimension_max)
                                             : std::to_string(options.dimension);
  return messages::failure{options.model.string() + ": its vectors have dimension " +
                           std::to_string(own) + ", but " + wanted + " is required"};
}

std::string text_embedder::warning_for(std::string_view text) const {
  if (truncates(text))
    return "the text has more tokens than the model takes; only its beginning is embedded";
  return has_unknown_tokens(text)
             ? "the text has words that the model's vocabulary cannot spell; they all embed alike"
             : "";
}

}  // namespace starling::optimizers
