#include "optimizers/core/data/member_paths.hpp"

#include <algorithm>

namespace starling::optimizers {

namespace fs = std::filesystem;

std::vector<member_table> member_tables(const fs::path& path, std::size_t members) {
  constexpr std::string_view mark = "{node}";
  std::vector<member_table> all;
  const auto add = [&all](const fs::path& table) {
    all.push_back({table.filename().string(), table});
  };
  std::error_code error;
  if (fs::is_directory(path, error)) {
    for (const auto& entry : fs::directory_iterator(path, error)) {
      const bool hidden = entry.path().filename().string().starts_with('.');
      if (!hidden && entry.path().extension() != ".sas7bcat" && entry.is_regular_file(error))
        add(entry.path());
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
