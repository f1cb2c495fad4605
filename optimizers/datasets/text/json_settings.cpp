#include "optimizers/datasets/text/json_settings.hpp"

#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "optimizers/core/data/whole_file.hpp"

namespace starling::optimizers {

namespace {

/// The library parses any depth, but copies, compares and prints by recursion.
bool nests_too_deep(const nlohmann::json& value, std::size_t depth) {
  if (!value.is_structured()) return false;
  if (depth == settings_depth_max) return true;
  for (const auto& child : value) {
    if (nests_too_deep(child, depth + 1)) return true;
  }
  return false;
}

}  // namespace

std::string read_settings_file(const std::filesystem::path& path) {
  std::error_code unknown;
  if (!std::filesystem::exists(path, unknown)) {
    if (!std::filesystem::is_symlink(path, unknown)) return {};
    throw bad_settings(path.filename().string() +
                       ": it is a link to a missing file; copy such a folder with `cp -rL`");
  }
  auto text = read_part(path, 0, settings_bytes_max + 1);
  if (!text) throw bad_settings(text.error());
  const auto name = path.filename().string() + ": ";
  if (text->empty()) throw bad_settings(name + "it is empty; download or copy it again");
  if (text->size() > settings_bytes_max) throw bad_settings(name + "it exceeds 64 MiB");
  if (is_lfs_pointer(*text)) throw bad_settings(name + lfs_pointer_advice);
  return *std::move(text);
}

nlohmann::json parse_settings(std::string_view text, const std::string& file_name) {
  if (text.empty()) return nlohmann::json::object();
  nlohmann::json value;
  try {
    value = nlohmann::json::parse(text);
  } catch (const nlohmann::json::parse_error& error) {
    throw bad_settings(file_name + ": it is cut short, or not JSON in UTF-8, at byte " +
                       std::to_string(error.byte));
  } catch (const nlohmann::json::out_of_range&) {
    throw bad_settings(file_name + ": it has a number that is too large");
  }
  if (!value.is_object() || nests_too_deep(value, 0)) {
    throw bad_settings(file_name + ": it must be a JSON object of at most " +
                       std::to_string(settings_depth_max) + " levels");
  }
  return value;
}

const nlohmann::json& setting(const nlohmann::json& object, const char* key) {
  static const nlohmann::json absent;
  const auto found = object.find(key);
  return found == object.end() ? absent : *found;
}

void require_setting(const nlohmann::json& object, const std::string& where, const char* key,
                     std::initializer_list<std::string_view> accepted) {
  const auto& value = setting(object, key);
  if (value.is_null()) return;
  std::string list;
  for (const auto one : accepted) {
    if (value == nlohmann::json::parse(one)) return;
    list.append(list.empty() ? "" : ", ").append(one);
  }
  throw bad_settings(where + key + " is " + shown_setting(value) +
                     ", which is not supported (accepted: " + list + ")");
}

std::string shown_setting(const nlohmann::json& value) {
  constexpr std::size_t shown_max = 60;
  const auto text = value.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
  return text.size() > shown_max ? text.substr(0, shown_max) + "..." : text;
}

}  // namespace starling::optimizers
