#pragma once

#include <cstddef>
#include <filesystem>
#include <initializer_list>
#include <nlohmann/json_fwd.hpp>
#include <stdexcept>
#include <string>
#include <string_view>

// The JSON files of a Hugging Face folder. Their readers catch `bad_settings` and return its text.

namespace starling::optimizers {

inline constexpr std::size_t settings_bytes_max = std::size_t{64} << 20U;
inline constexpr std::size_t settings_depth_max = 32;

class bad_settings : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Empty where the file does not exist.
/// Throws: it is unreadable, empty, too large, a Git LFS pointer, or a link to nothing.
std::string read_settings_file(const std::filesystem::path& path);

/// An empty text gives an empty object. Throws: the text is not a JSON object, or is too deep.
nlohmann::json parse_settings(std::string_view text, const std::string& file_name);

/// Null where `object` is no object or lacks the key.
const nlohmann::json& setting(const nlohmann::json& object, const char* key);

/// Throws unless the key is absent, null or one of `accepted`, each of which is written as JSON.
/// `where` begins the message: "config.json: ".
void require_setting(const nlohmann::json& object, const std::string& where, const char* key,
                     std::initializer_list<std::string_view> accepted);

/// A value as JSON, shortened for a message.
std::string shown_setting(const nlohmann::json& value);

}  // namespace starling::optimizers
