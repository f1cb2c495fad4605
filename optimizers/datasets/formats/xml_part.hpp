#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "optimizers/datasets/zip/zip_archive.hpp"

namespace starling::optimizers {

inline constexpr std::size_t xml_depth_max = 64;
/// Bytes of one tag or comment, and of the text inside one element.
inline constexpr std::size_t xml_token_bytes_max = std::size_t{1} << 22U;

/// The attributes of one element.
class xml_attributes {
 public:
  /// `pairs`: name, value, name, value, …, null.
  explicit xml_attributes(const char* const* pairs) : pairs_(pairs) {}
  /// Empty where there is no such attribute.
  [[nodiscard]] std::string_view operator[](std::string_view name) const;

 private:
  const char* const* pairs_;
};

/// Receives the elements of a document. Names come without their namespace prefix. An error ends
/// the reading.
class xml_handler {
 public:
  virtual ~xml_handler() = default;
  virtual std::optional<data_error> start(std::string_view name,
                                          const xml_attributes& attributes) = 0;
  /// `text`: what stands between the previous tag and this one.
  virtual std::optional<data_error> end(std::string_view /*name*/, std::string_view /*text*/) {
    return std::nullopt;
  }
};

/// Streams the file `name` of the archive to the handler.
///
/// Errors: it is missing, damaged, or unpacks to more than `bytes_max`; it is not well-formed, has
///         a DOCTYPE (and so no entity is ever expanded), or exceeds a limit above.
std::optional<data_error> read_xml_part(const zip_archive& archive, const std::string& name,
                                        std::uint64_t bytes_max, xml_handler& handler);

}  // namespace starling::optimizers
