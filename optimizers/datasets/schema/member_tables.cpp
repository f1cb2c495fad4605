#include "optimizers/datasets/schema/member_tables.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "optimizers/core/data/split.hpp"
#include "optimizers/datasets/schema/agree.hpp"
#include "optimizers/datasets/schema/own_table.hpp"

namespace starling::optimizers {

using messages::failure;
using messages::result;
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
      if (!hidden && entry.is_regular_file(error)) add(entry.path());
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

result<data_split, data_error> load_member_tables(const std::vector<member_table>& tables,
                                                  const starling::dataset::csv& options,
                                                  std::uint64_t seed, bool split_by_file_name) {
  std::vector<own_table> all;
  std::vector<member_schema> told;
  for (const auto& table : tables) {
    auto own = options;
    own.path = table.path;
    own.columns.insert(own.columns.end(), table.columns.begin(), table.columns.end());
    auto read = read_own_table(table.name, own, split_seed(seed, own.path, split_by_file_name));
    if (!read) return failure{read.error()};
    told.push_back(read->told);
    all.push_back(*std::move(read));
  }
  auto joint = agree(told, options.scale);
  if (!joint) {
    return failure{data_error{.expected = "tables that fit together", .found = joint.error()}};
  }
  auto out = fit_own_tables(std::move(all), *std::move(joint));
  for (std::size_t i = 0; out && i < tables.size(); ++i) out->members[i].nodes = tables[i].nodes;
  return out;
}

}  // namespace starling::optimizers
