#include "optimizers/inference/inputs/site_factors.hpp"

#include <cmath>

#include <nlohmann/json.hpp>

#include "optimizers/core/data/input_file.hpp"

namespace starling::optimizers {

messages::result<std::map<std::string, column_factors>, std::string> read_site_factors(
    const std::filesystem::path& folder) {
  constexpr std::uint64_t bytes_max = 16 << 20;
  const auto path = folder / site_factors_file_name;
  std::map<std::string, column_factors> sites;
  if (std::error_code missing; !exists(path, missing)) return sites;
  auto file = input_file::open(path);
  if (!file) return messages::failure{to_string(file.error())};
  const auto text = file->rest(bytes_max);
  if (!text) return messages::failure{to_string(text.error())};
  const messages::failure wrong{
      path.string() + R"(: expected positive factors, as in {"south": {"sugar": 0.0555}})"};
  try {
    nlohmann::json::parse(*text, [](int depth, auto, const auto&) {
      return depth <= 2;
    }).get_to(sites);
  } catch (const nlohmann::json::exception&) {
    return wrong;
  }
  for (const auto& site : sites) {
    for (const auto& column : site.second) {
      if (!std::isfinite(column.second) || column.second <= 0) return wrong;
    }
  }
  return sites;
}

std::string unnamed_site_warning(const unit_factors& units) {
  return "the sites have different units (" + describe_sites(units) +
         "), and no site is named for these rows; --site NAME chooses";
}

}  // namespace starling::optimizers
