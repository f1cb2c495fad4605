#include "optimizers/vectors/text/sentence_model.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <stdexcept>
#include <utility>

#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/onnx/backend/onnx_model.hpp"
#include "optimizers/onnx/format/external_data.hpp"
#include "optimizers/registry.hpp"
#include "optimizers/vectors/text/sentence_settings.hpp"
#include "optimizers/vectors/text/word_piece.hpp"

namespace starling::optimizers {

namespace {

class sentence_model final : public text_embedder {
 public:
  sentence_model(onnx_model model, word_piece tokenizer, const sentence_settings& settings,
                 std::string name)
      : runner_(std::move(model)),
        tokenizer_(std::move(tokenizer)),
        tokens_max_(settings.tokens_max),
        pooling_error_(settings.pooling_error),
        name_(std::move(name)),
        dimension_(pooled(tokenizer_.encode("a")).size()) {}

  [[nodiscard]] std::string name() const override { return name_; }
  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] bool truncates(std::string_view text) const override {
    return tokenizer_.encode(text).size() > tokens_max_;
  }
  [[nodiscard]] bool has_unknown_tokens(std::string_view text) const override {
    return std::ranges::count(tokenizer_.encode(text), tokenizer_.unknown_token()) > 0;
  }

  [[nodiscard]] messages::result<std::vector<float>, std::string> embed(
      std::string_view text) const override {
    if (auto why = check_embedded_text(text)) return messages::failure{*std::move(why)};
    auto tokens = tokenizer_.encode(text);
    if (tokens.size() == 2) return messages::failure{"the text is empty, or only white space"};
    if (tokens.size() > tokens_max_) {
      tokens[tokens_max_ - 1] = tokens.back();
      tokens.resize(tokens_max_);
    }
    try {
      auto vector = pooled(tokens);
      if (vector.size() == dimension_) return vector;
      return messages::failure{"the embedding model's dimension depends on the text"};
    } catch (const std::runtime_error& why) {
      return messages::failure{std::string("the embedding model failed: ") + why.what()};
    }
  }

 private:
  /// One text is never padded, so its mask is all ones.
  [[nodiscard]] std::map<std::string, onnx_tensor> inputs_for(
      const std::vector<std::int64_t>& tokens) const {
    std::map<std::string, onnx_tensor> all;
    for (const auto& input : runner_.file->inputs) {
      onnx_tensor& tensor = all[input.name];
      tensor.shape = {1, static_cast<std::int64_t>(tokens.size())};
      tensor.whole = true;
      if (input.name == "input_ids") {
        tensor.wholes = tokens;
      } else if (input.name == "attention_mask" || input.name == "token_type_ids") {
        tensor.wholes.assign(tokens.size(), input.name == "attention_mask" ? 1 : 0);
      } else {
        throw std::runtime_error("it has the input '" + messages::printable(input.name) +
                                 "' (accepted: input_ids, attention_mask, token_type_ids)");
      }
    }
    if (!all.contains("input_ids")) throw std::runtime_error("it has no input input_ids");
    return all;
  }

  /// Returns the mean over the tokens, scaled to length 1.
  [[nodiscard]] std::vector<float> pooled(const std::vector<std::int64_t>& tokens) const {
    const auto output = runner_.run(inputs_for(tokens));
    const auto& shape = output.shape;
    const bool per_token = shape.size() == 3 && std::cmp_equal(shape[1], tokens.size());
    if (output.numbers.empty() || (!per_token && shape.size() != 2) || shape[0] != 1) {
      throw std::runtime_error(
          "its first output must be float32 of shape 1 × width or 1 × tokens × width");
    }
    if (per_token && !pooling_error_.empty()) throw std::runtime_error(pooling_error_);
    std::vector<double> sums(static_cast<std::size_t>(shape.back()));
    for (std::size_t row = 0; row < output.numbers.size(); row += sums.size()) {
      for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += output.numbers[row + i];
    }
    double squares = 0;
    for (const double sum : sums) squares += sum * sum;
    if (!std::isnormal(squares)) throw std::runtime_error("its output is zero or not finite");
    std::vector<float> unit;
    unit.reserve(sums.size());
    for (const double sum : sums) unit.push_back(static_cast<float>(sum / std::sqrt(squares)));
    return unit;
  }

  onnx_model runner_;
  word_piece tokenizer_;
  std::size_t tokens_max_;
  std::string pooling_error_;
  std::string name_;
  std::size_t dimension_;
};

std::filesystem::path sentence_model_file(const std::filesystem::path& path) {
  if (!std::filesystem::exists(path)) throw std::runtime_error("there is no such file or folder");
  if (!std::filesystem::is_directory(path)) return path;
  for (const char* name : {"model.onnx", "onnx/model.onnx"}) {
    if (std::filesystem::exists(path / name)) return path / name;
  }
  throw std::runtime_error("the folder has neither model.onnx nor onnx/model.onnx");
}

std::shared_ptr<const text_embedder> read_sentence_model(const std::filesystem::path& path) {
  const auto file = sentence_model_file(path);
  auto settings = read_sentence_settings(file);
  auto& vocabulary = settings.vocabulary;
  auto tokenizer = word_piece::read(vocabulary, settings.tokenizer);
  if (!tokenizer) throw std::runtime_error("the vocabulary: " + tokenizer.error());
  const auto bytes = read_whole(file);
  if (!bytes) throw std::runtime_error(bytes.error());
  if (is_lfs_pointer(*bytes)) throw std::runtime_error(lfs_pointer_advice);

  messages::content_hash hash;
  const auto add = [&](const std::string& part) {
    hash.add(part.size());
    hash.add(std::as_bytes(std::span(part)));
  };
  std::erase(vocabulary, '\r');  // Git on Windows changes the line ends
  add(vocabulary);
  add(*bytes);
  hash.add(settings.tokens_max);
  hash.add(std::size_t{settings.tokenizer.lower_case});
  hash.add(std::size_t{settings.tokenizer.strip_accents});
  const auto external = external_data_of(file);
  read_onnx_outline(
      *bytes, [&, read = external_data_of(file)](const std::map<std::string, std::string>& where) {
        add(read(where));
        return std::string();
      });
  const auto name = "onnx:" + hash.hex().substr(0, 32);
  std::shared_ptr<const text_embedder> made;
  open_onnx_model(*bytes, file, external, [&](onnx_model model) {
    made = std::make_shared<const sentence_model>(std::move(model), *tokenizer, settings, name);
  });
  return made;
}

}  // namespace

messages::result<std::shared_ptr<const text_embedder>, std::string> load_sentence_model(
    const std::filesystem::path& path) {
  try {
    return read_sentence_model(path);
  } catch (const std::runtime_error& why) {
    return messages::failure{path.string() + ": " + why.what()};
  }
}

void register_sentence_models(registry& into) {
  into.load_sentence_model = load_sentence_model;
}

}  // namespace starling::optimizers
