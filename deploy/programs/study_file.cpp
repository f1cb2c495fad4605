#include "deploy/programs/study_file.hpp"

#include <algorithm>
#include <stdexcept>

#include "deploy/config/document.hpp"
#include "deploy/config/keys/table_dictionary.hpp"
#include "deploy/programs/policy_file.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/datasets/dictionary/dictionary.hpp"
#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::deploy {

namespace {

class study_reader {
 public:
  explicit study_reader(std::string file) : file_(std::move(file)) {}

  programs::bundled_options read(const node& document) && {
    for (const auto& entry : entries(document)) {
      if (entry.key == "analyses") {
        for (const auto& analysis : entries(entry)) read_analysis(analysis);
      } else if (entry.key == "where" || entry.key == "derive" || entry.key == "missing" ||
                 entry.key == "levels") {
        options_[entry.key] = texts(entry, true);
      } else if (entry.key == "variables") {
        options_[entry.key] = {variables_text(entry)};
      } else if (entry.key == "sit_out" || entry.key == "sit_out_share" ||
                 entry.key == "total_cell" || entry.key == "together") {
        auto option = entry.key;
        std::ranges::replace(option, '_', '-');
        options_[option] = {optimizers::in_small_letters(text(entry))};
      } else {
        reject(entry, "unknown key",
               "where, derive, missing, levels, variables, sit_out, sit_out_share, total_cell, "
               "together, analyses");
      }
    }
    return std::move(options_);
  }

 private:
  [[noreturn]] void reject(const node& at, const std::string& why,
                           const std::string& accepted = "") const {
    throw std::invalid_argument(
        to_string(config_error{file_, at.key.empty() ? at.line : at.key_line,
                               at.key.empty() ? at.column : at.key_column, at.key, why, accepted}));
  }

  [[nodiscard]] const std::vector<node>& entries(const node& map) const {
    if (map.what != node::kind::map) reject(map, "expected a map");
    return map.children;
  }

  /// A list becomes items with commas.
  [[nodiscard]] std::string text(const node& given) const {
    if (given.what == node::kind::scalar) return given.text;
    if (given.what != node::kind::sequence)
      reject(given, "expected a text or a list; inside { }, a text with a comma needs quotes");
    std::string items;
    for (const auto& one : given.children) {
      if (one.what != node::kind::scalar || one.text.find('"') != one.text.npos)
        reject(one, "expected a text without double quotes");
      items.append(&one == given.children.data() ? "" : ",") +=
          one.text.find(',') == one.text.npos ? one.text : '"' + one.text + '"';
    }
    return items;
  }

  [[nodiscard]] std::vector<std::string> texts(const node& given, bool repeated) const {
    if (!repeated || given.children.empty()) return {text(given)};
    std::vector<std::string> all(given.children.size());
    std::ranges::transform(given.children, all.begin(), [&](const node& one) {
      return (one.key.empty() ? "" : one.key + '=') + text(one);
    });
    return all;
  }

  [[nodiscard]] std::string variables_text(const node& given) const {
    optimizers::dictionary variables;
    if (const auto wrong = dictionary().read(given, {}, variables)) {
      throw std::invalid_argument(to_string(config_error{
          file_, wrong->line, wrong->column, given.key, wrong->message, wrong->accepted}));
    }
    return optimizers::to_text(variables);
  }

  void read_analysis(const node& analysis) {
    const auto name = std::ranges::find(entries(analysis), "program", &node::key);
    if (name == analysis.children.end()) reject(analysis, "it needs the key program");
    const auto& accepted = programs::find_bundled(text(*name)).options;
    std::string keys = "program";
    for (const auto& one : accepted) keys.append(", ") += one.name;
    options_["analysis"].push_back(analysis.key + '=' + name->text);
    for (const auto& entry : analysis.children) {
      auto key = entry.key;
      std::ranges::replace(key, '_', '-');
      if (key == "program") continue;
      const auto option = std::ranges::find(accepted, key, &programs::option_description::name);
      if (option == accepted.end()) reject(entry, "unknown key", keys);
      for (const auto& one :
           texts(entry, option->kind == programs::option_description::use::repeated))
        options_["option"].push_back(
            (analysis.key + '.')
                .append(key)
                .append("=")
                .append(option->placeholder.empty() ? optimizers::in_small_letters(one) : one));
    }
  }

  std::string file_;
  programs::bundled_options options_;
};

}  // namespace

bool is_study_file(const std::string& name) {
  const auto small = optimizers::in_small_letters(name);
  return small.ends_with(".yaml") || small.ends_with(".yml");
}

programs::bundled_options parse_study(const std::string& text, const std::string& name) {
  const auto document = parse_document(optimizers::one_spelling(text), name);
  if (!document) throw std::invalid_argument(to_string(document.error()));
  return study_reader(name).read(*document);
}

std::string build_named_program(const std::string& name, programs::bundled_options options) {
  std::erase_if(options, [](const auto& option) { return option.second.empty(); });
  if (is_study_file(name)) {
    if (!options.empty())
      throw std::invalid_argument("--" + options.begin()->first +
                                  ": a study has its options in its file");
    const auto text = read_policy_text(name);
    if (!text) throw std::invalid_argument(text.error());
    return build_named_program("study", parse_study(*text, name));
  }
  if (name == "validate" && options.contains("model")) {
    const std::filesystem::path path = options.extract("model").mapped().front();
    std::error_code absent;
    const auto json =
        optimizers::read_whole(is_directory(path, absent) ? path / "results.json" : path);
    if (!json) throw std::invalid_argument("--model: " + json.error());
    const auto fitted = programs::read_results(*json);
    programs::add_fitted_model(fitted, options);
    auto file = programs::build_bundled(name, options);
    file.notes[optimizers::reader_key] = optimizers::reader_text(fitted.reader);
    return optimizers::write_onnx(file);
  }
  return optimizers::write_onnx(programs::build_bundled(name, options));
}

}  // namespace starling::deploy
