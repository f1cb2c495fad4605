#include "optimizers/inference/model/model_notes.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <variant>
#include <vector>

#include "messages/text/printable.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/datasets/dictionary/dictionary.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"

namespace starling::optimizers {

namespace {

using nlohmann::json;
using starling::model::activation;

/// Reads one value after the other; the first that is wrong is told in the end.
class notes_reader {
 public:
  explicit notes_reader(const model_metadata& notes) : notes_(notes) {}

  void words(const char* key, std::vector<std::string>& out) {
    const json list = value(key);
    if (list.is_null()) return;
    if (!list.is_array()) return complain(key, "a list of names");
    for (const json& one : list) {
      if (!one.is_string()) return complain(key, "a list of names");
      out.push_back(one.get<std::string>());
    }
  }

  void texts_by_name(const char* key, std::map<std::string, std::string>& out) {
    const json all = value(key);
    for (const auto& entry : all.items()) {
      if (!all.is_object() || !entry.value().is_string())
        return complain(key, "an object of texts");
      out[entry.key()] = entry.value().get<std::string>();
    }
  }

  /// Null stands for NaN, where that means something.
  void numbers(const char* key, std::size_t count, bool or_null, std::vector<float>& out) {
    const json list = value(key);
    if (list.is_null()) return;
    const std::string expected = std::to_string(count) + " numbers, one for each input";
    if (!list.is_array() || list.size() != count) return complain(key, expected);
    for (const json& one : list) {
      if (!one.is_number() && !(or_null && one.is_null())) return complain(key, expected);
      out.push_back(one.is_null() ? std::numeric_limits<float>::quiet_NaN() : one.get<float>());
    }
  }

  /// One bound for each input, or one for all.
  void bounds(const char* key, std::size_t inputs, std::vector<float>& out) {
    numbers(key, value(key).size() == 1 ? 1 : inputs, true, out);
  }

  void factors(const char* key, column_factors& out) { read_factors(key, value(key), out); }

  void factors_by_site(const char* key, std::map<std::string, column_factors>& out) {
    constexpr std::size_t sites_max = 65'536;
    const json sites = value(key);
    if (sites.is_null()) return;
    if (!sites.is_object() || sites.size() > sites_max) return complain(key, "factors by site");
    for (const auto& [site, factors] : sites.items()) read_factors(key, factors, out[site]);
  }

  void sizes(const char* key, std::vector<std::size_t>& out) {
    const json list = value(key);
    if (list.is_null()) return;
    if (!list.is_array() || list.size() > 3) return complain(key, "up to three whole numbers");
    for (const json& one : list) {
      const auto size = one.is_number_unsigned() ? one.get<std::uint64_t>() : 0;
      if (size == 0 || size > 1'000'000) return complain(key, "up to three whole numbers");
      out.push_back(size);
    }
  }

  void pairs(const char* key, std::vector<token_pair>& out) {
    const json list = value(key);
    if (list.is_null()) return;
    constexpr std::size_t bytes = 256;
    constexpr std::size_t pairs_max = 65'536;
    const auto older = [&](const json& one) {  // than the token that is made of it
      return one.is_number_unsigned() && one.get<std::uint64_t>() < bytes + out.size();
    };
    for (const json& one : list) {
      if (!one.is_array() || one.size() != 2 || !older(one[0]) || !older(one[1]) ||
          out.size() == pairs_max) {
        return complain(key, "pairs of tokens, each of tokens before it");
      }
      out.push_back({one[0].get<std::uint32_t>(), one[1].get<std::uint32_t>()});
    }
  }

  void number(const char* key, float& out) {
    const json one = value(key);
    if (one.is_null()) return;
    if (!one.is_number()) return complain(key, "a number");
    out = one.get<float>();
  }

  void text(const char* key, std::string& out) {
    const json one = value(key);
    if (one.is_null()) return;
    if (!one.is_string()) return complain(key, "a string");
    out = one.get<std::string>();
  }

  /// Which of two words it is; nothing where the file does not say it.
  std::optional<bool> choice(const char* key, const std::string& yes, const std::string& no) {
    const auto found = notes_.find(key);
    if (found == notes_.end()) return std::nullopt;
    if (found->second != yes && found->second != no) complain(key, yes + " or " + no);
    return found->second == yes;
  }

  void complain(const char* key, const std::string& expected) {
    if (wrong_.empty()) wrong_ = std::string("its metadata '") + key + "' must be " + expected;
  }
  [[nodiscard]] const std::string& wrong() const { return wrong_; }

