#include "optimizers/inference/request/predict_request.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>
#include <utility>
#include <vector>

#include "messages/text/listed.hpp"
#include "optimizers/datasets/formats/json_lines.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/inference/model_examples.hpp"
#include "optimizers/inference/request/input_columns.hpp"

namespace starling::optimizers {

namespace {

/// Throws: std::invalid_argument with the error of `predict_request`.
class request_reader {
 public:
  using json = nlohmann::json;

  request_reader(const trained_model& model, std::string_view text)
      : model_(model),
        columns_(columns_of_schema(model.schema)),
        features_(model.network->features()) {
    if (model.reads_sentences) columns_ = {{"text"}, {}};
    check_structure(text);
    auto request = json::parse(text);
    require(request.is_object(), "the request must be a JSON object");
    for (const auto& field : request.items()) take_field(field.key(), field.value());
    require(rows_.is_array() && !rows_.empty(), "inputs: one row or more");
    check_size(rows_.size() * features_);
    const auto factors = choose_factors(model.units, model.schema, site_);
    if (!factors) throw std::invalid_argument("site: " + factors.error());
    factors_ = *factors;
  }

  model_examples read() {
    const auto encoded = [this](const json& row) { return is_encoded(row); };
    if (names_.empty() && std::ranges::all_of(rows_, encoded)) return read_encoded();
    require(!columns_.names.empty(), "inputs: each row has " + std::to_string(features_) +
                                         " numbers; this model's inputs have no names");
    const bool objects = rows_.front().is_object();
    require(!objects || names_.empty(), "columns: only for rows that are arrays");
    if (objects) return read_objects();
    if (!names_.empty()) return read_arrays("one value for each of 'columns'");
    require(columns_.certain, "inputs: each row has " + std::to_string(features_) +
                                  " numbers, or its values are named: give 'columns' or objects");
    names_ = columns_.names;
    const auto order = shortened(messages::listed(names_), listed_bytes_max);
    auto read =
        read_arrays(std::to_string(names_.size()) + " values (" + order + "), or all have " +
                    std::to_string(features_) + " numbers, the encoded inputs");
    if (names_.size() > 1) read.remarks.push_back("the values are read in the order " + order);
    return read;
  }

 private:
  static constexpr std::size_t quoted_bytes_max = 100;
  static constexpr std::size_t listed_bytes_max = 2'000;
  /// A label column that every row gets, so that a row of missing values is no blank line.
  static constexpr const char* empty_label = "(no label)";

  static void require(bool holds, const std::string& otherwise) {
    if (!holds) throw std::invalid_argument(otherwise);
  }
  static void check_size(std::size_t size) {
    if (size > request_size_max) throw std::invalid_argument("inputs: too many; send fewer rows");
  }
  static std::string shortened(const std::string& text, std::size_t max = quoted_bytes_max) {
    return text.size() <= max ? text : text.substr(0, max) + "…";
  }
  static std::string row_name(std::size_t index) { return "row " + std::to_string(index + 1); }

  /// The parser would keep the last of two equal keys. Nothing is stored in this pass.
  static void check_structure(std::string_view text) {
    std::vector<std::set<std::string>> keys;
    const auto check = [&keys](int depth, json::parse_event_t event, json& parsed) {
      using kind = json::parse_event_t;
      if (std::cmp_greater(depth, json_depth_max)) throw std::invalid_argument("nested too deeply");
      if (event == kind::object_start) keys.emplace_back();
      if (event == kind::object_end) keys.pop_back();
      if (event == kind::key && !keys.back().insert(parsed.get<std::string>()).second) {
        throw std::invalid_argument("'" + shortened(parsed.get<std::string>()) +
                                    "' is given twice");
      }
      return event == kind::object_start || event == kind::array_start || event == kind::key;
    };
    require(!json::parse(text, check, false).is_discarded(), "the request is not valid JSON");
  }

  void take_field(const std::string& name, json& value) {
    if (name == "inputs") {
      rows_ = std::move(value);
    } else if (name == "site") {
      require(value.is_string(), "site: must be the name of a host");
      site_ = value.get<std::string>();
    } else {
      require(name == "columns",
              shortened(name) + ": unknown key (accepted: inputs, columns, site)");
      require(value.is_array() && !value.empty() && std::ranges::all_of(value, &json::is_string),
              "columns: must be an array of names");
      names_ = value.get<std::vector<std::string>>();
    }
  }

  [[nodiscard]] bool is_encoded(const json& row) const {
    const auto is_number = [](const json& x) { return x.is_number() || x.is_null(); };
    return row.is_array() && row.size() == features_ && std::ranges::all_of(row, is_number);
  }

