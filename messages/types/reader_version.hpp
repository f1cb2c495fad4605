#pragma once

namespace starling {

/// The rules by which the cells of a table file become values: docs/reference/table-readers.md.
enum class reader_version : unsigned char {
  unspecified,  ///< Neither chosen nor recorded. A new run reads as `latest_reader`.
  v1,           ///< Up to release 0.3.0.
  v2,
  v3,  ///< The cells of reader 2. A training decides one typed schema for all sites.
};
/// For a run that chooses none.
inline constexpr reader_version latest_reader = reader_version::v2;

constexpr reader_version or_latest(reader_version version) {
  return version == reader_version::unspecified ? latest_reader : version;
}

}  // namespace starling
