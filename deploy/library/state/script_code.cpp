#include "deploy/library/state/script_code.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <system_error>
#include <vector>

#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

std::string first_name_in(const std::string& word) {
  const auto end = std::ranges::find_if(
      word, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_' && c < 0x80; });
  return {word.begin(), end};
}

void add_imports_of_statement(const std::string& statement, std::set<std::string>& names) {
  std::istringstream words(statement);
  std::string keyword;
  std::string module;
  words >> keyword;
  if (keyword == "from" && words >> module) names.insert(first_name_in(module));
  for (std::string part; keyword == "import" && std::getline(words, part, ',');) {
    if (std::istringstream(part) >> module) names.insert(first_name_in(module));
  }
}

/// The modules below a folder, which needs no `__init__.py` to be a package.
std::vector<fs::path> files_of_package(const fs::path& folder) {
  constexpr std::size_t entries_max = 50'000;
  std::vector<fs::path> files;
  std::error_code unreadable;
  std::size_t entries = 0;
  for (fs::recursive_directory_iterator at(folder, unreadable), end;
       !unreadable && at != end && ++entries <= entries_max; at.increment(unreadable)) {
    std::error_code unknown;
    if (at->path().filename().string().starts_with('.')) {
      at.disable_recursion_pending();
    } else if (at->path().extension() == ".py" && at->is_regular_file(unknown)) {
      files.push_back(at->path());
    }
  }
  return files;
}

}  // namespace

std::set<std::string> imported_names(std::string_view source) {
  std::set<std::string> names;
  std::string statement;
  if (source.starts_with("\xEF\xBB\xBF")) source.remove_prefix(3);
  bool is_continued = false;
  for (const char c : source) {
    const bool ends = c == ';' || c == ':' || (c == '\n' && !is_continued);
    is_continued = c == '\\' || (is_continued && c == '\r');
    if (ends) {
      add_imports_of_statement(statement, names);
      statement.clear();
    } else {
      statement += c == '\\' ? ' ' : c;
    }
  }
  add_imports_of_statement(statement, names);
  names.erase("");
  return names;
}

std::set<fs::path> code_of_program(const fs::path& file) {
  return file.extension() == ".py" ? code_of_script(file) : std::set{file.filename()};
}

std::set<fs::path> code_of_script(const fs::path& script) {
  return code_of_source(source_of(script));
}

std::set<fs::path> code_of_source(const script_source& script) {
  const auto& folder = script.folder;
  std::set<fs::path> found;
  std::set<std::string> looked_for;
  auto open = script.name.has_parent_path() ? files_of_package(folder / *script.name.begin())
                                            : std::vector<fs::path>();
  for (open.push_back(script.file()); !open.empty() && found.size() <= script_files_max;) {
    const auto file = open.back();
    open.pop_back();
    std::error_code missing;
    if (!is_regular_file(file, missing) || !found.insert(file.lexically_relative(folder)).second)
      continue;
    const auto source = optimizers::read_whole(file);
    for (const auto& name : imported_names(source ? *source : "")) {
      if (!looked_for.insert(name).second) continue;
      open.push_back(folder / (name + ".py"));
      for (auto& part : files_of_package(folder / name)) open.push_back(std::move(part));
    }
  }
  return found;
}

std::string digest_of_script(const fs::path& script) {
  return digest_of_source(source_of(script));
}

std::string digest_of_source(const script_source& script) {
  const auto& folder = script.folder;
  std::set<std::string> of_files;
  for (const auto& file : code_of_source(script)) {
    const auto source = optimizers::read_whole(folder / file);
    auto text = (file == script.name ? "" : file.generic_string()) + '\n' + (source ? *source : "");
    std::erase(text, '\r');  // a checkout on Windows has the same code
    messages::content_hash hash;
    hash.add(std::as_bytes(std::span(text)));
    of_files.insert(hash.hex());
  }
  messages::content_hash all;
  for (const auto& one : of_files) all.add(std::as_bytes(std::span(one)));
  return all.hex();
}

}  // namespace starling::deploy
