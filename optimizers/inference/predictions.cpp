#include "optimizers/inference/predictions.hpp"

#include <array>
#include <charconv>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <span>

#include "messages/text/csv_field.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/imbalance/decision_threshold.hpp"

namespace starling::optimizers {

namespace {

/// Six digits are enough for a probability.
void append_probability(std::string& out, float p) {
  std::array<char, 32> buffer{};
  out.append(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), p,
                                          std::chars_format::general, 6)
                                .ptr);
}

/// As many digits as it takes to read the number back.
void append_number(std::string& out, float x) {
  std::array<char, 32> buffer{};
  out.append(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), x).ptr);
}

/// JSON itself escapes only the control characters of ASCII.
std::string json_text(const std::string& text) {
  const bool escape_all = messages::printable(text) != text;
  return nlohmann::json(text).dump(-1, ' ', escape_all, nlohmann::json::error_handler_t::replace);
}

/// Appends nothing where there are none.
void append_json_notes(std::string& out, const std::string& field,
                       const std::vector<std::string>& notes) {
  for (std::size_t i = 0; i < notes.size(); ++i) {
    out += (i == 0 ? ", \"" + field + "\": [" : ", ") + json_text(notes[i]);
  }
  if (!notes.empty()) out += ']';
}

/// The words for each class, made once; of a number none.
template <class Quote>
std::vector<std::string> quoted_classes(const predictions& said, Quote quote) {
  std::vector<std::string> out;
  for (const auto& name : said.classes) out.push_back(quote(name));
  return out;
}

std::span<const float> probabilities_of(const predictions& said, std::size_t example) {
  const std::size_t classes = said.probabilities.empty() ? 0 : said.classes.size();
  return std::span(said.probabilities).subspan(example * classes, classes);
}

/// The `width` numbers that are predicted for one example.
void append_numbers(std::string& out, const predictions& said, std::size_t example) {
  for (std::size_t k = 0; k < said.width; ++k) {
    if (k > 0) out += ',';
    append_number(out, said.answers[example * said.width + k]);
  }
}

}  // namespace

predictions predict(const trained_model& model, const dataset& examples) {
  predictions out;
  out.target = model.schema.label;
  out.classes = model.schema.classes;
  out.width = model.answer_width;
  const batch all{examples.inputs, examples.targets};
  out.answers = model.answers->predict(model.parameters.values(), all);
  out.probabilities = model.answers->probabilities(model.parameters.values(), all);
  if (out.classes.empty()) {
    const auto& scaled = model.schema.target;
    for (float& y : out.answers) {
      y = static_cast<float>(double{y} / double{scaled.factor} + double{scaled.offset});
    }
    return out;
  }
  const std::size_t outputs =
      out.answers.empty() ? out.classes.size() : out.probabilities.size() / out.answers.size();
  while (out.classes.size() < outputs) {  // nothing was learned for these
    out.classes.push_back("output " + std::to_string(out.classes.size() + 1));
  }
  if (model.threshold && model.threshold->probability > 0 && !out.probabilities.empty()) {
    for (std::size_t i = 0; i < out.answers.size(); ++i) {
      out.answers[i] = static_cast<float>(decide(probabilities_of(out, i), *model.threshold));
    }
  }
  return out;
}

std::string to_csv(const predictions& said) {
  std::string out =
      said.files.empty() ? "predicted" : messages::csv_field(said.files_name) + ",predicted";
  if (said.width > 1) out += "_0";
  for (std::size_t k = 1; k < said.width; ++k) out += ",predicted_" + std::to_string(k);
  if (said.answers.empty() || !said.probabilities.empty()) {
    for (const auto& name : said.classes) out += ',' + messages::csv_field("p_" + name);
  }
  out += '\n';
  const auto names = quoted_classes(said, messages::csv_field);
  for (std::size_t i = 0; i < said.answers.size() / said.width; ++i) {
    if (!said.files.empty()) out += messages::csv_field(said.files[i]) + ',';
    if (names.empty()) {
      append_numbers(out, said, i);
    } else {
      out += names[static_cast<std::size_t>(said.answers[i])];
      for (const float p : probabilities_of(said, i)) {
        out += ',';
        append_probability(out, p);
      }
    }
    out += '\n';
  }
  return out;
}

std::string to_json(const predictions& said) {
  const auto names = quoted_classes(said, json_text);
  std::string out = "{\"target\": " + (said.target.empty() ? "null" : json_text(said.target));
  for (std::size_t i = 0; i < names.size(); ++i) {
    out += (i == 0 ? ", \"classes\": [" : ", ") + names[i];
  }
  out += names.empty() ? ", \"rows\": [" : "], \"rows\": [";
  for (std::size_t i = 0; i < said.answers.size() / said.width; ++i) {
    out += i == 0 ? "\n  {" : ",\n  {";
    if (!said.files.empty())
      out += json_text(said.files_name) + ": " + json_text(said.files[i]) + ", ";
    out += "\"predicted\": ";
    if (names.empty()) {
      if (said.width > 1) out += '[';
      append_numbers(out, said, i);
      if (said.width > 1) out += ']';
    } else {
      out += names[static_cast<std::size_t>(said.answers[i])] + ", \"probabilities\": [";
      const char* before = "";
      for (const float p : probabilities_of(said, i)) {
        out += before;
        append_probability(out, p);
        before = ", ";
      }
      out += ']';
    }
    out += '}';
  }
  out += "\n]";
  append_json_notes(out, "warnings", said.warnings);
  append_json_notes(out, "remarks", said.remarks);
  return out + "}\n";
}

}  // namespace starling::optimizers
