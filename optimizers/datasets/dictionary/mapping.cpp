#include "optimizers/datasets/dictionary/mapping.hpp"

#include <algorithm>
#include <map>

#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/datasets/dictionary/yaml_entry.hpp"

namespace starling::optimizers {

namespace {

const std::vector<std::string>& mapped_variable_keys() {
  static const std::vector<std::string> keys{"column", "values", "missing", "factor",
                                             "offset", "unit",   "date"};
  return keys;
}

mapped_variable read_mapped(const yaml_entry& given) {
  if (given.value.IsScalar()) return {given.name, given.text() == "absent" ? "" : given.text()};
  mapped_variable made{given.name, given.name};
  const auto add = [&](const yaml_entry& at, const std::string& from, const std::string& to) {
    if (std::ranges::count(made.from, from) > 0) at.reject("'" + from + "' is given twice");
    made.from.push_back(from);
    made.to.push_back(to);
  };
  for (const auto& key : given.entries(mapped_variable_keys())) {
    if (key.name == "column") made.column = key.text();
    if (key.name == "factor") made.factor = key.number();
    if (key.name == "offset") made.offset = key.number();
    if (key.name == "unit") made.unit = key.text();
    if (key.name == "date") made.date = key.text();
    if (key.name == "date" && made.date != "dmy" && made.date != "mdy")
      key.reject("expected dmy or mdy");
    if (made.factor == 0) key.reject("expected a number other than 0");
    for (const auto& code : key.name == "missing" ? key.texts() : std::vector<std::string>())
      add(key, code, "");
    for (const auto& one : key.name == "values" ? key.entries() : std::vector<yaml_entry>())
      add(one, one.name, one.text());
  }
  if (!made.date.empty() && (made.factor != 1 || made.offset != 0))
    given.reject("a date has no factor or offset");
  return made;
}

table_mapping mapping_in(const yaml_entry& variables) {
  table_mapping all;
  for (const auto& one : variables.entries()) all.push_back(read_mapped(one));
  return all;
}

table_mapping mapping_of_site(const yaml_entry& datasets, const std::filesystem::path& folder,
                              const std::filesystem::path& table) {
  std::vector<table_mapping> found;
  for (const auto& data : datasets.entries()) {
    std::optional<table_mapping> own;
    bool is_table = false;
    for (const auto& key : data.entries()) {
      std::error_code absent;
      if (key.name == "variables") own = mapping_in(key);
      if (key.name == "path") is_table = equivalent(folder / key.value.Scalar(), table, absent);
    }
    if (own && is_table) return *own;
    if (own) found.push_back(*own);
  }
  if (found.size() != 1)
    datasets.reject("expected one data set with variables, or one whose path is the table's");
  return found[0];
}

/// The files beside the table that have the name of a mapping, the most specific first.
std::vector<std::filesystem::path> mapping_candidates(const starling::dataset::csv& options) {
  std::error_code absent;
  if (!options.mapping.empty() || !exists(options.path, absent)) return {};
  const auto table =
      absolute(options.path.has_filename() ? options.path : options.path.parent_path());
  const auto unpacked = table.extension() == ".gz" ? table.stem() : table.filename();
  // Only a small folder is searched for names in another case, since each table would list it.
  constexpr std::size_t listed_max = 64;
  std::map<std::string, std::filesystem::path> beside;
  for (std::filesystem::directory_iterator at(table.parent_path(), absent), end;
       at != end && beside.size() < listed_max; at.increment(absent))
    beside.emplace(in_small_letters(at->path().filename().string()), at->path());
  std::vector<std::filesystem::path> found;
  for (const auto& start : {table.filename().string() + '.', unpacked.string() + '.',
                            unpacked.stem().string() + '.', std::string()}) {
    for (const auto& name : {start + "mapping.yaml", start + "mapping.yml"}) {
      auto file = table.parent_path() / name;
      if (!exists(symlink_status(file, absent))) {
        if (!beside.contains(in_small_letters(name))) continue;
        file = beside.at(in_small_letters(name));
      }
      if (std::ranges::count(found, file) == 0) found.push_back(std::move(file));
    }
  }
  return found;
}

/// Whether it is a map of the keys of a variable, and of no others.
bool resembles_variable(const YAML::Node& node) {
  return node.IsMap() && node.size() > 0 &&
         std::all_of(node.begin(), node.end(), [](const auto& key) {
           return std::ranges::count(mapped_variable_keys(), key.first.Scalar()) > 0;
         });
}

/// Also where the key `variables` is misspelt or forgotten.
bool resembles_mapping(const std::string& text) {
  const bool names_variables = text.find("variables") != text.npos;
  try {
    const auto document = yaml_entry::parse(text).value;
    return document.IsMap() &&
           std::any_of(document.begin(), document.end(), [&](const auto& entry) {
             const auto key = in_small_letters(entry.first.Scalar());
             const bool is_variables =
                 key.starts_with("variab") || key == "vars" ||
                 std::ranges::is_permutation(key, std::string_view("variables"));
             const YAML::Node value = entry.second;
             const bool holds_variable =
                 value.IsMap() && std::any_of(value.begin(), value.end(), [](const auto& one) {
                   return resembles_variable(one.second);
                 });
             return is_variables || (key == "datasets" && names_variables) ||
                    resembles_variable(value) || holds_variable;
           });
  } catch (const dictionary_error&) {
    return names_variables;
  }
}

}  // namespace

table_mapping parse_mapping(const std::string& text) {
  return mapping_in(yaml_entry::parse(text));
}

bool is_foreign_mapping(const std::filesystem::path& file) {
  auto bytes = read_part(file, 0, dictionary_bytes_max + 1);
  if (!bytes) return false;
  const auto text = decode_text(*std::move(bytes), "");
  return text && !text->text.empty() && !resembles_mapping(text->text);
}

std::filesystem::path mapping_file_of(const starling::dataset::csv& options) {
  for (const auto& file : mapping_candidates(options)) {
    if (!is_foreign_mapping(file)) return file;
  }
  return options.mapping;
}

std::vector<std::string> remarks_on_foreign_mappings(const starling::dataset::csv& options) {
  std::vector<std::string> remarks;
  for (const auto& file : mapping_candidates(options)) {
    if (!is_foreign_mapping(file)) break;
    remarks.push_back(file.filename().string() +
                      " beside the table is not used: it lacks the key variables");
  }
  return remarks;
}

table_mapping read_mapping_file(const std::filesystem::path& file,
                                const std::filesystem::path& table) try {
  std::error_code problem;
  const auto size = file_size(file, problem);
  if (problem || size > dictionary_bytes_max)
    throw dictionary_error(0, "", problem ? problem.message() : "it has more than 1 MiB");
  auto bytes = read_whole(file);
  if (!bytes) throw std::invalid_argument(bytes.error());
  const auto text = decode_text(*std::move(bytes), "");
  if (!text) throw dictionary_error(0, "", "it is not text");
  const auto document = yaml_entry::parse(text->text);
  for (const auto& key : document.entries()) {
    if (key.name == "datasets") return mapping_of_site(key, file.parent_path(), table);
  }
  const auto keys = document.entries({"variables"});
  if (keys.empty()) document.reject("expected the key variables");
  return mapping_in(keys[0]);
} catch (const dictionary_error& error) {
  const auto line = error.line > 0 ? ':' + std::to_string(error.line) : "";
  throw std::invalid_argument(file.string() + line + " has a mistake: " + error.what());
}

}  // namespace starling::optimizers
