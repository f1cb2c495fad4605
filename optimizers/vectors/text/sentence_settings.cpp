#include "optimizers/vectors/text/sentence_settings.hpp"

#include <nlohmann/json.hpp>
#include <vector>

#include "optimizers/datasets/text/json_settings.hpp"

namespace starling::optimizers {

namespace {

nlohmann::json settings_in(const std::filesystem::path& folder, const char* name) {
  return parse_settings(read_settings_file(folder / name), name);
}

/// Hugging Face keeps ONNX files in onnx/, below the tokenizer's files.
std::filesystem::path sentence_settings_folder(const std::filesystem::path& file) {
  auto folder = std::filesystem::absolute(file).lexically_normal().parent_path();
  const auto has_vocabulary = [](const std::filesystem::path& in) {
    return std::filesystem::exists(in / "vocab.txt") ||
           std::filesystem::exists(in / "tokenizer.json");
  };
  if (folder.filename() == "onnx" && has_vocabulary(folder.parent_path()))
    return folder.parent_path();
  if (has_vocabulary(folder)) return folder;
  throw bad_settings(
      "vocab.txt is missing, and so is tokenizer.json; put one next to the ONNX file, or next to "
      "its folder onnx/");
}

void reject_added_tokens(const nlohmann::json& tokens, const std::string& where) {
  for (const auto& token : tokens) {
    if (setting(token, "special") == true) continue;
    throw bad_settings(where + "the added token " + shown_setting(setting(token, "content")) +
                       " is not supported (accepted: special tokens)");
  }
}

void check_bert_tokenizer(const nlohmann::json& file) {
  const std::string where = "tokenizer.json: ";
  const auto require = [&](const char* part, const char* key, std::string_view value) {
    require_setting(setting(file, part), where + part + ".", key, {value});
  };
  require("model", "type", R"("WordPiece")");
  require("model", "unk_token", R"("[UNK]")");
  require("model", "continuing_subword_prefix", R"("##")");
  require("model", "max_input_chars_per_word", "100");
  require("normalizer", "type", R"("BertNormalizer")");
  require("normalizer", "clean_text", "true");
  require("normalizer", "handle_chinese_chars", "true");
  require("pre_tokenizer", "type", R"("BertPreTokenizer")");
  require("truncation", "direction", R"("Right")");
  require("post_processor", "single",
          R"([{"SpecialToken": {"id": "[CLS]", "type_id": 0}}, )"
          R"({"Sequence": {"id": "A", "type_id": 0}}, )"
          R"({"SpecialToken": {"id": "[SEP]", "type_id": 0}}])");
  reject_added_tokens(setting(file, "added_tokens"), where);
}

std::string vocabulary_lines(const nlohmann::json& ids) {
  std::vector<std::string> tokens(ids.size());
  for (const auto& entry : ids.items()) {
    const auto& id = entry.value();
    if (!id.is_number_unsigned() || id >= tokens.size() || !tokens[id.get<std::size_t>()].empty() ||
        entry.key().find('\n') != std::string::npos) {
      throw bad_settings(
          "tokenizer.json: model.vocab must number its tokens from 0, each once; see " +
          shown_setting(entry.key()));
    }
    tokens[id.get<std::size_t>()] = entry.key();
  }
  std::string lines;
  for (const auto& token : tokens) lines.append(token).push_back('\n');
  return lines;
}

void read_sentence_tokenizer(const std::filesystem::path& folder, sentence_settings& into) {
  const auto config = settings_in(folder, "tokenizer_config.json");
  const std::string where = "tokenizer_config.json: ";
  require_setting(config, where, "do_lower_case", {"true", "false"});
  require_setting(config, where, "strip_accents", {"true", "false"});
  require_setting(config, where, "tokenize_chinese_chars", {"true"});
  require_setting(config, where, "do_basic_tokenize", {"true"});
  require_setting(config, where, "truncation_side", {R"("right")"});
  require_setting(config, where, "never_split", {"[]"});
  require_setting(config, where, "tokenizer_class",
                  {R"("BertTokenizer")", R"("BertTokenizerFast")", R"("DistilBertTokenizer")",
                   R"("DistilBertTokenizerFast")"});
  reject_added_tokens(setting(config, "added_tokens_decoder"), where);
  const auto file = settings_in(folder, "tokenizer.json");
  check_bert_tokenizer(file);
  if (file.empty() && !config.contains("added_tokens_decoder") &&
      !settings_in(folder, "added_tokens.json").empty()) {
    throw bad_settings("added_tokens.json: added tokens are not supported");
  }
  const auto flag = [&](const char* key, const char* normalizer_key, bool otherwise) {
    const auto& value =
        config.contains(key) ? config[key] : setting(setting(file, "normalizer"), normalizer_key);
    return value.is_null() ? otherwise : value == true;
  };
  into.tokenizer.lower_case = flag("do_lower_case", "lowercase", true);
  into.tokenizer.strip_accents = flag("strip_accents", "strip_accents", into.tokenizer.lower_case);
  if (setting(settings_in(folder, "sentence_bert_config.json"), "do_lower_case") == true) {
    into.tokenizer.lower_case = true;
  }
  into.vocabulary = read_settings_file(folder / "vocab.txt");
  if (into.vocabulary.empty())
    into.vocabulary = vocabulary_lines(setting(setting(file, "model"), "vocab"));
}

void check_sentence_encoding(const std::filesystem::path& folder) {
  const auto pooling = settings_in(folder, "1_Pooling/config.json");
  std::string where = "1_Pooling/config.json: ";
  require_setting(pooling, where, "pooling_mode", {R"("mean")"});
  for (const auto& entry : pooling.items()) {
    const auto& key = entry.key();
    if (!key.starts_with("pooling_mode_")) continue;
    require_setting(pooling, where, key.c_str(),
                    {key == "pooling_mode_mean_tokens" ? "true" : "false"});
  }
  const auto encoding = settings_in(folder, "config_sentence_transformers.json");
  where = "config_sentence_transformers.json: ";
  require_setting(encoding, where, "model_type", {R"("SentenceTransformer")"});
  require_setting(encoding, where, "truncate_dim", {"null"});
  const auto& prompt = setting(encoding, "default_prompt_name");
  if (!prompt.is_string()) return;
  require_setting(setting(encoding, "prompts"), where + "default_prompt_name: the prompt ",
                  prompt.get<std::string>().c_str(), {R"("")"});
}

std::string unapplied_module(const std::filesystem::path& folder) {
  const auto list = read_settings_file(folder / "modules.json");
  if (list.empty()) return {};
  const auto file = parse_settings(
      R"({"":)" + list.substr(list.starts_with("\xEF\xBB\xBF") ? 3 : 0) + "}", "modules.json");
  for (const auto& entry : setting(file, "")) {
    const auto& type = setting(entry, "type");
    auto name = type.is_string() ? type.get<std::string>() : std::string();
    if (name.starts_with("sentence_transformers.")) name.erase(0, name.rfind('.') + 1);
    if (name == "Transformer" || name == "Normalize") continue;
    if (name == "Pooling" && setting(entry, "path") == "1_Pooling") continue;
    return "modules.json: the module " + shown_setting(name) +
           " is not in the ONNX file (accepted: Transformer, Pooling in 1_Pooling, Normalize)";
  }
  return {};
}

}  // namespace

sentence_settings read_sentence_settings(const std::filesystem::path& model_file) {
  const auto folder = sentence_settings_folder(model_file);
  sentence_settings all;
  read_sentence_tokenizer(folder, all);
  check_sentence_encoding(folder);
  all.pooling_error = unapplied_module(folder);
  const auto limit = [&](const char* file, const char* key) {
    const nlohmann::json value = setting(settings_in(folder, file), key);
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

}  // namespace starling::optimizers