  [[nodiscard]] model_examples read_encoded() const {
    if (const auto why = why_numbers_need_mapping(model_, site_))
      throw std::invalid_argument("inputs: " + *why);
    constexpr float missing = std::numeric_limits<float>::quiet_NaN();
    model_examples out;
    out.examples.features = features_;
    out.examples.targets.assign(rows_.size(), missing);
    for (const auto& row : rows_) {
      for (const auto& x : row) {
        out.examples.inputs.push_back(x.is_null() ? missing : x.get<float>());
        if (std::isinf(out.examples.inputs.back())) {
          throw std::invalid_argument("inputs: " + x.dump() + " is too large for a float32");
        }
      }
    }
    require_valid_indicators(out);
    const auto by_input = factors_by_input(factors_, model_.schema);
    if (!by_input) throw std::invalid_argument("inputs: " + by_input.error());
    preprocess_inputs(model_.schema, *by_input, out.examples);
    for (auto& warning : input_warnings(model_, out.examples, "'site'")) {
      out.warnings.push_back(std::move(warning));
    }
    out.remarks = remarks_on_array_units(model_, site_, factors_);
    return out;
  }

  /// A table's row may by chance have as many numbers as the model has encoded inputs.
  void require_valid_indicators(const model_examples& out) const {
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      for (const auto input : columns_.indicators) {
        const float x = out.examples.inputs[row * features_ + input];
        if (x == 0 || x == 1 || std::isnan(x)) continue;
        throw std::invalid_argument("inputs: " + row_name(row) +
                                    " is read as encoded inputs, but '" +
                                    model_.schema.inputs[input] +
                                    "' is neither 0 nor 1; name a table's columns in 'columns'");
      }
    }
  }

  model_examples read_arrays(const std::string& accepted) {
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const auto row = model_.reads_sentences && rows_[i].is_string() ? json::array({rows_[i]})
                                                                      : std::move(rows_[i]);
      if (!row.is_array() || row.size() != names_.size() ||
          !std::ranges::all_of(row, &json::is_primitive)) {
        throw std::invalid_argument("inputs: " + row_name(i) + " does not fit: each row has " +
                                    accepted);
      }
      for (std::size_t column = 0; column < row.size(); ++column) {
        append_cell(names_[column], row[column], column == 0);
      }
      end_line();
    }
    return read_lines();
  }

  model_examples read_objects() {
    std::set<std::string> keys;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      if (!rows_[i].is_object() || rows_[i].empty()) {
        throw std::invalid_argument("inputs: " + row_name(i) + " must be an object with values");
      }
      for (auto cell = rows_[i].begin(); cell != rows_[i].end(); ++cell) {
        append_cell(cell.key(), cell.value(), cell == rows_[i].begin());
        keys.insert(cell.key());
      }
      end_line();
    }
    names_.assign(keys.begin(), keys.end());
    auto read = read_lines();
    warn_of_absent_keys(read);
    return read;
  }

  /// A misspelled key in one row would otherwise pass for a missing value.
  void warn_of_absent_keys(model_examples& out) const {
    for (const auto& column : columns_.names) {
      const auto at = find_column(names_, column);
      if (!at) continue;
      for (std::size_t i = 0; i < rows_.size(); ++i) {
        if (rows_[i].contains(names_[*at])) continue;
        out.warnings.push_back(row_name(i) + " is the first without '" + column +
                               "', which is read as a missing value; null says so explicitly");
        break;
      }
    }
  }

  void append_cell(const std::string& column, const json& value, bool first) {
    lines_.append(first ? "{" : ",").append(json(column).dump()).append(":").append(value.dump());
    check_size(lines_.size());
  }

  void end_line() {
    if (!model_.reads_sentences) append_cell(empty_label, nullptr, false);
    lines_ += "}\n";
  }

  [[nodiscard]] model_examples read_lines() const {
    check_size(rows_.size() * names_.size());
    for (const auto& column : columns_.names) {  // the reader would take it for a position
      if (column.find_first_not_of("0123456789") != std::string::npos) continue;
      require(std::ranges::find(names_, column) != names_.end(),
              "inputs: the column '" + column + "' is missing; this model's columns are numbered");
    }
    auto read = read_examples(model_, {.file = "inputs",
                                       .label = model_.reads_sentences ? "" : empty_label,
                                       .site = site_,
                                       .table = lines_});
    if (!read) throw std::invalid_argument(read.error());
    require(read->examples.targets.size() == rows_.size(), "inputs: a row is empty");
    for (auto* notes : {&read->remarks, &read->warnings}) {
      for (auto& note : *notes) {
        constexpr std::string_view flag = "--site NAME";
        if (const auto at = note.find(flag); at != std::string::npos) {
          note.replace(at, flag.size(), "'site'");
        }
      }
    }
    return *std::move(read);
  }

  const trained_model& model_;
  input_columns columns_;
  std::size_t features_;
  json rows_;
  std::vector<std::string> names_;  ///< Of the request's columns.
  std::string site_;
  column_factors factors_;
  std::string lines_;  ///< The rows as JSON Lines; a line's number is that of its row.
};

}  // namespace

messages::result<predictions, std::string> predict_request(const trained_model& model,
                                                           std::string_view json) {
  model_examples rows;
  try {
    rows = request_reader(model, json).read();
  } catch (const std::invalid_argument& error) {
    return messages::failure{std::string(error.what())};
  }
  auto answer = predict(model, rows.examples);
  answer.warnings = std::move(rows.warnings);
  answer.remarks = std::move(rows.remarks);
  return answer;
}

}  // namespace starling::optimizers
