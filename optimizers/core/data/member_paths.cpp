#include "optimizers/core/data/member_paths.hpp"

#include <algorithm>

#include "optimizers/core/data/parquet_parts.hpp"

namespace starling::optimizers {

namespace fs = std::filesystem;

namespace {

/// Also if it cannot be read, so that its rows are not left out without an error.
bool is_parquet_partition(const fs::directory_entry& entry) {
  std::error_code error;
  if (entry.path().filename().string().find('=') == std::string::npos ||
      entry.is_regular_file(error))
    return false;
  const auto parts = find_parquet_parts(entry.path());
  return !parts.files.empty() || !parts.fault.empty();
}

}  // namespace

std::vector<fs::path> parquet_files_in(const fs::path& folder) {
  return find_parquet_parts(folder).files;
}

bool is_mapping_file(const fs::path& file) {
  return (file.extension() == ".yaml" || file.extension() == ".yml") &&
         (file.stem() == "mapping" || file.stem().extension() == ".mapping");
}

bool is_one_table(const fs::path& folder) {
  std::error_code error;
  if (!fs::is_directory(folder, error)) return false;
  const auto name = (folder.has_filename() ? folder : folder.parent_path()).extension();
  return name == ".parquet" || exists(folder / "_SUCCESS", error) ||
         std::ranges::any_of(fs::directory_iterator(folder, error), is_parquet_partition);
}

std::vector<member_table> member_tables(const fs::path& path, std::size_t members) {
  constexpr std::string_view mark = "{node}";
  std::vector<member_table> all;
  const auto add = [&all](const fs::path& table) {
    all.push_back({table.filename().string(), table});
  };
  std::error_code error;
  if (is_one_table(path)) return all;
  if (fs::is_directory(path, error)) {
    for (const auto& entry : fs::directory_iterator(path, error)) {
      const auto name = entry.path().filename().string();
      const bool is_beside_table =
          name.starts_with('.') || name.ends_with(".sas7bcat") || is_mapping_file(entry.path());
      // A broken link is a site, as is a folder that was written in parts that cannot be read.
      const bool is_table = entry.is_regular_file(error) || !entry.exists(error) ||
                            is_one_table(entry.path()) || !parquet_files_in(entry.path()).empty();
      if (!is_beside_table && is_table) add(entry.path());
    }
    std::ranges::sort(all, {}, &member_table::path);
  } else if (const auto at = path.string().find(mark); at != std::string::npos) {
    for (std::size_t i = 0; i < members; ++i) {
      add(path.string().replace(at, mark.size(), std::to_string(i)));
    }
  }
  return all;
}

fs::path table_of_host(const fs::path& path, const std::string& host) {
  auto text = path.string();
  const auto at = text.find(host_mark);
  return at == std::string::npos ? path : fs::path(text.replace(at, host_mark.size(), host));
}

}  // namespace starling::optimizers
