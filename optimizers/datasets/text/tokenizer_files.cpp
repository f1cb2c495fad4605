#include "optimizers/datasets/text/tokenizer_files.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <system_error>
#include <utility>

#include "optimizers/core/model_files/safetensors_header.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/datasets/text/json_settings.hpp"

namespace starling::optimizers {

namespace {

using nlohmann::json;

std::uint32_t token_number(const json& value, const std::string& file) {
  if (value.is_number_unsigned() && value < tokenizer_tokens_max) return value.get<std::uint32_t>();
  throw bad_settings(file + ": " + shown_setting(value) + " is not the number of a token");
}

std::string token_text(const json& value, const std::string& file) {
  if (value.is_string()) return value.get<std::string>();
  throw bad_settings(file + ": " + shown_setting(value) + " is not the text of a token");
}

std::vector<std::string> parse_vocabulary(const json& numbers, const std::string& file) {
  if (!numbers.is_object()) throw bad_settings(file + ": it has no vocabulary");
  std::vector<std::string> out(numbers.size());
  for (const auto& [token, number] : numbers.items()) {
    const auto id = token_number(number, file);
    if (id >= out.size() || !out[id].empty()) {
      throw bad_settings(file + ": the tokens must be numbered from 0 without gaps or repeats");
    }
    out[id] = token;
  }
  return out;
}

std::pair<std::string, std::string> parse_merge(std::string_view line, const std::string& file) {
  const auto space = line.find(' ');
  if (std::ranges::count(line, ' ') != 1) {
    throw bad_settings(file + ": the merge " + shown_setting(line) + " is not two tokens");
  }
  return {std::string(line.substr(0, space)), std::string(line.substr(space + 1))};
}

/// Returns the token's text. `token`: a string, or an object with `content` and options.
std::string added_content(const json& token, const std::string& file) {
  for (const char* option : {"single_word", "lstrip", "rstrip"}) {
    require_setting(token, file + ": an added token's ", option, {"false"});
  }
  return token_text(token.is_object() ? setting(token, "content") : token, file);
}

bool is_added(const tokenizer_definition& in, const std::string& content) {
  return std::ranges::find(in.added, content, &added_token::content) != in.added.end();
}

void add_token(const json& token, const json& id, const std::string& file,
               tokenizer_definition& to) {
  auto content = added_content(token, file);
  if (to.added.size() > added_tokens_max || is_added(to, content)) return;  // `make` counts them
  to.added.push_back(
      {std::move(content), token_number(id, file), setting(token, "special") == true});
}

word_split parse_split(const json& step) {
  const std::string where = "tokenizer.json: pre_tokenizer.";
  const auto& steps = setting(step, "pretokenizers");
  const json simple = {{"type", "Split"},
                       {"pattern", {{"Regex", simple_split_pattern}}},
                       {"behavior", "Isolated"},
                       {"invert", false}};
  const bool is_simple = steps.is_array() && steps.size() == 2 && steps[0] == simple;
  const auto& bytes = is_simple ? steps[1] : step;
  if (setting(bytes, "type").is_null()) throw bad_settings(where + "type must be \"ByteLevel\"");
  require_setting(bytes, where, "type", {"\"ByteLevel\""});
  require_setting(bytes, where, "add_prefix_space", {"false"});
  require_setting(bytes, where, "use_regex", {is_simple ? "false" : "true"});
  return is_simple ? word_split::simple : word_split::gpt2;
}

tokenizer_definition parse_tokenizer_json(const json& all) {
  const std::string file = "tokenizer.json";
  const auto& model = setting(all, "model");
  require_setting(model, file + ": model.", "type", {"\"BPE\""});
  require_setting(model, file + ": model.", "dropout", {"null", "0"});
  require_setting(model, file + ": model.", "ignore_merges", {"false"});
  require_setting(model, file + ": model.", "continuing_subword_prefix", {"\"\""});
  require_setting(model, file + ": model.", "end_of_word_suffix", {"\"\""});
  require_setting(all, file + ": ", "normalizer", {"null"});
  const auto& after = setting(all, "post_processor");
  require_setting(after, file + ": post_processor.", "type",
                  {"\"ByteLevel\"", "\"TemplateProcessing\""});
  require_setting(after, file + ": post_processor.", "special_tokens", {"{}"});
  tokenizer_definition out;
  out.split = parse_split(setting(all, "pre_tokenizer"));
  out.vocabulary = parse_vocabulary(setting(model, "vocab"), file);
  if (!setting(model, "merges").is_array()) throw bad_settings(file + ": it has no merges");
  for (const auto& merge : setting(model, "merges")) {
    if (merge.is_array() && merge.size() == 2) {
      out.merges.emplace_back(token_text(merge[0], file), token_text(merge[1], file));
    } else {
      out.merges.push_back(parse_merge(token_text(merge, file), file));
    }
  }
  for (const auto& token : setting(all, "added_tokens")) {
    add_token(token, setting(token, "id"), file, out);
  }
  return out;
}

tokenizer_definition parse_vocabulary_and_merges(const json& vocabulary, std::string_view lines) {
  if (lines.empty()) throw bad_settings("there is a vocab.json, but no merges.txt");
  tokenizer_definition out;
  out.vocabulary = parse_vocabulary(vocabulary, "vocab.json");
  if (lines.starts_with("\xEF\xBB\xBF")) lines.remove_prefix(3);
  while (!lines.empty()) {
    auto line = lines.substr(0, lines.find_first_of("\r\n"));
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
    while (line.ends_with(' ') || line.ends_with('\t')) line.remove_suffix(1);
    if (line.empty() || line.starts_with("#version")) continue;
    out.merges.push_back(parse_merge(line, "merges.txt"));
  }
  return out;
}

/// merges.txt has no end mark, so only the vocabulary shows that it is cut short.
void require_all_merges(const tokenizer_definition& in) {
  constexpr std::size_t bytes = 256;
  constexpr std::size_t unused_tokens_max = 64;  // some vocabularies are padded
  if (in.vocabulary.size() <= bytes + in.merges.size() + in.added.size() + unused_tokens_max)
    return;
  throw bad_settings("merges.txt: it is cut short, with " + std::to_string(in.merges.size()) +
                     " merges for the " + std::to_string(in.vocabulary.size()) +
                     " tokens of vocab.json");
}

/// Makes a token of the vocabulary an added one. Returns whether the tokenizer has it.
bool mark_special(const std::string& content, tokenizer_definition& in) {
  if (is_added(in, content)) return true;
  const auto found = std::ranges::find(in.vocabulary, content);
  if (found == in.vocabulary.end()) return false;
  in.added.push_back({content, static_cast<std::uint32_t>(found - in.vocabulary.begin())});
  return true;
}

void apply_special_tokens(const json& config, const std::string& file, tokenizer_definition& to) {
  json tokens = json::array();
  for (const auto& [key, value] : config.items()) {
    if (key.ends_with("_token") && (value.is_string() || value.is_object()))
      tokens.push_back(value);
    if (!key.ends_with("_special_tokens") || !value.is_structured()) continue;
    for (const auto& one : value) tokens.push_back(one);
  }
  if (tokens.size() > added_tokens_max) throw bad_settings(file + ": it has too many tokens");
  for (const auto& token : tokens) {
    if (mark_special(added_content(token, file), to)) continue;
    throw bad_settings(file + ": the special token " + shown_setting(token) + " has no number");
  }
  const auto& end = setting(config, "eos_token");
  if (end.is_string() || end.is_object()) to.end_of_text = added_content(end, file);
}

void apply_tokenizer_config(const json& config, tokenizer_definition& to) {
  const std::string file = "tokenizer_config.json";
  for (const char* option :
       {"add_prefix_space", "add_bos_token", "add_eos_token", "split_special_tokens"}) {
    require_setting(config, file + ": ", option, {"false"});
  }
  require_setting(config, file + ": ", "tokenizer_class",
                  {"\"GPT2Tokenizer\"", "\"GPT2TokenizerFast\"", "\"PreTrainedTokenizerFast\"",
                   "\"TokenizersBackend\""});
  for (const auto& [id, token] : setting(config, "added_tokens_decoder").items()) {
    add_token(token, json::parse(id.substr(0, 20), nullptr, false), file, to);
  }
  const std::string usual_end = "<|endoftext|>";  // the default of GPT-2's classes
  const auto& name = setting(config, "tokenizer_class");
  const bool of_gpt2 = name != "PreTrainedTokenizerFast" && name != "TokenizersBackend";
  if (of_gpt2 && mark_special(usual_end, to)) to.end_of_text = usual_end;
  apply_special_tokens(config, file, to);
}

tokenizer_files read_tokenizer_files(const std::filesystem::path& folder) {
  tokenizer_files files;
  const auto read = [&](const char* name) {
    files[name] = read_settings_file(folder / name);
    return !files[name].empty();
  };
  if (!read("tokenizer.json")) {
    if (!read("vocab.json")) return {};
    read("merges.txt");
  }
  for (const char* name :
       {"tokenizer_config.json", "special_tokens_map.json", "added_tokens.json"}) {
    read(name);
  }
  return files;
}

}  // namespace

tokenizer_or_error parse_tokenizer(const tokenizer_files& files) try {
  const auto text = [&files](const char* name) {
    const auto found = files.find(name);
    return found == files.end() ? std::string_view() : std::string_view(found->second);
  };
  const auto object = [&text](const char* name) { return parse_settings(text(name), name); };
  const bool single = !text("tokenizer.json").empty();
  if (!single && text("vocab.json").empty()) return std::shared_ptr<const bpe_tokenizer>();
  auto definition = single ? parse_tokenizer_json(object("tokenizer.json"))
                           : parse_vocabulary_and_merges(object("vocab.json"), text("merges.txt"));
  const auto added = object("added_tokens.json");
  for (const auto& [token, id] : added.items())
    add_token(token, id, "added_tokens.json", definition);
  apply_tokenizer_config(object("tokenizer_config.json"), definition);
  apply_special_tokens(object("special_tokens_map.json"), "special_tokens_map.json", definition);
  if (!single) require_all_merges(definition);
  auto made = bpe_tokenizer::make(std::move(definition));
  if (made) return made;
  return messages::failure{(single ? "tokenizer.json: " : "vocab.json and merges.txt: ") +
                           made.error()};
} catch (const bad_settings& why) {
  return messages::failure{std::string(why.what())};
}

tokenizer_or_error read_tokenizer(const std::filesystem::path& path) try {
  std::error_code unknown;
  if (!std::filesystem::exists(path, unknown)) throw bad_settings(no_such_folder);
  const bool is_folder = std::filesystem::is_directory(path, unknown);
  auto saved = read_safetensors_header(model_files_in(path).front());
  const bool of_run = saved && saved->metadata.contains("stack");
  auto tokenizer =
      parse_tokenizer(of_run ? std::move(saved->metadata)
                             : read_tokenizer_files(is_folder ? path : path.parent_path()));
  if (!tokenizer) throw bad_settings(tokenizer.error());
  return tokenizer;
} catch (const bad_settings& why) {
  return messages::failure{path.string() + ": " + why.what()};
}

tokenizer_or_error require_tokenizer(const std::filesystem::path& path) {
  auto tokenizer = read_tokenizer(path);
  if (!tokenizer || *tokenizer) return tokenizer;
  return messages::failure{path.string() + ": " + no_tokenizer_files};
}

}  // namespace starling::optimizers
