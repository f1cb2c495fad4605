#include "optimizers/datasets/text/tokenizer_export.hpp"

#include <nlohmann/json.hpp>
#include <utility>

namespace starling::optimizers {

namespace {

using nlohmann::json;

json byte_level_step(bool splits) {
  return {{"type", "ByteLevel"},
          {"add_prefix_space", false},
          {"trim_offsets", true},
          {"use_regex", splits}};
}

json pre_tokenizer_of(word_split rule) {
  if (rule == word_split::gpt2) return byte_level_step(true);
  const json split = {{"type", "Split"},
                      {"pattern", {{"Regex", simple_split_pattern}}},
                      {"behavior", "Isolated"},
                      {"invert", false}};
  return {{"type", "Sequence"}, {"pretokenizers", json::array({split, byte_level_step(false)})}};
}

json tokenizer_json_of(const tokenizer_definition& definition) {
  auto vocabulary = json::object();
  for (std::size_t id = 0; id < definition.vocabulary.size(); ++id) {
    vocabulary[definition.vocabulary[id]] = id;
  }
  auto merges = json::array();
  for (const auto& [left, right] : definition.merges) merges.push_back(json::array({left, right}));
  auto added = json::array();
  for (const auto& token : definition.added) {
    added.push_back({{"id", token.id},
                     {"content", token.content},
                     {"special", token.special},
                     {"single_word", false},
                     {"lstrip", false},
                     {"rstrip", false},
                     {"normalized", false}});
  }
  return {{"version", "1.0"},
          {"added_tokens", std::move(added)},
          {"normalizer", nullptr},
          {"pre_tokenizer", pre_tokenizer_of(definition.split)},
          {"post_processor", nullptr},
          {"decoder", byte_level_step(true)},
          {"model",
           {{"type", "BPE"}, {"vocab", std::move(vocabulary)}, {"merges", std::move(merges)}}}};
}

}  // namespace

tokenizer_files files_of(const bpe_tokenizer& tokenizer) {
  const auto& definition = tokenizer.definition();
  // This class takes tokenizer.json as it is; GPT-2's own would impose its split and its tokens.
  json config = {{"tokenizer_class", "PreTrainedTokenizerFast"},
                 {"model_input_names", json::array({"input_ids", "attention_mask"})},
                 {"clean_up_tokenization_spaces", false}};
  if (tokenizer.end_of_text()) {
    config["eos_token"] = definition.end_of_text;
    config["bos_token"] = definition.end_of_text;
  }
  const auto text = [](const json& value) {
    return value.dump(-1, ' ', true, json::error_handler_t::replace);
  };
  return {{"tokenizer.json", text(tokenizer_json_of(definition))},
          {"tokenizer_config.json", text(config)}};
}

tokenizer_or_error to_tokenizer(const byte_pairs& words) {
  if (words.given()) return words.given();
  tokenizer_definition definition;
  definition.split = word_split::simple;
  auto& vocabulary = definition.vocabulary;
  for (std::size_t token = 0; token < words.vocabulary(); ++token) {
    vocabulary.push_back(byte_level_spelling(words.text_of(token)));
  }
  for (const auto& pair : words.pairs()) {
    definition.merges.emplace_back(vocabulary[pair[0]], vocabulary[pair[1]]);
  }
  return bpe_tokenizer::make(std::move(definition));
}

}  // namespace starling::optimizers
