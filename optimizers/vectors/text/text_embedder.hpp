#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::optimizers {

inline constexpr std::size_t embedded_text_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t hashing_dimension_default = 384;

/// Returns why no embedder accepts `text`: it is too long, or not UTF-8.
std::optional<std::string> check_embedded_text(std::string_view text);

/// Turns a text into a vector of length 1; see docs/reference/embeddings.md. Thread-safe.
class text_embedder {
 public:
  virtual ~text_embedder() = default;

  /// "hashing", "hashing-2", or "onnx:" and a hash of the model and its tokenizer. Vectors are
  /// comparable only if their embedders have the same name and dimension.
  [[nodiscard]] virtual std::string name() const = 0;
  [[nodiscard]] virtual std::size_t dimension() const = 0;
  /// Errors: the text is too long, is not UTF-8 or has nothing to embed; the model fails.
  [[nodiscard]] virtual messages::result<std::vector<float>, std::string> embed(
      std::string_view text) const = 0;
  /// Whether `embed` uses only the beginning of this text, as a model with few positions does.
  [[nodiscard]] virtual bool truncates(std::string_view /*text*/) const { return false; }
  [[nodiscard]] virtual bool has_unknown_tokens(std::string_view /*text*/) const { return false; }
  /// What `embed` leaves out of this text, as a sentence; empty if nothing.
  [[nodiscard]] std::string warning_for(std::string_view text) const;
};

struct text_embedder_options {
  /// An ONNX file, or a folder with model.onnx or onnx/model.onnx. Empty: the hashing embedder.
  std::filesystem::path model{};
  /// 0: the model's own, or `hashing_dimension_default`. A model of another dimension is an error.
  std::size_t dimension = 0;
  /// Without a model: version 2 of the hashing embedder, which applies Unicode's NFKC_Casefold.
  bool folds = false;
};

/// Reads local files only. Errors: one sentence with the file and the cause.
messages::result<std::shared_ptr<const text_embedder>, std::string> load_text_embedder(
    const text_embedder_options& options);

}  // namespace starling::optimizers
