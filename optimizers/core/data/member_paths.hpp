#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Where one member has its table.
struct member_table {
  std::string name;  ///< Of the member, for people.
  std::filesystem::path path;
  std::size_t nodes = 1;                             ///< Among which its examples are divided.
  std::vector<starling::dataset::column> columns{};  ///< What is to be said of it alone.
};

/// Where members have a table each: `path` names a folder, which holds one for each in the order of
/// their names, or has "{node}" in it, which stands for 0, 1, …. Empty: it is one table for all.
std::vector<member_table> member_tables(const std::filesystem::path& path, std::size_t members);

/// What stands in a path for the name of a host, each of which has data of its own.
inline constexpr std::string_view host_mark = "{host}";
/// The path of one host; unchanged where the mark is not in it.
std::filesystem::path table_of_host(const std::filesystem::path& path, const std::string& host);

/// Whether it is a folder that holds the parts of one table, and not the tables of several members.
bool is_one_table(const std::filesystem::path& folder);
/// At any depth, in the order of their paths; none whose name or folder begins with . or _.
std::vector<std::filesystem::path> parquet_files_in(const std::filesystem::path& folder);

/// Whether its name is that of a mapping: mapping.yaml or NAME.mapping.yaml, also with .yml.
bool is_mapping_file(const std::filesystem::path& file);

}  // namespace starling::optimizers
