#include <cmath>
#include <cstdint>
#include <stdexcept>

#include <nlohmann/json.hpp>

#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {
namespace {

using results_json = nlohmann::ordered_json;

constexpr std::string_view results_format = "starling program results";
constexpr int results_version = 1;

results_json cell_as_json(const result_cell& cell) {
  if (const auto* text = std::get_if<std::string>(&cell)) return *text;
  const double number = std::get<double>(cell);
  if (std::abs(number) < 1e15 && number == std::floor(number)) {
    return static_cast<std::int64_t>(number);
  }
  return number;  // null unless it is finite
}

result_cell cell_from_json(const results_json& json) {
  if (json.is_string()) return json.get<std::string>();
  return json.is_null() ? std::nan("") : json.get<double>();
}

results_json table_as_json(const result_table& table) {
  auto rows = results_json::array();
  for (const auto& row : table.rows) {
    auto& object = rows.emplace_back(results_json::object());
    for (std::size_t i = 0; i < row.size(); ++i) object[table.columns.at(i)] = cell_as_json(row[i]);
  }
  return rows;
}

result_table table_from_json(const std::string& name, const results_json& rows) {
  result_table table{.name = name, .printed = name != "covariance" && name != "nodes"};
  for (const auto& object : rows) {
    if (table.rows.empty()) {
      for (const auto& cell : object.items()) table.columns.push_back(cell.key());
    }
    auto& row = table.rows.emplace_back();
    for (const auto& column : table.columns) row.push_back(cell_from_json(object.at(column)));
  }
  return table;
}

std::string results_json_text(const results_json& json) {
  return json.dump(1, ' ', false, results_json::error_handler_t::replace) + '\n';
}

program_results results_from_json(const results_json& json) {
  if (json.at("format").get<std::string>() != results_format) {
    throw std::invalid_argument("it is not the JSON that `starling program run` writes");
  }
  if (json.at("version") != results_version) {
    throw std::invalid_argument("its format has version " + json.at("version").dump() +
                                "; this release reads version 1");
  }
  program_results results{.program = json.at("program").get<std::string>(),
                          .options = json.at("options").get<bundled_options>(),
                          .warnings = json.at("warnings").get<std::vector<std::string>>()};
  if (!json.at("failure").is_null()) results.failure = json.at("failure").get<std::string>();
  const auto reader = optimizers::parse_reader(
      json.contains(optimizers::reader_key) ? json.at(optimizers::reader_key).dump() : "auto");
  if (!reader) throw std::invalid_argument(reader.error());
  results.reader = *reader;
  for (const auto& item : json.items()) {
    const auto& key = item.key();
    if (key == "format" || key == "version" || key == "program" || key == "options" ||
        key == "warnings" || key == "failure" || key == optimizers::reader_key) {
      continue;
    }
    if (key == "contributors") {
      if (!item.value().is_number_unsigned())
        throw std::invalid_argument("its `contributors` is not a number of sites");
      results.contributors = item.value().get<std::size_t>();
    } else if (key == "analyses") {
      for (const auto& one : item.value().items())
        results.analyses.emplace_back(results_from_json(one.value())).analysis = one.key();
    } else if (item.value().is_array()) {
      results.tables.push_back(table_from_json(key, item.value()));
    } else {
      results.facts.emplace_back(key, cell_from_json(item.value()));
    }
  }
  return results;
}

}  // namespace

std::string to_json(const result_table& table) {
  return results_json_text(table_as_json(table));
}

std::string to_json(const program_results& results) {
  results_json json{{"format", results_format},     {"version", results_version},
                    {"program", results.program},   {"options", results.options},
                    {"warnings", results.warnings}, {"failure", nullptr}};
  if (!results.failure.empty()) json["failure"] = results.failure;
  if (results.reader != reader_version::unspecified)
    json[optimizers::reader_key] = static_cast<int>(results.reader);
  if (results.contributors > 0) json["contributors"] = results.contributors;
  for (const auto& [name, cell] : results.facts) json[name] = cell_as_json(cell);
  for (const auto& table : results.tables) json[table.name] = table_as_json(table);
  for (const auto& one : results.analyses)
    json["analyses"][one.analysis] = results_json::parse(to_json(one));
  return results_json_text(json);
}

bool is_results_json(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  const auto first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && text[first] == '{' &&
         text.find(results_format) != std::string_view::npos;
}

program_results read_results(std::string_view json) {
  const auto shallow = [](int depth, results_json::parse_event_t, const results_json&) {
    if (depth > 6) throw std::invalid_argument("its JSON is nested too deeply");
    return true;
  };
  try {
    return results_from_json(results_json::parse(json, shallow));
  } catch (const results_json::exception& error) {
    throw std::invalid_argument(std::string("it is not the results of a program: ") + error.what());
  }
}

}  // namespace starling::programs
