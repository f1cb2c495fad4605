#include "optimizers/vectors/text/sentence_model.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/datasets/text/json_settings.hpp"
#include "optimizers/onnx/format/external_data.hpp"
#include "optimizers/onnx/operators/onnx_runner.hpp"
#include "optimizers/registry.hpp"
#include "optimizers/vectors/text/word_piece.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t sentence_tokens_max = 512;

struct sentence_settings {
  word_piece::options tokenizer{};
  std::size_t tokens_max = sentence_tokens_max;
};

sentence_settings read_sentence_settings(const std::filesystem::path& folder) {
  const auto read = [&](const char* name) {
    return parse_settings(read_settings_file(folder / name), name);
  };
  const auto tokenizer = read("tokenizer_config.json");
  const std::string where = "tokenizer_config.json: ";
  require_setting(tokenizer, where, "do_lower_case", {"true", "false"});
  require_setting(tokenizer, where, "strip_accents", {"true", "false"});
  require_setting(tokenizer, where, "tokenize_chinese_chars", {"true"});
  require_setting(tokenizer, where, "do_basic_tokenize", {"true"});
  require_setting(tokenizer, where, "tokenizer_class",
                  {R"("BertTokenizer")", R"("BertTokenizerFast")", R"("DistilBertTokenizer")",
                   R"("DistilBertTokenizerFast")"});
  const auto pooling = read("1_Pooling/config.json");
  require_setting(pooling, "1_Pooling/config.json: ", "pooling_mode_mean_tokens", {"true"});
  require_setting(pooling, "1_Pooling/config.json: ", "pooling_mode", {R"("mean")"});

  sentence_settings all;
  all.tokenizer.lower_case = setting(tokenizer, "do_lower_case") != false;
  const auto& accents = setting(tokenizer, "strip_accents");
  all.tokenizer.strip_accents = accents.is_null() ? all.tokenizer.lower_case : accents == true;
  const auto limit = [&](const char* file, const char* key) {
    const nlohmann::json value = setting(read(file), key);
    if (value.is_null()) return;
    if (!value.is_number() || value < 3) {
      throw bad_settings(std::string(file) + ": " + key + " must be a number of at least 3");
    }
    if (value < all.tokens_max) all.tokens_max = value.get<std::size_t>();
  };
  limit("tokenizer_config.json", "model_max_length");
  limit("config.json", "max_position_embeddings");
  limit("sentence_bert_config.json", "max_seq_length");
  return all;
}

class sentence_model final : public text_embedder {
 public:
  sentence_model(onnx_file file, word_piece tokenizer, std::size_t tokens_max, std::string name)
      : runner_(std::move(file)),
        tokenizer_(std::move(tokenizer)),
        tokens_max_(tokens_max),
        name_(std::move(name)),
        dimension_(pooled(tokenizer_.encode("a")).size()) {}

  [[nodiscard]] std::string name() const override { return name_; }
  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] bool truncates(std::string_view text) const override {
    return tokenizer_.encode(text).size() > tokens_max_;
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
    for (const auto& input : runner_.file().inputs) {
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
    const auto outputs = runner_.run(inputs_for(tokens));
    if (outputs.empty()) throw std::runtime_error("it has no output");
    const onnx_tensor& output = outputs.front();
    const auto& shape = output.shape;
    const bool per_token = shape.size() == 3 && std::cmp_equal(shape[1], tokens.size());
    if (output.numbers.empty() || (!per_token && shape.size() != 2) || shape[0] != 1) {
      throw std::runtime_error(
          "its first output must be float32 of shape 1 × width or 1 × tokens × width");
    }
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

  onnx_runner runner_;
  word_piece tokenizer_;
  std::size_t tokens_max_;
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

/// Hugging Face keeps ONNX files in onnx/, below the tokenizer's files.
std::filesystem::path sentence_settings_folder(const std::filesystem::path& file) {
  auto folder = std::filesystem::absolute(file).lexically_normal().parent_path();
  if (folder.filename() == "onnx" && std::filesystem::exists(folder.parent_path() / "vocab.txt")) {
    return folder.parent_path();
  }
  if (std::filesystem::exists(folder / "vocab.txt")) return folder;
  throw std::runtime_error(
      "vocab.txt is missing; put it next to the ONNX file, or next to its folder onnx/");
}

std::shared_ptr<const text_embedder> read_sentence_model(const std::filesystem::path& path) {
  const auto file = sentence_model_file(path);
  const auto folder = sentence_settings_folder(file);
  const auto settings = read_sentence_settings(folder);
  auto vocabulary = read_settings_file(folder / "vocab.txt");
  auto tokenizer = word_piece::read(vocabulary, settings.tokenizer);
  if (!tokenizer) throw std::runtime_error("vocab.txt: " + tokenizer.error());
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
  auto model = read_onnx(*bytes, [&](const std::map<std::string, std::string>& where) {
    auto data = external(where);
    add(data);
    return data;
  });
  return std::make_shared<const sentence_model>(std::move(model), *std::move(tokenizer),
                                                settings.tokens_max,
                                                "onnx:" + hash.hex().substr(0, 32));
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