 private:
  void read_factors(const char* key, const json& factors, column_factors& out) {
    constexpr const char* expected = "positive factors by column";
    if (factors.is_null()) return;
    if (!factors.is_object()) return complain(key, expected);
    for (const auto& [column, factor] : factors.items()) {
      const double x = factor.is_number() ? factor.get<double>() : 0;
      if (x <= 0 || x > std::numeric_limits<float>::max()) return complain(key, expected);
      out[column] = static_cast<float>(x);
    }
  }

  json value(const char* key) {
    const auto found = notes_.find(key);
    if (found == notes_.end()) return nullptr;
    json read = json::parse(found->second, nullptr, false);
    if (read.is_discarded()) complain(key, "JSON");
    return read.is_discarded() ? json(nullptr) : read;
  }

  const model_metadata& notes_;
  std::string wrong_;
};

void read_input_notes(const model_metadata& metadata, std::size_t inputs, notes_reader& read,
                      model_notes& out) {
  read.factors("unit_factors", out.units.common);
  read.factors_by_site("site_factors", out.units.sites);
  if (const auto site = metadata.find("site"); site != metadata.end()) {
    out.units.own_site = site->second;
  }
  read.bounds("input_min", inputs, out.range.low);
  read.bounds("input_max", inputs, out.range.high);
  if (out.range.low.size() != out.range.high.size()) {
    read.complain("input_max", "as long as 'input_min'");
  }
  if (out.range.low.empty() && read.wrong().empty()) {
    out.range = assumed_input_range(out.schema.scaling);
  }
}

void read_threshold(const model_metadata& metadata, notes_reader& read, model_notes& out) {
  const auto name = metadata.find("positive_class");
  if (name == metadata.end()) return;
  decision_threshold threshold;
  read.number("decision_threshold", threshold.probability);
  if (!(threshold.probability >= 0 && threshold.probability <= 1)) {
    read.complain("decision_threshold", "a probability");
  }
  const auto& classes = out.schema.classes;
  const std::string_view text = name->second;
  threshold.positive = static_cast<std::size_t>(
      std::ranges::find(classes, text, messages::printable) - classes.begin());
  const bool known =
      classes.empty()
          ? std::from_chars(text.begin(), text.end(), threshold.positive).ec == std::errc()
          : threshold.positive < classes.size();
  if (!known) read.complain("positive_class", "one of the classes");
  out.threshold = threshold;
}

/// Returns what is wrong with it, or nothing.
std::string read_typed_schema(const model_metadata& metadata, std::size_t inputs,
                              table_schema& out) {
  const auto stored = metadata.find(schema_key);
  if (stored == metadata.end()) return {};
  auto typed = typed_schema_from_json(stored->second);
  if (!typed) return typed.error();
  if (typed->inputs() != inputs || typed->label().levels.size() != out.classes.size())
    return "the table's schema has other inputs or classes than the model";
  out.label = typed->label().name;
  out.typed = std::make_shared<const typed_schema>(*std::move(typed));
  return {};
}

void read_table_format(const model_metadata& metadata, notes_reader& read,
                       starling::dataset::csv& out) {
  std::string separator;
  read.text("table_separator", separator);
  if (!separator.empty()) out.separator = separator.front();
  if (const auto comma = read.choice("table_decimal", "comma", "point"))
    out.decimal = *comma ? ',' : '.';
  if (const auto names = read.choice("table_header", "true", "false")) {
    out.header =
        *names ? starling::dataset::csv::first_row::names : starling::dataset::csv::first_row::data;
  }
  read.text("table_encoding", out.encoding);
  read.text("table_sheet", out.sheet);
  read.text("table_where", out.where);
  std::vector<std::string> derived;
  read.words("table_derive", derived);
  if (derived.size() % 2 != 0) read.complain("table_derive", "names and expressions, in turn");
  for (std::size_t i = 0; i + 1 < derived.size(); i += 2)
    out.derive.push_back({derived[i], derived[i + 1]});
  std::string variables;
  read.text("table_variables", variables);
  try {
    out.variables = parse_dictionary(variables);
  } catch (const dictionary_error&) {
    read.complain("table_variables", "a data dictionary");
  }
  if (const auto stored = metadata.find(reader_key); stored != metadata.end()) {
    const auto reader = parse_reader(stored->second);
    out.reader = reader ? *reader : reader_version::unspecified;
    if (out.reader == reader_version::unspecified) read.complain(reader_key, "1, 2 or 3");
  } else if (!out.where.empty() || !out.derive.empty() || !out.variables.empty()) {
    out.reader = reader_version::v2;  // these keys came with it
  }
}

}  // namespace

model_metadata notes_on_inputs(const unit_factors& units, const input_range& range) {
  model_metadata notes;
  const auto note = [&notes](const char* key, const auto& values) {
    if (!values.empty())
      notes[key] = json(values).dump(-1, ' ', true, json::error_handler_t::replace);
  };
  note("unit_factors", units.common);
  note("site_factors", units.sites);
  if (units.by_default() != units.common) notes["site"] = units.own_site;
  notes.merge(notes_on_range(range));
  return notes;
}

model_metadata notes_on_table_format(const starling::dataset::options& data) {
  using first_row = starling::dataset::csv::first_row;
  starling::dataset::csv table;
  if (const auto* numbers = std::get_if<starling::dataset::csv>(&data)) table = *numbers;
  if (const auto* texts = std::get_if<starling::dataset::sentences>(&data)) {
    table = {.separator = texts->separator, .encoding = texts->encoding, .sheet = texts->sheet};
    if (texts->header == first_row::data) table.header = first_row::data;
  }
  model_metadata notes;
  const auto note = [&notes](const char* key, const std::string& text) {
    if (!text.empty()) notes[key] = json(text).dump(-1, ' ', true, json::error_handler_t::replace);
  };
  if (table.separator != 0) note("table_separator", std::string(1, table.separator));
  if (table.decimal != 0) notes["table_decimal"] = table.decimal == ',' ? "comma" : "point";
  if (table.header != first_row::found_out) {
    notes["table_header"] = table.header == first_row::names ? "true" : "false";
  }
  note("table_encoding", table.encoding);
  note("table_sheet", table.sheet);
  if (const auto reader = reader_of(data); reader != reader_version::unspecified)
    notes[reader_key] = reader_text(reader);
  note("table_where", table.where);
  if (!table.variables.empty()) note("table_variables", to_text(table.variables));
  auto derived = json::array();
  for (const auto& one : table.derive) derived.insert(derived.end(), {one.name, one.expression});
  if (!derived.empty())
    notes["table_derive"] = derived.dump(-1, ' ', true, json::error_handler_t::replace);
  return notes;
}

messages::result<model_notes, std::string> read_model_notes(const model_metadata& metadata,
                                                            std::size_t inputs) {
  model_notes out;
  notes_reader read(metadata);
  if (const auto relu = read.choice("activation", "relu", "tanh")) {
    out.activation = *relu ? activation::relu : activation::tanh;
  }
  out.classes = read.choice("output", "softmax", "linear");
  auto& schema = out.schema;
  read.words("stack", out.stack);
  read.sizes("shape", out.shape);
  read.pairs("token_pairs", out.token_pairs);
  read.words("inputs", schema.inputs);
  read.texts_by_name("cell_units", schema.cell_units);
  read.words("classes", schema.classes);
  if (const auto target = metadata.find("target"); target != metadata.end()) {
    schema.label = target->second;
  }
  read.numbers("input_offset", inputs, false, schema.scaling.offset);
  read.numbers("input_factor", inputs, false, schema.scaling.factor);
  read.numbers("input_missing", inputs, true, schema.scaling.missing);
  read.number("target_offset", schema.target.offset);
  read.number("target_factor", schema.target.factor);
  if (!schema.inputs.empty() && schema.inputs.size() != inputs) {
    read.complain("inputs", std::to_string(inputs) + " names, one for each input");
  }
  if (schema.scaling.offset.size() != schema.scaling.factor.size()) {
    read.complain("input_factor", "there where 'input_offset' is");
  }
  if (!std::isfinite(schema.target.factor) || schema.target.factor == 0) {
    read.complain("target_factor", "a number other than 0");
  }
  read_input_notes(metadata, inputs, read, out);
  read_threshold(metadata, read, out);
  read_table_format(metadata, read, out.table_format);
  schema.unnamed = schema.inputs.empty() ? inputs : 0;
  if (!read.wrong().empty()) return messages::failure{read.wrong()};
  if (const auto wrong = read_typed_schema(metadata, inputs, schema); !wrong.empty())
    return messages::failure{"its metadata: " + wrong};
  const auto tokenizer = parse_tokenizer(metadata);
  if (!tokenizer) return messages::failure{"its metadata: " + tokenizer.error()};
  out.tokenizer = *tokenizer;
  return out;
}

}  // namespace starling::optimizers
