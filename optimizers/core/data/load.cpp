#include "optimizers/core/data/load.hpp"

#include <utility>

#include "optimizers/core/data/digits.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

const std::filesystem::path* path_of(const starling::dataset::options& options) {
  return std::visit(
      [](const auto& o) -> const std::filesystem::path* {
        if constexpr (requires { o.path; }) return &o.path;
        return nullptr;
      },
      options);
}

starling::dataset::options at_path(starling::dataset::options options, std::filesystem::path path) {
  std::visit(
      [&path](auto& o) {
        if constexpr (requires { o.path; }) o.path = std::move(path);
      },
      options);
  return options;
}

messages::result<data_split, data_error> load(const starling::dataset::options& options,
                                              std::uint64_t seed) {
  const bool given = std::visit(
      [](const auto& o) {
        if constexpr (requires { o.scale; }) return o.scale == starling::dataset::scaling::given;
        return false;
      },
      options);
  if (given && !std::holds_alternative<starling::dataset::csv>(options)) {
    return messages::failure{
        data_error{.expected = "data.scale: given with a table alone", .found = "it elsewhere"}};
  }
  const auto* digits = std::get_if<starling::dataset::digits>(&options);
  return digits != nullptr ? load_digits(*digits, seed) : modules().load_files(options, seed);
}

}  // namespace starling::optimizers
