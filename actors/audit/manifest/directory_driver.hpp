#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/audit/manifest/manifest.hpp"

namespace starling::actors {

/// Who signs a directory.
struct directory_signer {
  std::shared_ptr<const messages::signing_pair> key;
  bool one_time = false;
  std::string host{};
};
/// A fresh key that is stored nowhere.
directory_signer one_time_signer();

struct directory_entry {
  enum class kind : unsigned char { file, directory, other };  ///< A link to a file is a file.
  std::string name;                                            ///< As a manifest has it.
  std::filesystem::path path;
  kind what = kind::other;
  std::uint64_t size = 0;
};

/// Lists all that is below `directory`, in the order of the names. A subdirectory is an entry only
/// if `descend` declines it or it cannot be read; links to directories are not followed.
///
/// Errors: `directory` cannot be read, or more than `entries_max` names were found.
messages::result<std::vector<directory_entry>, std::string> list_directory(
    const std::filesystem::path& directory,
    const std::function<bool(const directory_entry&)>& descend, std::size_t entries_max);

/// Passes the bytes of a regular file to `use`, in pieces. Errors: why it cannot be read, or empty.
std::string read_pieces(const std::filesystem::path& file,
                        const std::function<void(std::string_view)>& use);
/// Errors: why it cannot be read, or that it has more than `bytes_max` bytes.
messages::result<std::string, std::string> read_bounded(const std::filesystem::path& file,
                                                        std::size_t bytes_max);

file_digest digest_of(std::string_view content);
messages::result<file_digest, std::string> digest_of_file(const std::filesystem::path& file);

/// Signs the list of all files in `directory`. It excludes the top-level names in `unlisted`, what
/// is no regular file or cannot be read, this process's standard output and error, and
/// subdirectories of more than 10,000 entries or 1 GiB.
///
/// Errors: one sentence with the path; else empty.
std::string write_manifest(const std::filesystem::path& directory, const directory_signer& signer,
                           const std::vector<std::string>& unlisted = {});

}  // namespace starling::actors
