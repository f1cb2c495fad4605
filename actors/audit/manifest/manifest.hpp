#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

// The signed list of a directory's files: an in-toto statement in a DSSE envelope.

namespace starling::actors {

inline constexpr const char* manifest_file = "manifest.dsse.json";
/// Stands in the manifest's place from the start of a run until it becomes the manifest.
inline constexpr const char* pending_manifest_file = "manifest.pending";
inline constexpr const char* audit_log_file = "audit-log.jsonl";
inline constexpr const char* tree_heads_file = "tree-heads.json";
/// Stands in the log's place once that has expired.
inline constexpr const char* expiry_file = "audit-log.expired.json";

inline constexpr std::size_t manifest_bytes_max = std::size_t{64} << 20U;
inline constexpr std::size_t manifest_files_max = 200'000;

struct file_digest {
  std::string sha256;  ///< In hexadecimal.
  std::uint64_t size = 0;

  bool operator==(const file_digest&) const = default;
};

/// All names are paths from the directory, as `manifest_name` writes them; a directory's ends
/// with '/'.
struct manifest {
  std::map<std::string, file_digest> files{};
  /// Directories with a manifest of their own; `files` has only that manifest.
  std::set<std::string> nested{};
  std::set<std::string> excluded{};  ///< What the manifest makes no statement about.
  std::string host{};
  bool one_time_key = false;  ///< The signer's key was discarded after signing.
  messages::verification_key signer{};

  bool operator==(const manifest&) const = default;
};

/// A file name with '%' and all bytes outside printable ASCII percent-encoded.
std::string manifest_name(std::string_view file_name);

/// What DSSE signs: the pre-authentication encoding of a payload and its type.
std::string dsse_signed_text(std::string_view type, std::string_view payload);

/// `content.signer` is ignored: it becomes the public key of `by`.
std::string sign_manifest(const manifest& content, const messages::signing_pair& by);

/// Accepts only the very bytes that `sign_manifest` writes for the signed statement, with a valid
/// signature of the key that the statement names. Errors: one sentence.
messages::result<manifest, std::string> parse_manifest(std::string_view text);

}  // namespace starling::actors
