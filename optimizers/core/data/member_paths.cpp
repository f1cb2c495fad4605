#include "optimizers/core/data/member_paths.hpp"

#include <algorithm>

namespace starling::optimizers {

namespace fs = std::filesystem;

std::vector<fs::path> parquet_files_in(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    const auto name = at->path().filename().string();
    if (name.starts_with('.') || name.starts_with('_')) {
      at.disable_recursion_pending();
    } else if (name.ends_with(".parquet") && is_regular_file(at->path())) {
      files.push_back(at->path());
    }
  }
  if (error && !files.empty()) throw fs::filesystem_error("it cannot be read", folder, error);
  std::ranges::sort(files);
  return files;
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
         std::ranges::any_of(fs::directory_iterator(folder, error), [](const auto& entry) {
           return entry.path().filename().string().find('=') != std::string::npos &&
                  !parquet_files_in(entry.path()).empty();
         });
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
      // A folder that was written in parts is a site, even if they cannot be read.
      const bool is_table = entry.is_regular_file(error) || is_one_table(entry.path()) ||
                            !parquet_files_in(entry.path()).empty();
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
