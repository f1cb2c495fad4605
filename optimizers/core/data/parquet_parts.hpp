#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace starling::optimizers {

/// What a folder holds of a table in Parquet. Each list is in the order of its paths.
struct parquet_parts {
  std::vector<std::filesystem::path> files;
  /// Files that are not Parquet, or are named as a backup or as unfinished.
  std::vector<std::filesystem::path> other_files;
  /// Links to a folder that has been read already, or that contains the link.
  std::vector<std::filesystem::path> repeating_links;
  std::string fault;  ///< Why rows may be lacking, such as a broken link; empty: none are.
};

/// Searches at any depth, and follows links. A file is a part if its name ends in .parquet or it
/// begins as Parquet does. Names that begin with . or _, mappings and other empty files are
/// ignored.
///
/// Limit: a million entries.
parquet_parts find_parquet_parts(const std::filesystem::path& folder);

}  // namespace starling::optimizers
